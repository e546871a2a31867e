using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>All that a server has after its last stored entry. No leader adds entries here.</summary>
internal sealed class ReplicatedState(IStateMachine machine)
{
    private readonly EntryApplier _applier = new(new MachineFeatures(machine), ActorRefs.Nobody);

    public EntryId Last => _applier.Last;

    public byte[] Members => _applier.Head.Configuration.ToArray();

    public byte[] Sessions => BytesOf(_applier.Sessions.Capture());

    /// <summary>The machine's state, without the store's history.</summary>
    public byte[] Digest => BytesOf(((IStateDigest)machine).CaptureDigest());

    public byte[] Snapshot => BytesOf(machine.CaptureSnapshot());

    public static ReplicatedState OfBackup(string file, IStateMachine machine)
    {
        using var place = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(file)!);
        var state = new ReplicatedState(machine);
        state.Restore(Backup.Open(place, Path.GetFileName(file)).Read());
        return state;
    }

    public static ReplicatedState OfDirectory(string directory, IStateMachine machine)
    {
        var (state, identity) = (new ReplicatedState(machine), DataDirectory.Inspect(directory).Identity!);
        using var disk = FileDisk.At(directory);
        using var journal = SegmentedLog.Open(disk, identity, new LogSettings());
        using var snapshots = new SnapshotStore(() => FileDisk.Below(directory, SnapshotFileNames.Directory));
        if (snapshots.Open(identity) is { } newest) state.Restore(snapshots.Read(newest));

        var entries = new List<LogEntry>();
        journal.Read(state.Last.Index.Next, journal.Contents.Last.Index, int.MaxValue, entries);
        state._applier.Apply(new ApplyEntries(LogSlice.Of([.. entries]), []), ActorRefs.Nobody);
        return state;
    }

    private static byte[] BytesOf(ISnapshotSource source)
    {
        using var bytes = new MemoryStream();
        using (source) source.WriteTo(bytes);
        return bytes.ToArray();
    }

    private void Restore(SnapshotFileReader file)
    {
        using (file)
        {
            var sessions = SessionTable.Restore(file.Open(SnapshotSection.Sessions));
            machine.Restore(file.Open(SnapshotSection.Machine));
            file.Finish();
            _applier.ResumeFrom(file.Head, sessions);
        }
    }
}
