using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>Reads a checkpoint as its files, in the <see cref="CheckpointLayout"/>.</summary>
/// <param name="head">The snapshot's own file. The checkpoint is not deleted while that is open.</param>
/// <param name="engine">Has the checkpoint.</param>
internal sealed class OutgoingCheckpoint(SnapshotFileReader head, ICheckpointFiles engine) : IOutgoingSnapshot
{
    private CheckpointLayout? _layout;
    private IDisk? _directory;
    private (PlacedFile Place, IDiskFile File)? _open;

    private CheckpointLayout Layout => _layout ??= ReadLayout();

    public StoredSnapshot? Measure() => head.Snapshot;

    public long EndOfPart(long offset) =>
        offset < head.Snapshot.Bytes ? head.Snapshot.Bytes : Layout.At(offset).End;

    public void ReadExactly(long offset, Span<byte> buffer)
    {
        if (offset < head.Snapshot.Bytes)
        {
            head.ReadExactly(offset, buffer);
            return;
        }

        var place = Layout.At(offset);
        if (Open(place).Read(offset - place.Start, buffer) < buffer.Length)
            throw new DiskException(
                $"the file {place.Name} of the {head.Snapshot} has fewer than its {place.Bytes} bytes",
                DiskFailure.Broken);
    }

    public void Dispose()
    {
        _open?.File.Dispose();
        _directory?.Dispose();
        head.Dispose();
    }

    private IDiskFile Open(PlacedFile place)
    {
        if (_open is var (open, file) && open == place) return file;

        _open?.File.Dispose();
        _open = null;
        _directory ??= engine.OpenCheckpoint(head.Snapshot.Last.Index);
        _open = (place, _directory.Open(place.Name));
        return _open.Value.File;
    }

    private CheckpointLayout ReadLayout()
    {
        try
        {
            return new(head.Snapshot, CheckpointManifest.Read(head.Open(SnapshotSection.Machine)));
        }
        catch (DamagedSnapshotException e)
        {
            throw new DiskException(e.Message.TrimEnd('.'), DiskFailure.Broken, e);
        }
    }
}
