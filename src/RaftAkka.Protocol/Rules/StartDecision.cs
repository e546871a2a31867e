namespace RaftAkka.Protocol.Rules;

/// <summary>What the <see cref="StartRule"/> tells a server to do now.</summary>
internal readonly record struct StartDecision(StartAction Action, StartReason Reason)
{
    /// <summary>Whether the server may campaign, provided that its configuration allows it.</summary>
    public bool MayCampaign { get; init; } = true;

    /// <summary>Whether it may vote for a candidate with an empty log. It may always elect others.</summary>
    public bool MayElectEmpty { get; init; } = true;

    /// <summary>
    /// Whether it keeps listing its backup target, because a new result could change the decision.
    /// </summary>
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

    /// <summary>Do nothing until an operator has fixed the cause.</summary>
    Refuse,
}

internal enum StartReason
{
    KnowsCluster,

    /// <summary>
    /// An existing cluster has contacted this server, although its settings list only itself.
    /// </summary>
    ClusterHasWritten,

    AnotherIsRestored,

    /// <summary>The server needs no other vote, so it first listens for an existing cluster.</summary>
    Listens,

    /// <summary>
    /// It waits for <c>init</c>, because it has no bootstrap member list, or no permit to use it.
    /// </summary>
    AwaitsInit,

    HasList,

    /// <summary>It bootstraps without <c>init</c>, because the restore was the operator's decision.</summary>
    IsRestored,

    /// <summary>It is restored, and not all other servers have answered.</summary>
    AwaitsAnswers,

    /// <summary>
    /// It is restored, and records that in the backup target as the last step before the election.
    /// </summary>
    TellsTarget,

    OldClusterRuns,

    TargetIsUnknown,

    /// <summary>The target has backups, and the server has entries that are not from there.</summary>
    HasOtherData,

    /// <summary>The target has backups of some of the node's empty groups, but not of all.</summary>
    GroupIsMissing,

    RestoreIsOff,

    SourceIsForeign,

    /// <summary>
    /// Not all servers have reported that they are empty, or another server has the lowest id.
    /// </summary>
    AwaitsFirstServer,

    IsFirstOfEmptyServers,

    RestoreHasFailed,

    /// <summary>The settings require a restore, but the target has no backups of the group.</summary>
    BackupsAreMissing,
}
