// The engine needs a real folder.
#pragma warning disable RS0030

using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>Computes the state of a restore in a temporary folder, without a server.</summary>
internal static class StateReplay
{
    /// <param name="restore">Provides the full backup and the log.</param>
    /// <param name="machine">A new machine that needs no clock ticks.</param>
    /// <param name="scratch">The folder's parent; null for the system's default.</param>
    /// <param name="read">Gets the state after the last entry.</param>
    /// <param name="cancellation">Ends the download.</param>
    public static T Run<T>(
        TargetRestore restore, IDiskStateMachine machine, string? scratch, Func<IStateReader, T> read,
        CancellationToken cancellation)
    {
        var folder = scratch is null
            ? Directory.CreateTempSubdirectory("raftakka-replay-")
            : Directory.CreateDirectory(Path.Combine(scratch, "replay"));
        try
        {
            using var disk = FileDisk.At(folder.FullName);
            using var engine = machine.CreateEngine(Path.Combine(folder.FullName, StateStorage.Directory));
            return restore.Read(disk, Replay, cancellation);

            T Replay(Backup backup, IEnumerable<LogEntry> entries)
            {
                using var file = backup.Read();
                var sessions = SessionTable.Restore(file.Open(SnapshotSection.Sessions));
                using var pairs = StatePairs.Read(file.Open(SnapshotSection.Machine));
                using var state = engine.Import(pairs);
                machine.Open(state);
                foreach (var entry in entries)
                {
                    Apply(entry, sessions, machine);
                    machine.EndBatch(entry.Id);
                }

                return read(state);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // Commands go through the session table, which filters out duplicates.
    private static void Apply(LogEntry entry, SessionTable sessions, IStateMachine machine)
    {
        var payload = entry.Payload.Span;
        switch (entry.Kind)
        {
            case EntryKind.Commands when CommandBatch.TryDecode(entry.Payload, out var batch):
                sessions.Apply(entry, batch, machine, isAwaited: false);
                break;
            case EntryKind.OpenSession when SessionOpening.TryDecode(payload, out var opening):
                sessions.Register(entry.Index, opening.Token, opening.Owner);
                break;
            case EntryKind.CloseSession when SessionClosing.TryDecode(payload, out var closing):
                sessions.Close(closing.Session);
                break;
            case EntryKind.Clock when ClockTick.TryDecode(payload, out var tick):
                sessions.Tick(tick);
                break;
            case EntryKind.LeaderCommand when LeaderCommand.Decode(payload) is { } command:
                machine.Apply(command.AsCommitted(entry));
                break;
        }
    }
}
