using RaftAkka.Log;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Snapshots;

/// <summary>A snapshot on its way to a follower or into a backup, with the whole state in it.</summary>
internal interface IOutgoingSnapshot : IDisposable
{
    /// <summary>Continues to determine length and checksum, for a fraction of a second.</summary>
    /// <returns>The snapshot as its receiver gets it; null if another call is needed.</returns>
    StoredSnapshot? Measure();

    /// <summary>The offset at which a chunk that starts at another has to end, at the latest.</summary>
    long EndOfPart(long offset) => long.MaxValue;

    /// <summary>Fills the buffer with bytes from any offset within the measured snapshot.</summary>
    /// <exception cref="DiskException">The snapshot's file cannot be read.</exception>
    void ReadExactly(long offset, Span<byte> buffer);

    /// <summary>Passes on all bytes in order. Each move of the result passes on a few, or none.</summary>
    /// <exception cref="DiskException">The snapshot cannot be read, or is damaged.</exception>
    IEnumerable<bool> CopyTo(Action<ReadOnlySpan<byte>> append)
    {
        StoredSnapshot? snapshot;
        while ((snapshot = Measure()) is null) yield return true;

        var (buffer, checksum) = (new byte[Math.Min(64 * 1024, snapshot.Bytes)], 0u);
        var summedEnd = snapshot.Bytes - SnapshotFileBlocks.ChecksumBytes;
        for (var offset = 0L; offset < snapshot.Bytes; offset += buffer.Length)
        {
            var chunk = buffer.AsSpan(0, (int)Math.Min(buffer.Length, snapshot.Bytes - offset));
            ReadExactly(offset, chunk);
            var summed = (int)Math.Clamp(summedEnd - offset, 0, chunk.Length);
            checksum = Crc32C.Continue(checksum, chunk[..summed]);
            append(chunk);
            yield return true;
        }

        if (checksum != snapshot.Checksum)
            throw new DiskException($"The {snapshot} is damaged on this server's disk", DiskFailure.Broken);
    }
}

/// <summary>
/// The snapshot file that a checkpoint stands for. It is never written: one pass over the checkpoint finds
/// its length and checksum, and a second one produces the bytes as they are sent. Only the latest bytes stay
/// in memory, so a read before them starts the pass again. <see cref="CopyTo"/> needs only one pass.
/// </summary>
/// <param name="pin">The checkpoint's own snapshot file, which is not deleted while it is open.</param>
/// <param name="reopen">Opens that file for one pass.</param>
/// <param name="identity">The owner of the snapshot.</param>
/// <param name="storage">Has the checkpoint.</param>
internal sealed class CheckpointExport(
    SnapshotFileReader pin, Func<SnapshotFileReader> reopen, LogIdentity identity, StateStorage storage)
    : IOutgoingSnapshot
{
    private const long StepBytes = 8 * 1024 * 1024;

    // More than the window of a sender, which repeats lost chunks.
    private const long KeptBytes = 2 * 1024 * 1024;

    private readonly Queue<byte[]> _blocks = new();
    private IEnumerator<bool>? _pass;
    private StoredSnapshot? _measured;
    private long _start;   // Of the first block in memory.
    private long _end;
    private long _keepFrom = long.MaxValue;

    public StoredSnapshot? Measure()
    {
        if (_measured is null) ProduceUpTo(_end + StepBytes);
        return _measured;
    }

    public void ReadExactly(long offset, Span<byte> buffer)
    {
        if (offset < _start) Restart();
        _keepFrom = offset - KeptBytes;
        ProduceUpTo(offset + buffer.Length);
        if (_end < offset + buffer.Length)
            throw new StorageException($"the checkpoint of the {_measured} has only {_end} bytes now");

        var at = _start;
        foreach (var block in _blocks)
        {
            var from = Math.Max(at, offset);
            var to = Math.Min(at + block.Length, offset + buffer.Length);
            if (from < to)
                block.AsSpan((int)(from - at), (int)(to - from)).CopyTo(buffer[(int)(from - offset)..]);
            at += block.Length;
        }
    }

    public IEnumerable<bool> CopyTo(Action<ReadOnlySpan<byte>> append)
    {
        using var pass = Pass(append).GetEnumerator();
        while (Advance(pass)) yield return true;
    }

    public void Dispose()
    {
        _pass?.Dispose();
        pin.Dispose();
    }

    private void Restart()
    {
        _pass?.Dispose();
        _blocks.Clear();
        (_pass, _start, _end) = (null, 0, 0);
    }

    private void ProduceUpTo(long end)
    {
        _pass ??= Pass(Add).GetEnumerator();
        while (_end < end)
            if (!Advance(_pass)) return;
    }

    private bool Advance(IEnumerator<bool> pass)
    {
        storage.ThrowIfStopping();
        try
        {
            return pass.MoveNext();
        }
        catch (DamagedSnapshotException e)
        {
            throw new DiskException(e.Message.TrimEnd('.'), DiskFailure.Broken, e);
        }
    }

    private IEnumerable<bool> Pass(Action<ReadOnlySpan<byte>> append)
    {
        using var file = reopen();
        using var sessions = file.Open(SnapshotSection.Sessions);
        var head = file.Head with { CheckpointBytes = null };
        var header = new SnapshotFileHeader(identity.Cluster, identity.Group, head);
        var encoder = new SnapshotEncoder(header, append);
        using (var section = encoder.Begin(SnapshotSection.Sessions)) sessions.CopyTo(section);

        using var state = storage.Engine.Read(head.Last.Index);
        using var pairs = encoder.Begin(SnapshotSection.Machine);
        foreach (var step in StatePairs.Write(state, pairs)) yield return step;
        _measured = encoder.Finish();
    }

    private void Add(ReadOnlySpan<byte> block)
    {
        while (_blocks.TryPeek(out var first) && _start + first.Length <= _keepFrom)
            _start += _blocks.Dequeue().Length;
        _end += block.Length;
        if (_end > _keepFrom) _blocks.Enqueue(block.ToArray());
        else _start = _end;
    }
}
