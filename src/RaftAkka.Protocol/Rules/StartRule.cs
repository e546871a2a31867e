namespace RaftAkka.Protocol.Rules;

/// <summary>
/// What a server does while its log has no members. The server asks again with new facts until it has them.
/// Deviation: the paper assumes that a server never loses its disk.
/// </summary>
/// <remarks>
/// The first election needs the votes of all servers. So one server that sees backups prevents an empty
/// cluster. Only the server with the first id restores, and only while all others answer as empty. It then
/// has the longest log, wins the first election, and sends its state to the others. So there is one state,
/// whatever each server sees in the target.
/// </remarks>
internal static class StartRule
{
    public static StartDecision Decide(StartFacts facts) => facts.Log switch
    {
        OwnLog.OfCluster => Join(StartReason.KnowsCluster),
        OwnLog.Restored when facts.MustTellTarget => BeforeTelling(facts) with { MayCampaign = false },
        OwnLog.Restored => AfterRestore(facts),
        _ => WithoutState(facts),
    };

    /// <summary>
    /// The node's other empty groups that have backups while this one has none, or the reverse. Backups of
    /// any group prove that this is no first start. A group with a log proves nothing: the groups of a first
    /// start begin one after the other, an application may add a group, and an operator may restore just one.
    /// </summary>
    public static IEnumerable<SiblingFacts> UnlikeSiblings(StartFacts facts) => facts.Siblings
        .Where(other => !other.HasLog && other.HasBackups != (facts.Target == TargetState.HasBackups));

    // Once the target is told, it refuses "latest". So a restore that is given up earlier leaves no trace.
    // News of a cluster is no reason to give up: raft.join counts as such news, and the server may then still
    // win the first election. A server that has seen the members of a cluster has dropped its list.
    private static StartDecision BeforeTelling(StartFacts facts) =>
        facts.HearsOldCluster || !facts.HasList ? AfterRestore(facts)
        : facts.Answers?.All(answer => answer is not null) != true ? Wait(StartReason.AwaitsAnswers)
        : new(StartAction.Bootstrap, StartReason.TellsTarget);

    private static StartDecision AfterRestore(StartFacts facts) => facts switch
    {
        { HearsOldCluster: true } => Wait(StartReason.OldClusterRuns),
        { News: not ClusterNews.None } => Join(StartReason.KnowsCluster),

        // Never from DNS records: two restored servers that each see a part of them would found two clusters.
        { Peers: PeerSetting.Servers } => new(StartAction.Bootstrap, StartReason.IsRestored),
        _ => ByList(facts),
    };

    // A server that joins still takes part in a first election, because that is a released use of raft.join.
    // The votes of the others then prevent a second cluster. A server that needs no votes has no such guard.
    private static StartDecision WithoutState(StartFacts facts)
    {
        var ofBackups = BesideBackups(facts);
        var needsNoVotes = facts is { Log: OwnLog.Empty, Peers: PeerSetting.OnlyItself };
        var yields = needsNoVotes && facts.News == ClusterNews.HasWritten;
        var listens = needsNoVotes && !facts.HasListened;

        // A waiting server still votes, so an init at one server is enough. Restored entries count as the
        // operator's consent.
        var awaitsInit = facts is { Log: OwnLog.Empty, LacksPermit: true };
        var ofSettings = awaitsInit ? Wait(StartReason.AwaitsInit) : ByList(facts);
        var decision =
            yields ? Join(StartReason.ClusterHasWritten)
            : facts.News != ClusterNews.None ? Join(StartReason.KnowsCluster)
            : IsAnotherRestored(facts) ? Join(StartReason.AnotherIsRestored)
            : ofBackups ?? (listens ? Wait(StartReason.Listens) : ofSettings);
        return decision with
        {
            MayCampaign = ofBackups is null && !yields && !listens && !awaitsInit,
            MayElectEmpty = ofBackups is null,

            // A mount or a copy may fill the target late, and an operator may mend it after a refusal.
            ListsTarget = facts.Target is TargetState.Unknown or TargetState.Empty
                || decision.Action == StartAction.Refuse,
        };
    }

    /// <returns>Null if the backups allow an empty cluster.</returns>
    private static StartDecision? BesideBackups(StartFacts facts) => facts switch
    {
        { Target: TargetState.NotSet } => null,
        { Target: TargetState.Unknown } => Wait(StartReason.TargetIsUnknown),
        _ when UnlikeSiblings(facts).Any() => Refuse(StartReason.GroupIsMissing),
        { Target: TargetState.Empty, Restore: not RestoreSetting.Required } => null,
        { Log: OwnLog.Other } => Refuse(StartReason.HasOtherData),
        { Restore: RestoreSetting.Off } => Refuse(StartReason.RestoreIsOff),
        { IsSourceForeign: true } => Refuse(StartReason.SourceIsForeign),
        { Target: TargetState.Empty } => TriesAgain(facts, StartReason.BackupsAreMissing),
        { HasRestoreFailed: true } => TriesAgain(facts, StartReason.RestoreHasFailed),
        { HasListened: true } when IsFirstOfEmptyServers(facts) =>
            new(StartAction.Restore, StartReason.IsFirstOfEmptyServers),
        _ => Wait(StartReason.AwaitsFirstServer),
    };

    // A server that nobody can reach has no status to show, so its start fails instead.
    private static StartDecision TriesAgain(StartFacts facts, StartReason reason) =>
        facts.Peers == PeerSetting.Unreachable ? Refuse(reason) : Wait(reason);

    private static StartDecision ByList(StartFacts facts) =>
        facts.HasList ? new(StartAction.Bootstrap, StartReason.HasList) : Wait(StartReason.AwaitsInit);

    private static bool IsAnotherRestored(StartFacts facts) =>
        facts.Answers?.Any(answer => answer is { IsRestored: true }) == true;

    // An answer that shows a cluster or a restore has ended the rule before it gets here.
    private static bool IsFirstOfEmptyServers(StartFacts facts) =>
        facts is { IsSpare: false, Answers: { } answers } && answers.All(answer =>
            answer is not null && (answer.IsSpare || answer.Header.Sender.CompareTo(facts.Id) >= 0));

    private static StartDecision Wait(StartReason reason) => new(StartAction.Wait, reason);

    private static StartDecision Join(StartReason reason) => new(StartAction.Join, reason);

    private static StartDecision Refuse(StartReason reason) => new(StartAction.Refuse, reason);
}
