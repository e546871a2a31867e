namespace RaftAkka.Protocol.Rules;

/// <summary>What the <see cref="StartRule"/> tells a server to do now.</summary>
internal readonly record struct StartDecision(StartAction Action, StartReason Reason)
{
    /// <summary>Whether the server may campaign, if its members allow that.</summary>
    public bool MayCampaign { get; init; } = true;

    /// <summary>Whether it may vote for a candidate with an empty log. It may always elect others.</summary>
    public bool MayElectEmpty { get; init; } = true;

    /// <summary>Whether it keeps listing its backup target, because another answer would matter.</summary>
    public bool ListsTarget { get; init; }
}

internal enum StartAction
{
    /// <summary>Do nothing yet. The obstacle may end by itself.</summary>
    Wait,

    /// <summary>Get the state from another server.</summary>
    Join,

    /// <summary>Elect the first leader of a new cluster, with the server's present log.</summary>
    Bootstrap,

    /// <summary>Restore the backups, and start again with them.</summary>
    Restore,

    /// <summary>Do nothing until an operator has changed the facts.</summary>
    Refuse,
}

internal enum StartReason
{
    KnowsCluster,

    /// <summary>A cluster has written to a server whose settings name only itself.</summary>
    ClusterHasWritten,

    AnotherIsRestored,

    /// <summary>The server needs no other vote, so it first listens for an existing cluster.</summary>
    Listens,

    /// <summary>It has no list of first members, or no permit to use it, until it gets an init.</summary>
    AwaitsInit,

    HasList,

    /// <summary>It does what <c>init</c> does, because the restore was the operator's decision.</summary>
    IsRestored,

    /// <summary>It is restored, and not all other servers have answered.</summary>
    AwaitsAnswers,

    /// <summary>It is restored, and tells the target so as the last step before the election.</summary>
    TellsTarget,

    OldClusterRuns,

    TargetIsUnknown,

    /// <summary>The target has backups, and the server has entries that are not from there.</summary>
    HasOtherData,

    /// <summary>Of the node's empty groups, the target has backups of some, and not of others.</summary>
    GroupIsMissing,

    RestoreIsOff,

    SourceIsForeign,

    /// <summary>Not all servers have answered as empty, or another one has the first id.</summary>
    AwaitsFirstServer,

    IsFirstOfEmptyServers,

    RestoreHasFailed,

    /// <summary>The settings require a restore, and the target has nothing of the group.</summary>
    BackupsAreMissing,
}
