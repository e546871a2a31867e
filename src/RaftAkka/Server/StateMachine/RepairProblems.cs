using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Server.StateMachine;

/// <summary>The steps of a state's repair, as problems in the server's status.</summary>
internal static class RepairProblems
{
    public const string WaitsForLeader =
        "Its repair waits for the leader's snapshot. A leader sends one if it has healing on, an undisputed "
        + "state and a healthy majority, to one server at a time. Without such a majority, run "
        + "'raftakka repair'. If no server has the state, restore a backup.";

    public const string Restores = "Its repair is nearly done: it restores the leader's snapshot.";

    private const string Meanwhile = "The server stores entries and votes, but neither answers nor leads.";

    public static string Receives(long percent) =>
        $"Its repair is in progress: it has {percent} % of the leader's snapshot.";

    public static string IsLost(ServerId server, EntryId @base) =>
        $"The state of {server} is damaged or missing: no valid snapshot reaches entry {@base}, after which "
        + $"its log starts. {Meanwhile} It repairs itself if another server has the state. Check its disk.";

    public static string HasDiverged(ServerId server, LogIndex index, string difference) =>
        $"The state of {server} has diverged: at index {index} it {difference}, and was outvoted. "
        + $"{Meanwhile} It repairs itself. Look for the cause in its memory and in the state machine.";

    public static string ContradictsLog(ServerId server, LogIndex index, LogIndex latest) =>
        $"{server} refuses its replay: the commands up to entry {index} now give another state or other "
        + $"results than when they were acknowledged. {Meanwhile} Its data is unchanged. "
        + "If another server serves, this one "
        + $"gets its state, at the latest with 'raftakka repair {server}'. Otherwise, if this release "
        + "changes what a command does, start the previous release, wait until it serves, stop it in order, "
        + "and upgrade again. If that refuses a restore, too, restore a time before the change. If the "
        + "release is the same, Apply is not deterministic, or a query changes the state. To accept the new "
        + $"state, start all servers with raft.healing.accept-replay-through = {latest}, or the highest "
        + $"value that a server names ({nameof(RaftNodeSettings.AcceptReplayThrough)} in appsettings.json).";

    public static string IsRepeated(int times) =>
        $"It has diverged {times} times within an hour, so it no longer repairs itself.";
}
