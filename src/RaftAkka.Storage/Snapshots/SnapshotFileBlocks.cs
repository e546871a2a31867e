using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Snapshots;

/// <summary>The sections of a snapshot file, in their order.</summary>
internal enum SnapshotSection : uint
{
    /// <summary>The session table.</summary>
    Sessions = 1,

    /// <summary>The state of the state machine.</summary>
    Machine = 2,

    /// <summary>The lengths of the other two sections, in the last block.</summary>
    Totals = 3,
}

/// <summary>The first bytes of a block; see <see cref="SnapshotFileHeader"/> for the format.</summary>
internal readonly record struct SnapshotBlockHeader(uint Number, SnapshotSection Section, int Length)
{
    public const int Bytes = 16;
    public const int ContentBytesMax = 64 * 1024 - Bytes;
    public const int TotalsBytes = 16;

    /// <summary>Writes the header of a block that already contains its content.</summary>
    public void WriteTo(Span<byte> block)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(block[4..], Number);
        BinaryPrimitives.WriteUInt32LittleEndian(block[8..], (uint)Section);
        BinaryPrimitives.WriteInt32LittleEndian(block[12..], Length);
        BinaryPrimitives.WriteUInt32LittleEndian(block, Crc32C.Compute(block[4..(Bytes + Length)]));
    }
}

/// <summary>
/// Reads a snapshot file sequentially, block by block, and verifies each block before returning it.
/// </summary>
internal sealed class SnapshotFileBlocks
{
    public const int ChecksumBytes = sizeof(uint);

    private readonly IDiskFile _file;
    private readonly SnapshotFileErrors _errors;
    private readonly long _length;
    private readonly byte[] _block = new byte[SnapshotBlockHeader.Bytes + SnapshotBlockHeader.ContentBytesMax];
    private readonly long[] _sectionBytes = new long[4];
    private SnapshotSection _section = SnapshotSection.Sessions;
    private uint _nextNumber;
    private uint _checksum;

    /// <exception cref="DamagedSnapshotException">The header is damaged.</exception>
    /// <exception cref="UnusableLogException">
    /// The file has another format, or belongs to another cluster or group.
    /// </exception>
    public SnapshotFileBlocks(IDiskFile file, LogIdentity identity, SnapshotFileErrors errors)
    {
        (_file, _errors, _length) = (file, errors, file.Length);
        Header = SnapshotFileHeader.Read(file, errors);
        if (Header.Cluster != identity.Cluster || Header.Group != identity.Group) throw errors.Foreign(Header);

        Position = Header.Bytes;
        _checksum = Crc32C.Compute(Header.Encode());
    }

    public SnapshotFileHeader Header { get; }

    /// <summary>The offset of the next block. Everything before it is valid.</summary>
    public long Position { get; private set; }

    /// <summary>The section of the last block.</summary>
    public SnapshotSection Section => _section;

    /// <summary>The content of the last block, valid until the next one is read.</summary>
    public ReadOnlyMemory<byte> Content { get; private set; }

    /// <summary>The checksum of the whole file, after its end was read.</summary>
    public uint Checksum => _checksum;

    /// <summary>Whether the whole file was read and is valid.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>Reads the next block of the sessions or of the state machine.</summary>
    /// <returns>Whether there was one; false at the end of a valid file.</returns>
    /// <exception cref="DamagedSnapshotException">The file is damaged.</exception>
    public bool ReadNext()
    {
        if (IsAtEnd) return false;

        var header = ReadHeader();
        var block = _block.AsSpan(0, SnapshotBlockHeader.Bytes + header.Length);
        if (_file.Read(Position, block) < block.Length) throw _errors.Damaged(Position, "it ends within a block");

        var stated = BinaryPrimitives.ReadUInt32LittleEndian(block);
        var actual = Crc32C.Compute(block[4..]);
        if (stated != actual)
            throw _errors.Damaged(Position, $"a block has checksum {actual:x8}, expected {stated:x8}");
        if (header.Number != _nextNumber || header.Section < _section)
            throw _errors.Damaged(Position, $"there is block {header.Number} instead of block {_nextNumber}");

        (_section, Content) = (header.Section, _block.AsMemory(SnapshotBlockHeader.Bytes, header.Length));
        _nextNumber++;
        _sectionBytes[(int)_section] += header.Length;
        _checksum = Crc32C.Continue(_checksum, block);
        Position += block.Length;
        if (_section == SnapshotSection.Totals) ReadEnd();
        return !IsAtEnd;
    }

    // Checks section and length before the checksum, because an unchecked length must not determine how much is read.
    private SnapshotBlockHeader ReadHeader()
    {
        Span<byte> bytes = stackalloc byte[SnapshotBlockHeader.Bytes];
        if (_file.Read(Position, bytes) < bytes.Length) throw _errors.Damaged(Position, "it ends before its last block");

        var section = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]);
        if (section is < (uint)SnapshotSection.Sessions or > (uint)SnapshotSection.Totals)
            throw _errors.Damaged(Position, $"a block has the invalid section {section}");
        var room = Math.Max(0, _length - Position - SnapshotBlockHeader.Bytes - ChecksumBytes);
        if (length is 0 or > SnapshotBlockHeader.ContentBytesMax || length > room)
            throw _errors.Damaged(Position, $"a block has {length} bytes, and the file has room for {room}");
        return new SnapshotBlockHeader(
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]), (SnapshotSection)section, (int)length);
    }

    private void ReadEnd()
    {
        var totals = Content.Span;
        if (totals.Length != SnapshotBlockHeader.TotalsBytes
            || BinaryPrimitives.ReadInt64LittleEndian(totals) != _sectionBytes[(int)SnapshotSection.Sessions]
            || BinaryPrimitives.ReadInt64LittleEndian(totals[8..]) != _sectionBytes[(int)SnapshotSection.Machine])
            throw _errors.Damaged(Position, "its sections do not have the lengths in its last block");

        Span<byte> last = stackalloc byte[ChecksumBytes];
        if (_file.Read(Position, last) < last.Length) throw _errors.Damaged(Position, "it ends before its checksum");
        var stated = BinaryPrimitives.ReadUInt32LittleEndian(last);
        if (stated != _checksum)
            throw _errors.Damaged(Position, $"the whole file has checksum {_checksum:x8}, expected {stated:x8}");
        if (Position + ChecksumBytes != _length)
            throw _errors.Damaged(Position, $"there are {_length - Position - ChecksumBytes} more bytes after its end");
        IsAtEnd = true;
    }
}
