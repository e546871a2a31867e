using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// The empty file <c>kind-NAME</c> beside the snapshots: the kind of state machine that the cluster has
/// recorded. A crash cannot tear a name, and earlier releases ignore the file and leave it there.
/// </summary>
internal static class KindMarker
{
    private static readonly StateKind[] Kinds = [StateKind.Application, StateKind.Journal, StateKind.Store];

    public static string NameOf(StateKind kind) => $"kind-{kind}";

    public static bool IsAny(string name) => Find([name]).IsKnown;

    /// <returns>The unknown kind if no file is a marker.</returns>
    public static StateKind Find(IReadOnlyList<string> names) =>
        Array.Find(Kinds, kind => names.Contains(NameOf(kind)));

    /// <summary>Creates a durable marker, unless there is one: only an operator changes the record.</summary>
    public static void Create(IDisk disk, StateKind kind)
    {
        if (!Kinds.Contains(kind) || Find(disk.List()).IsKnown) return;

        disk.Create(NameOf(kind)).Dispose();
        disk.SyncDirectory();
    }
}

/// <summary>The server has the <see cref="SnapshotWriter"/> create the marker. Not answered.</summary>
internal sealed record RecordKind(StateKind Kind);
