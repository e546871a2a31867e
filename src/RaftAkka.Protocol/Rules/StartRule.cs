namespace RaftAkka.Protocol.Rules;

/// <summary>
/// Decides what a server does while its log has no configuration. The server calls it again with new facts
/// until its log has one. Deviation: the paper assumes that a server never loses its disk.
/// </summary>
/// <remarks>
/// The first election needs the votes of all servers. So one server that sees backups prevents an empty
/// cluster. Only the server with the lowest id restores, and only while all others report that they are
/// empty. It then has the longest log, wins the first election, and sends its state to the others. So all
/// servers get the same state, whatever each of them sees in the backup target.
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
    /// any group prove that this is not a first start. A group with a log proves nothing: at a first start
    /// the groups start one after another, an application may add a group, and an operator may restore just
    /// one.
    /// </summary>
    public static IEnumerable<SiblingFacts> UnlikeSiblings(StartFacts facts) => facts.Siblings
        .Where(other => !other.HasLog && other.HasBackups != (facts.Target == TargetState.HasBackups));

    // Once the restore is recorded in the target, the target rejects "latest". So record it last, and a
    // restore that is abandoned earlier leaves no trace. ClusterNews is no reason to abandon it: raft.join
    // counts as such news, and the server may then still win the first election. A server that has seen an
    // existing cluster's members has dropped its bootstrap member list, so HasList covers that case.
    private static StartDecision BeforeTelling(StartFacts facts) =>
        facts.HearsOldCluster || !facts.HasList ? AfterRestore(facts)
        : facts.Answers?.All(answer => answer is not null) != true ? Wait(StartReason.AwaitsAnswers)
        : new(StartAction.Bootstrap, StartReason.TellsTarget);

    private static StartDecision AfterRestore(StartFacts facts) => facts switch
    {
        { HearsOldCluster: true } => Wait(StartReason.OldClusterRuns),
        { News: not ClusterNews.None } => Join(StartReason.KnowsCluster),

        // Never bootstrap from DNS records: two restored servers that each see only some of the records would
        // form two clusters.
        { Peers: PeerSetting.Servers } => new(StartAction.Bootstrap, StartReason.IsRestored),
        _ => ByList(facts),
    };

    // A joining server still takes part in a first election, because released versions allow that use of
    // raft.join. The other servers' votes then prevent a second cluster. A server that needs no votes lacks
    // that protection, so it first listens for an existing cluster.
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

            // Keep listing the target: a mount or a copy may fill it late, and an operator may fix it after a
            // refusal.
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

    // No need to check for answers that show a cluster or a restore: WithoutState gives those precedence.
    private static bool IsFirstOfEmptyServers(StartFacts facts) =>
        facts is { IsSpare: false, Answers: { } answers } && answers.All(answer =>
            answer is not null && (answer.IsSpare || answer.Header.Sender.CompareTo(facts.Id) >= 0));

    private static StartDecision Wait(StartReason reason) => new(StartAction.Wait, reason);

    private static StartDecision Join(StartReason reason) => new(StartAction.Join, reason);

    private static StartDecision Refuse(StartReason reason) => new(StartAction.Refuse, reason);
}
