using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>
/// Reads a complete snapshot: as raw bytes to send it, or by section to restore it. Keeps one block in
/// memory.
/// </summary>
internal sealed class SnapshotFileReader(
    IDiskFile file, LogIdentity identity, StoredSnapshot snapshot, SnapshotFileErrors errors,
    Action<SnapshotFileReader>? onClosed = null) : IOutgoingSnapshot
{
    private SnapshotFileBlocks? _blocks;

    /// <summary>The snapshot in the file.</summary>
    public StoredSnapshot Snapshot { get; } = snapshot;

    public StoredSnapshot? Measure() => Snapshot;

    /// <summary>Fills the buffer with raw bytes from any offset within the snapshot.</summary>
    /// <exception cref="DiskException">The disk failed, or the file is shorter than the snapshot.</exception>
    public void ReadExactly(long offset, Span<byte> buffer)
    {
        var count = file.Read(offset, buffer);
        if (count < buffer.Length)
            throw new DiskException($"the file of the {Snapshot} ends after {offset + count} bytes", DiskFailure.Broken);
    }

    /// <summary>
    /// Opens a section, which is verified as it is read. Sections are read in order. The unread rest of an
    /// earlier section is verified and skipped.
    /// </summary>
    /// <exception cref="DamagedSnapshotException">The file is damaged. The stream throws it, too.</exception>
    public Stream Open(SnapshotSection section)
    {
        var isFirst = _blocks is null;
        _blocks ??= new SnapshotFileBlocks(file, identity, errors);
        if (isFirst) _blocks.ReadNext();
        while (!_blocks.IsAtEnd && _blocks.Section < section) _blocks.ReadNext();
        return new SectionStream(_blocks, section);
    }

    /// <summary>The snapshot's head, which contains the configuration once a section was opened.</summary>
    public SnapshotHead Head => _blocks?.Header.Head ?? Snapshot.Head;

    /// <summary>Reads the rest of the file, so that all of it is verified.</summary>
    /// <exception cref="DamagedSnapshotException">The file is damaged or contains another snapshot.</exception>
    public void Finish()
    {
        Open(SnapshotSection.Totals).Dispose();
        if (_blocks!.Checksum != Snapshot.Checksum || _blocks.Header.Head.Last != Snapshot.Last)
            throw errors.Damaged(0, $"it is no longer the {Snapshot}");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        file.Dispose();
        onClosed?.Invoke(this);
    }

    private sealed class SectionStream(SnapshotFileBlocks blocks, SnapshotSection section) : ReadOnlyStream
    {
        private int _taken;

        public override int Read(Span<byte> buffer)
        {
            if (buffer.IsEmpty || blocks.IsAtEnd || blocks.Section != section) return 0;
            if (_taken == blocks.Content.Length)
            {
                _taken = 0;
                if (!blocks.ReadNext() || blocks.Section != section) return 0;
            }

            var count = Math.Min(buffer.Length, blocks.Content.Length - _taken);
            blocks.Content.Span.Slice(_taken, count).CopyTo(buffer);
            _taken += count;
            return count;
        }

        public override int ReadByte()
        {
            Span<byte> one = stackalloc byte[1];
            return Read(one) == 0 ? -1 : one[0];
        }
    }
}
