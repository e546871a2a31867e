using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Membership;

/// <summary>What the <see cref="KindGuard"/> tells the operator.</summary>
internal static class KindTexts
{
    public static UnusableLogException Refusal(
        RaftNodeSettings settings, StateKind own, StateKind recorded, string source) => new(
        $"raft {settings.Server}",
        $"this server runs a state machine of the kind '{own}', but its cluster has recorded the kind "
        + $"'{recorded}', according to {source}.",
        "The node stops, because it would misread the cluster's commands.\n"
        + $"Start {ProgramOf(recorded)} instead, or correct the data directory and the members. Only if this "
        + $"program is the right one for the cluster's data, {ChangeRecord(settings, own, recorded)}",
        isForeign: true);

    public static string MayWrap(RaftNodeSettings settings, StateKind own, StateKind recorded) =>
        $"{Runs(own)}, but its cluster has recorded the kind '{recorded}'. It continues, because its machine "
        + $"may wrap that one. If this is the wrong program, start {ProgramOf(recorded)} instead. If all "
        + $"servers are to keep this machine, {ChangeRecord(settings, own, recorded)}";

    public static string PeerDiffers(StateKind own, ServerId peer, StateKind its) =>
        $"{Runs(own)}, but {peer} has reported the kind '{its}'. Unless one machine wraps the other, their "
        + "states diverge. Run the program that wrote the data on all servers.";

    public static string SnapshotDiffers(StateKind own, StateKind ofSnapshot) =>
        $"{Runs(own)}, but one of the kind '{ofSnapshot}' wrote its snapshot. Unless one machine wraps the "
        + "other, stop it, and start the program that wrote the data.";

    public static string SkippedCommand(StateKind own) =>
        $"{Runs(own)}, which has skipped a command in the log that it cannot decode. If another program "
        + "wrote the data, stop this one now, and start that one. Take no snapshot or backup before that: "
        + "it would lack the other program's state.";

    private static string Runs(StateKind own) => $"It runs a state machine of the kind '{own}'";

    private static string ProgramOf(StateKind kind) =>
        kind == StateKind.Store ? "'raftakka node' or the application that wrote the data"
        : kind == StateKind.Journal ? "'raftakka-journal node' or the application that wrote the data"
        : "the application that wrote the data";

    private static string ChangeRecord(RaftNodeSettings settings, StateKind own, StateKind recorded) =>
        "change the record before each server's next start: in "
        + $"{Path.Combine(settings.DataDirectory, SnapshotFileNames.Directory)}, delete any file "
        + $"{KindMarker.NameOf(recorded)}, and create the empty file {KindMarker.NameOf(own)}.";
}
