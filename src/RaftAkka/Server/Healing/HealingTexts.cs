using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Healing;

/// <summary>The steps of joining and rejoining, as sentences for the operator.</summary>
internal static class HealingTexts
{
    public const string WaitsForRestoredServer =
        "Another server has restored a backup. It waits until that server has bootstrapped the cluster, and "
        + "then gets the data from there.";

    public const string WaitsForLeader =
        "It waits for a leader. An election needs a majority of voters with "
        + "sound data. If that majority is lost for good, a survivor needs a forced recovery ('recover').";

    public const string WaitsForLeaderWithDamage = $"{WaitsForLeader} Its data is unchanged.";

    public const string NeedsReplaceEmpty =
        "Its data directory is empty, but the cluster has a voter at its address. If the volume "
        + "is not mounted, stop the server, mount it, and start the server again. If the data is lost, set "
        + "raft.healing.replace-empty = on, and restart the server.";

    public const string NeedsHealing =
        "The cluster no longer counts on its data, and raft.healing.enabled is off. Turn it on, or "
        + "replace the server by hand.";

    public const string HasNoPlace =
        "The cluster has no place for it: no member has its id, disk and address. Compare its settings with "
        + "'raftakka member list'. Its data is unchanged. A removed server returns only with an empty "
        + "directory and another id. If it uses raft.servers, raft.healing.replace-empty = on chooses one.";

    public const string Rests =
        "It has needed many repairs within an hour, so it waits some minutes before the next. "
        + "Check its disk.";

    public static string Asks(string obstacle) => obstacle.Length == 0
        ? "It has asked the leader for a new identity."
        : $"The leader cannot give it a new identity yet: {obstacle}. Its data is unchanged.";

    public static string HasForeignData(FoundingId own, FoundingId found) =>
        $"Its data is of the cluster with the founding id {own}, but it finds the cluster {found}, so it "
        + "does not repair itself. Its data is unchanged. Check which volume is mounted. To join the cluster "
        + "that it finds, start it with an empty directory.";

    public static string CannotStartLog(string problem) =>
        $"It asks for no new identity while it cannot start a new log beside its old data: {problem} "
        + "Its data is unchanged, and it keeps trying.";

    public static string WillRejoin(string sender) =>
        $"It will rejoin the existing cluster for which {sender} has written to it, and looks for the "
        + "leader. It bootstraps no new cluster, which would lack all the data, because its data directory "
        + "is empty.";

    public static string FoundsNoTwin(string sender) =>
        $"The existing cluster for which {sender} has written to it has no place for it. Compare its "
        + "settings with 'raftakka member list'. It bootstraps no new cluster, which would lack all the "
        + "data, because its data directory is empty.";

    public static string Unanswered(IEnumerable<string> addresses) =>
        $"No answer from {string.Join(", ", addresses)}.";

    public static string Founds(Configuration founders) =>
        $"It bootstraps a cluster with the members {founders}.";

    public static string IsDamaged(string damage) => $"Its log is damaged: {damage}";

    public static string CatchesUp(string oldData) =>
        "It has joined under a new identity, and is catching up. Until then its old data stays in "
        + $"{oldData}; delete that only if the disk has no room for both.";
}
