using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>
/// The log as a sequence of records in preallocated segments. That is append-only: an entry replaces
/// the earlier entry with the same index and all entries after that one, so the record of the new entry also
/// truncates the log. Term and vote are records of the same sequence, so that one sync covers them and the
/// entries.
/// <code>
/// segment: header (512 bytes) | term and vote | records … | seal | zeros
/// records: [mark] entries, terms and votes of one sync | [mark] those of the next | …
/// </code>
/// A sync mark says that everything before it has been synced. It precedes the records of the next sync, or
/// is written alone when the log is idle, and needs no sync of its own. An invalid record with a mark after
/// it is damage. An invalid record without one is a write that was interrupted before it was acknowledged, or
/// acknowledged data that the disk has lost; the two look the same in the segment. The
/// <see cref="ControlFile"/> tells them apart after an orderly stop, and records a doubt after a crash.
/// <para>
/// A snapshot replaces the beginning of a log. The log then starts after its base, which is a record, too
/// (kind 0xF3: term and index of the base, and of the last entry at that time). Each segment begins with term
/// and vote, and its header contains the current base, so no earlier segment is needed for them. Once a base
/// is durable, the segments without entries after it are deleted, starting with the oldest. Each deletion is
/// durable before the next.
/// </para>
/// </summary>
internal sealed class SegmentedLog : IDisposable
{
    // The space reserved after each record: for the mark before the next record, the mark after it, and the seal.
    private const int ReserveBytes = 3 * LogRecords.MarkBytesMax;

    // An additional reserve that only a base may use. A base frees space, so it must fit when there is none
    // for a new segment.
    private const int BaseReserveBytes =
        2 * LogRecords.MarkBytesMax + LogRecords.BaseBytes + ReserveBytes;

    private const int BufferBytes = 256 * 1024;

    private const int LargeSyncBytes = 32 * 1024;

    private static readonly byte[] Zeros = new byte[128 * 1024];

    private readonly IDisk _disk;
    private readonly ControlFile _control;
    private readonly LogIdentity _identity;
    private readonly LogSettings _settings;
    private readonly LogErrors _errors;
    private readonly LogReader _reader;

    // Records that are not written to the file yet. The last one ends at _end.
    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(BufferBytes);
    private int _buffered;

    private Segment _active;
    private int _end;          // The offset of the next record.
    private int _durableEnd;      // Everything before this offset is durable, except marks.
    private int _zeroedTo;     // Up to this offset zeros are written, not only reserved.
    private bool _markDue;     // Everything before _durableEnd is durable, but no mark says so yet.
    private long _oldest;      // The number of the oldest segment.

    // The next segment may exist although this one is not sealed: see RemoveSuccessor.
    private bool _mayHaveSuccessor;

    private SegmentedLog(
        IDisk disk, ControlFile control, LogIdentity identity, LogSettings settings, LogErrors errors,
        RecoveredLog found)
    {
        (_disk, _control, _identity, _settings, _errors) = (disk, control, identity, settings, errors);
        (Contents, IsNew, BytesCut) = (found.Contents, found.IsNew, found.BytesCut);
        _reader = new LogReader(disk, Contents, errors);
        (_oldest, _active) = (found.Oldest, found.Last);
        _markDue = found.MarkDue;
        _end = _durableEnd = _zeroedTo = found.End;
    }

    /// <summary>The log, term and vote, including appended records that are not durable yet.</summary>
    public LogContents Contents { get; }

    /// <summary>The id of the disk on which the log was created.</summary>
    public DiskId Disk => _active.Header.Disk;

    /// <summary>Whether the log has just been created.</summary>
    public bool IsNew { get; }

    /// <summary>The number of bytes of an interrupted write that recovery removed.</summary>
    public int BytesCut { get; }

    /// <summary>As in <see cref="ControlState.Doubt"/>.</summary>
    public Term Doubt => _control.State.Doubt;

    /// <summary>Whether recovery has replaced a damaged control file.</summary>
    public bool WasControlFileDamaged => _control.WasDamaged;

    public ControlFile Control => _control;

    /// <summary>The segments as they are now, for another thread.</summary>
    public SegmentScrub Segments => new(_disk, _identity, _oldest, _active.Number, _durableEnd);

    /// <summary>
    /// Whether the current segment's file is deleted, so that no restart would find its records.
    /// </summary>
    public bool IsActiveDeleted => !_active.File.HasName;

    /// <summary>The position of the next record, for messages.</summary>
    public string Position => $"byte {_end} of {_active.Name}";

    /// <summary>
    /// The marker file of an unfinished restore. Its name is not a segment's name, so earlier program
    /// versions also refuse to start.
    /// </summary>
    public const string RestoreMarker = "restore-unfinished";

    /// <summary>Whether a directory contains a log or an unfinished restore.</summary>
    public static bool IsIn(IDisk disk) =>
        disk.List().Any(name => SegmentHeader.TryParseName(name, out _) || name == RestoreMarker);

    /// <summary>
    /// Opens the log, or creates it in an empty directory. Its contents are durable afterwards.
    /// </summary>
    /// <param name="disk">The directory.</param>
    /// <param name="identity">The expected owner of the log.</param>
    /// <param name="settings">The settings for its files.</param>
    /// <param name="newDisk">The id for the disk if the log is created.</param>
    /// <exception cref="UnusableLogException">
    /// The files are damaged, incomplete, or belong to another server.
    /// </exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static SegmentedLog Open(IDisk disk, LogIdentity identity, LogSettings settings, DiskId newDisk = default)
    {
        var errors = new LogErrors(identity, disk.Location);
        var control = new ControlFile(disk);
        SegmentedLog? segmented = null;
        try
        {
            var found = new LogRecovery(disk, control, identity, settings, errors) { NewDisk = newDisk }.Run();
            segmented = new SegmentedLog(disk, control, identity, settings, errors, found);
            if (found.IsNew) control.Save(default);   // Now, so that the first election need not create it.
            if (found.LacksHardState) segmented.Append(found.Contents.HardState);
            segmented.Sync();
            return segmented;
        }
        catch
        {
            segmented?.Dispose();
            control.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Appends a term and vote, not durable yet. After a "no space" error nothing was appended, and the call
    /// can be repeated.
    /// </summary>
    public void Append(HardState state)
    {
        if (Contents.Objection(state) is { } objection) throw _errors.InvalidWrite(objection);
        AppendRecord(LogRecords.Encode(state), BaseReserveBytes);
        Contents.Set(state);
    }

    /// <summary>
    /// Appends an entry, not durable yet. After a "no space" error nothing was appended, and the call can be
    /// repeated.
    /// </summary>
    public void Append(LogEntry entry)
    {
        if (Contents.Objection(entry.Id) is { } objection) throw _errors.InvalidWrite(objection);
        var offset = AppendRecord(entry.Record.Span, BaseReserveBytes);
        Contents.Add(entry.Id, new EntryPosition(_active.Number, offset));
    }

    /// <summary>
    /// Moves the start of the log to after a base, not durable yet. If the log contains the base, the entries
    /// after it remain; otherwise all entries are removed. A base at or before the current one has no effect.
    /// After a "no space" error nothing has changed, and the call can be repeated.
    /// </summary>
    public void Compact(EntryId @base)
    {
        if (@base.Index <= Contents.Base.Index) return;
        var last = Contents.TermAt(@base.Index) == @base.Term ? Contents.Last : @base;
        if (Contents.ObjectionToBase(@base, last) is { } objection) throw _errors.InvalidWrite(objection);
        AppendRecord(LogRecords.EncodeBase(@base, last), ReserveBytes);
        Contents.Compact(@base, last);
    }

    /// <summary>
    /// Whether there are segments without entries of the log, and the records that made them obsolete are
    /// durable. Then call <see cref="DeleteOldest"/>.
    /// </summary>
    public bool HasObsoleteSegments => _end == _durableEnd && _oldest < (Contents.FirstSegment ?? _active.Number);

    /// <summary>Whether a segment becomes obsolete when the log has this base.</summary>
    public bool FreesSegment(EntryId @base) =>
        @base.Index > Contents.Base.Index
        && _oldest < (@base.Index < Contents.Last.Index ? Contents.Locate(@base.Index.Next).Segment : _active.Number);

    /// <summary>
    /// Deletes the oldest segment, which must be obsolete. After a "no space" error, which some file systems
    /// also return for a deletion, the call can be repeated.
    /// </summary>
    /// <param name="isSpaceNeeded">Whether to free its space before returning.</param>
    public void DeleteOldest(bool isSpaceNeeded)
    {
        Invariant.Holds(HasObsoleteSegments, "only a segment that holds nothing of the log is deleted");
        _reader.Close(_oldest);   // An open file would keep its space.
        if (isSpaceNeeded) _disk.Delete(SegmentHeader.NameOf(_oldest));
        else _disk.DeleteInBackground(SegmentHeader.NameOf(_oldest));

        // Make the deletion durable before the next one. If a crash undid only this one, a segment would be
        // missing in between.
        _disk.SyncDirectory();
        _oldest++;
    }

    /// <summary>
    /// Makes all appended records durable. After a "no space" error the call can be repeated.
    /// </summary>
    public void Sync()
    {
        if (_end == _durableEnd) return;
        WriteBuffer();
        WriteZerosAhead();
        if (_control.State.HardState == Contents.HardState) _active.File.Sync();
        else _control.Save(_control.State with { HardState = Contents.HardState }, _active.File);
        _durableEnd = _end;
        _markDue = true;
    }

    /// <summary>Continues in a new segment, and returns its number. After "no space" it can be repeated.</summary>
    public long EndSegment()
    {
        StartSegment(recordBytes: 0);
        return _active.Number;
    }

    public bool HasSegmentsBefore(long number) => _oldest < number;

    /// <summary>Ends the doubt, after the records that replace the lost ones are durable.</summary>
    public void EndDoubt()
    {
        Sync();
        _control.Save(_control.State with { Doubt = Term.Zero });
    }

    /// <summary>Writes a sync mark if one is due, without waiting for the disk.</summary>
    public void WriteMark()
    {
        if (!_markDue || _end != _durableEnd || _mayHaveSuccessor) return;
        var mark = _active.EncodeMark(LogRecords.SyncMark, _end);
        try
        {
            _active.File.Write(_end, mark);
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            return;   // The next sync writes the mark.
        }

        _markDue = false;
        _end += mark.Length;
        _durableEnd = _end;
    }

    /// <summary>
    /// Reads existing entries, at least one, until their records reach a number of bytes.
    /// </summary>
    public int Read(LogIndex from, LogIndex to, int bytesMax, List<LogEntry> entries) =>
        _reader.Read(from, to, bytesMax, _active, entries);

    /// <summary>
    /// Reads the last entry and as many before it as certainly fit into a number of bytes.
    /// </summary>
    public LogSlice ReadTail(int bytesMax) => _reader.ReadTail(bytesMax, _active, _end);

    /// <summary>
    /// Records the end of the log before it is closed, so that later damage can be detected. Unacknowledged
    /// records that still wait for space do not count.
    /// </summary>
    public void Finish()
    {
        WriteMark();
        _active.File.Sync();
        _control.Save(_control.State with { Stop = new EntryPosition(_active.Number, _durableEnd) });
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader.Dispose();
        _active.Dispose();
        _control.Dispose();
    }

    private int AppendRecord(ReadOnlySpan<byte> record, int reserveBytes)
    {
        if (_end + record.Length + reserveBytes > _active.Length) StartSegment(record.Length);
        else RemoveSuccessor();
        if (_markDue && _end == _durableEnd)
        {
            AddToBuffer(_active.EncodeMark(LogRecords.SyncMark, _end));
            _markDue = false;
        }

        var offset = _end;
        AddToBuffer(record);
        return offset;
    }

    // The order of the steps: the records here become durable before the next segment's header says so. The
    // next segment is durable before the seal says that it exists. The seal is durable before anything in the
    // next segment is acknowledged. After a "no space" error at any step this segment remains in use, and the
    // next attempt repeats the steps, or a record that fits here first removes the next segment.
    private void StartSegment(int recordBytes)
    {
        if (_end != _durableEnd) Sync();
        else _active.File.Sync();   // The last record may be a mark, which is not synced yet.

        var first = LogRecords.Encode(Contents.HardState).Length;
        var length = Math.Max(
            _settings.BytesOfSegment(_active.Number + 1), SegmentHeader.Bytes + first + recordBytes + BaseReserveBytes);
        var header = new SegmentHeader(
            _identity, _active.Number + 1, length, _end, Contents.Last, Contents.Base, Disk, _settings.DrawMarkKey());
        var replaces = _mayHaveSuccessor;
        _mayHaveSuccessor = true;
        var next = Segment.Create(_disk, header, Contents.HardState, replaces, _errors);
        try
        {
            _active.File.Write(_end, _active.EncodeMark(LogRecords.Seal, _end));
            _active.File.Sync();
        }
        catch
        {
            next.Dispose();
            throw;
        }

        _active.Dispose();
        _active = next;
        _mayHaveSuccessor = false;
        _end = _durableEnd = _zeroedTo = SegmentHeader.Bytes + first;
        _markDue = false;   // The header and the first record were durable before the segment got its name.
    }

    // The next segment's header says where this segment ends, and recovery reads no further. So the next
    // segment must be deleted durably before a record is added here, for example a base that frees space.
    private void RemoveSuccessor()
    {
        if (!_mayHaveSuccessor) return;
        _disk.Delete(SegmentHeader.NameOf(_active.Number + 1));
        _disk.SyncDirectory();
        _mayHaveSuccessor = false;
    }

    private void AddToBuffer(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _buffer.Length - _buffered) WriteBuffer();
        if (bytes.Length > _buffer.Length)
        {
            _active.File.Write(_end, bytes);
        }
        else
        {
            bytes.CopyTo(_buffer.AsSpan(_buffered));
            _buffered += bytes.Length;
        }

        _end += bytes.Length;
    }

    // After a "no space" error part of the buffer may be on the disk. The next attempt writes the same bytes
    // to the same offset.
    private void WriteBuffer()
    {
        if (_buffered == 0) return;
        _active.File.Write(_end - _buffered, _buffer.AsSpan(0, _buffered));
        _buffered = 0;
    }

    // The first write to a reserved block costs the file system a transaction at the next sync, which takes a
    // third of the time with 16 KB per sync. Writing zeros ahead of the records does this for many blocks at
    // once; the records then overwrite the zeros. Large syncs reach new blocks anyway, and with zeros they
    // would write everything twice.
    private void WriteZerosAhead()
    {
        if (_end <= _zeroedTo || _end - _durableEnd >= LargeSyncBytes) return;
        var count = Math.Min(Zeros.Length, _active.Length - _end);
        try
        {
            _active.File.Write(_end, Zeros.AsSpan(0, count));
            _zeroedTo = _end + count;
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            // Copy-on-write file systems may have space for the records, but not for the zeros.
        }
    }
}
