using RaftAkka.Protocol;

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

    public static string IsRepeated(int times) =>
        $"It has diverged {times} times within an hour, so it no longer repairs itself.";
}
