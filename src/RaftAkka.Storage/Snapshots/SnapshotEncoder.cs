using System.Buffers.Binary;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Snapshots;

/// <summary>Turns the sections of a snapshot into the bytes of its file, block by block.</summary>
internal sealed class SnapshotEncoder
{
    private readonly Action<ReadOnlySpan<byte>> _append;
    private readonly SnapshotHead _head;
    private readonly byte[] _block =
        new byte[SnapshotBlockHeader.Bytes + SnapshotBlockHeader.ContentBytesMax];
    private readonly long[] _sectionBytes = new long[4];
    private SnapshotSection _section = SnapshotSection.Sessions;
    private int _filled;
    private uint _nextNumber;
    private uint _checksum;
    private long _length;

    /// <param name="header">The file's header, which is appended at once.</param>
    /// <param name="append">Gets the file's bytes, in order.</param>
    public SnapshotEncoder(SnapshotFileHeader header, Action<ReadOnlySpan<byte>> append)
    {
        (_append, _head) = (append, header.Head);
        Append(header.Encode());
    }

    private Span<byte> Free => _block.AsSpan(SnapshotBlockHeader.Bytes + _filled);

    /// <summary>
    /// Opens the stream for a section's content. Each section is written once, in order, before the next one
    /// is opened.
    /// </summary>
    public Stream Begin(SnapshotSection section)
    {
        Invariant.Holds(section > _section || (section == _section && _nextNumber == 0 && _filled == 0),
            "a snapshot's sections are written once and in order");
        WriteBlock();
        _section = section;
        return new SectionStream(this);
    }

    /// <summary>Appends the end of the file.</summary>
    public StoredSnapshot Finish()
    {
        WriteBlock();
        _section = SnapshotSection.Totals;
        BinaryPrimitives.WriteInt64LittleEndian(Free, _sectionBytes[(int)SnapshotSection.Sessions]);
        BinaryPrimitives.WriteInt64LittleEndian(Free[8..], _sectionBytes[(int)SnapshotSection.Machine]);
        _filled = SnapshotBlockHeader.TotalsBytes;
        WriteBlock();

        var checksum = _checksum;
        Span<byte> last = stackalloc byte[SnapshotFileBlocks.ChecksumBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(last, checksum);
        Append(last);
        return new StoredSnapshot(_head, _length, checksum);
    }

    private void Write(SnapshotSection section, ReadOnlySpan<byte> bytes)
    {
        Invariant.Holds(
            section == _section, "a snapshot's section is not written to after the next one was opened");
        while (!bytes.IsEmpty)
        {
            if (Free.IsEmpty) WriteBlock();
            var count = Math.Min(bytes.Length, Free.Length);
            bytes[..count].CopyTo(Free);
            _filled += count;
            bytes = bytes[count..];
        }
    }

    private void WriteBlock()
    {
        if (_filled == 0) return;

        var header = new SnapshotBlockHeader(_nextNumber++, _section, _filled);
        header.WriteTo(_block);
        Append(_block.AsSpan(0, SnapshotBlockHeader.Bytes + _filled));
        _sectionBytes[(int)_section] += _filled;
        _filled = 0;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        _append(bytes);
        _length += bytes.Length;
        _checksum = Crc32C.Continue(_checksum, bytes);
    }

    /// <summary>The content of one section as a stream, without block headers.</summary>
    private sealed class SectionStream(SnapshotEncoder encoder) : WriteOnlyStream
    {
        private readonly SnapshotSection _section = encoder._section;

        public override void Write(ReadOnlySpan<byte> buffer) => encoder.Write(_section, buffer);

        // No effect: the snapshot becomes durable as a whole, so a partial block need not be written.
        public override void Flush()
        {
        }
    }
}
