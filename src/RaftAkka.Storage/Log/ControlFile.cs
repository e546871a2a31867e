using System.Buffers.Binary;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>What a log must still know after damage to its end.</summary>
/// <param name="HardState">A copy of the latest term and vote.</param>
/// <param name="Doubt">The last term whose entries recovery may have cut off; 0 if there is no doubt.</param>
/// <param name="Stop">Where the records ended at the last orderly stop. They never end earlier.</param>
internal readonly record struct ControlState(HardState HardState, Term Doubt, EntryPosition Stop);

/// <summary>The configuration of a snapshot, which the server still knows after it has lost that.</summary>
internal sealed record KeptMembers(LogIndex Snapshot, ReadOnlyMemory<byte> Configuration);

/// <summary>
/// Keeps a log's <see cref="ControlState"/> apart from its records, in one sector that is overwritten in
/// place, so that a full disk does not prevent it:
/// <code>
/// record of kind 0xF4 (doubt as its term; i64 segment, i32 offset) | record of term and vote | zeros
/// </code>
/// The next sectors may have another record of that kind, with the <see cref="KeptMembers"/>.
/// </summary>
internal sealed class ControlFile(IDisk disk) : IDisposable
{
    /// <summary>
    /// Earlier releases refuse a directory with an unknown file. They take this one for an unfinished segment
    /// and delete it, so they can still start, and leave no outdated state behind.
    /// </summary>
    public const string Name = "00000000.new";

    private const int Bytes = 512;

    private IDiskFile? _file;

    /// <summary>The state in the file; the default if the file is missing or damaged.</summary>
    public ControlState State { get; private set; }

    /// <summary>Whether the file was invalid when it was opened.</summary>
    public bool WasDamaged { get; private set; }

    /// <summary>The members in the file when it was opened; null if they are missing or damaged.</summary>
    public KeptMembers? Members { get; private set; }

    /// <summary>Opens the existing file.</summary>
    public void Open()
    {
        _file = disk.Open(Name);
        var bytes = new byte[Bytes];
        WasDamaged = !TryDecode(bytes.AsSpan(0, _file.Read(0, bytes)));
        if (_file.Length <= Bytes) return;

        var rest = new byte[Math.Min(_file.Length - Bytes, RecordCodec.RecordBytesMax)];
        if (RecordCodec.TryReadHeader(rest.AsSpan(0, _file.Read(Bytes, rest)), out var record))
            Members =
                new KeptMembers(record.Id.Index, rest.AsMemory(record.PayloadOffset..record.RecordBytes));
    }

    public void Keep(KeptMembers members)
    {
        var id = new EntryId(Term.Zero, members.Snapshot);
        _file?.Write(Bytes, RecordCodec.Encode(id, LogRecords.Control, members.Configuration.Span));
        _file?.Sync();
    }

    /// <summary>Makes a state durable, together with the writes to a segment, if one is given.</summary>
    public void Save(ControlState state, IDiskFile? segment = null)
    {
        var isNew = _file is null;
        try
        {
            _file ??= disk.Create(Name);
            _file.Write(0, Encode(state));
        }
        catch (DiskException e) when (e.IsTemporary && isNew && state.Doubt == Term.Zero)
        {
            // A missing file claims nothing, so an earlier release's log works on a full disk without it.
            _file?.Dispose();
            _file = null;
            disk.Delete(Name);
            segment?.Sync();
            return;
        }

        if (segment is null) _file.Sync();
        else disk.SyncTogether(segment, _file);
        if (isNew) disk.SyncDirectory();
        State = state;
    }

    public void Dispose() => _file?.Dispose();

    private static byte[] Encode(ControlState state)
    {
        var (bytes, stop) = (new byte[Bytes], new byte[sizeof(long) + sizeof(int)]);
        BinaryPrimitives.WriteInt64LittleEndian(stop, state.Stop.Segment);
        BinaryPrimitives.WriteInt32LittleEndian(stop.AsSpan(sizeof(long)), state.Stop.Offset);
        var first = RecordCodec.Encode(new EntryId(state.Doubt, LogIndex.Zero), LogRecords.Control, stop);
        first.CopyTo(bytes, 0);
        LogRecords.Encode(state.HardState).CopyTo(bytes, first.Length);
        return bytes;
    }

    private bool TryDecode(ReadOnlySpan<byte> bytes)
    {
        if (!RecordCodec.TryReadHeader(bytes, out var first) || first.Kind != LogRecords.Control)
            return false;

        var rest = bytes[first.RecordBytes..];
        if (!RecordCodec.TryReadHeader(rest, out var second)
            || !LogRecords.TryDecodeHardState(rest[..second.RecordBytes], second.Id.Term, out var copy))
            return false;

        State = new ControlState(copy.Value, first.Id.Term, new EntryPosition(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[first.PayloadOffset..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[(first.PayloadOffset + sizeof(long))..])));
        return true;
    }
}
