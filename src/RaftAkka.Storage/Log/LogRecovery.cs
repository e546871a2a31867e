using System.Buffers.Binary;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>The result of a log's recovery. All of it is durable.</summary>
/// <param name="Contents">The log, term and vote.</param>
/// <param name="Oldest">The number of the first segment.</param>
/// <param name="Last">The segment to continue with.</param>
/// <param name="End">The offset after its last record.</param>
/// <param name="MarkDue">Whether there is no sync mark yet for everything before the end.</param>
/// <param name="IsNew">Whether the log did not exist and was created.</param>
/// <param name="BytesCut">The number of bytes of an interrupted write after the end.</param>
internal sealed record RecoveredLog(
    LogContents Contents, long Oldest, Segment Last, int End, bool MarkDue, bool IsNew, int BytesCut)
{
    /// <summary>Whether only the control file has the term and vote, so that they must be appended.</summary>
    public bool LacksHardState { get; init; }

    /// <summary>As in <see cref="ControlState.Doubt"/>.</summary>
    public Term Doubt { get; init; }
}

/// <summary>
/// Opens a log and verifies every byte. Refuses to start if data that is known to have been durable is
/// damaged. Removes what looks like an interrupted write, but first records that the log is doubtful, that
/// is, that it may lack acknowledged entries.
/// </summary>
internal sealed class LogRecovery(
    IDisk disk, ControlFile control, LogIdentity identity, LogSettings settings, LogErrors errors)
{
    private LogContents _contents = new(EntryId.Zero, EntryId.Zero);

    /// <summary>The id for the disk if there is no log yet.</summary>
    public DiskId NewDisk { get; init; }

    /// <summary>Whether the disk ignores changes, and so cannot create a control file.</summary>
    public bool IsInspection { get; init; }

    /// <summary>The recovered contents; after an exception for damage, the contents before the damage.</summary>
    public LogContents Contents => _contents;

    public RecoveredLog Run()
    {
        var (segments, unfinished) = Inventory();

        // After a crash of only the process, some file names may exist only in the kernel. They must be
        // durable before a segment is sealed: a seal says that the next segment exists, and the log cannot
        // start without that segment.
        disk.SyncDirectory();
        var found = segments.Count > 0 ? RecoverAll(segments) : null;
        if (found is null && control.State != default) throw errors.OnlyControlFile();

        foreach (var name in unfinished) disk.Delete(name);   // A crash interrupted their creation.
        return found ?? CreateFirst();
    }

    private (List<long> Segments, List<string> Unfinished) Inventory()
    {
        var segments = new List<long>();
        var unfinished = new List<string>();
        foreach (var name in disk.List())
            if (SegmentHeader.TryParseName(name, out var number)) segments.Add(number);
            else if (SegmentHeader.IsUnfinished(name)) unfinished.Add(name);
            else if (name == ControlFile.Name) control.Open();
            else if (name == SegmentedLog.RestoreMarker) throw errors.RestoreUnfinished();
            else if (SetAside.IsMarker(name)) throw errors.SetAsideUnfinished();
            else throw errors.ForeignFile(name);

        segments.Sort();
        for (var i = 1; i < segments.Count; i++)
            if (segments[i] != segments[i - 1] + 1)
                throw Missing(
                    SegmentHeader.NameOf(segments[i] - 1), $"{SegmentHeader.NameOf(segments[i])} exists");
        return (segments, unfinished);
    }

    // The segment's name may exist but not be a file: a directory, or a forbidden link. That gets its own
    // error.
    private UnusableLogException Missing(string name, string evidence)
    {
        try
        {
            disk.Open(name).Dispose();
            return errors.Missing(name, evidence);
        }
        catch (DiskException e)
        {
            return e.Failure == DiskFailure.Refused ? errors.NotAFile(name, e) : errors.Missing(name, evidence);
        }
    }

    private RecoveredLog CreateFirst()
    {
        var header = new SegmentHeader(
            identity, 1, settings.BytesOfSegment(1), PreviousEnd: 0, PreviousLast: EntryId.Zero, Base: EntryId.Zero,
            NewDisk, settings.DrawMarkKey());
        var first = Segment.Create(disk, header, default, replaces: false, errors);
        var end = SegmentHeader.Bytes + LogRecords.Encode(default(HardState)).Length;
        return new RecoveredLog(
            _contents, Oldest: 1, first, end, MarkDue: false, IsNew: true, BytesCut: 0);
    }

    private RecoveredLog RecoverAll(List<long> numbers)
    {
        Segment? current = null;
        Segment? next = null;
        try
        {
            current = Segment.Open(disk, numbers[0], identity, errors);
            _contents = new LogContents(current.Header.Base, current.Header.PreviousLast);
            foreach (var number in numbers.Skip(1))
            {
                next = Segment.Open(disk, number, identity, errors);
                RecoverSealed(current, next.Header);
                current.Dispose();
                (current, next) = (next, null);
            }

            return RecoverLast(current, numbers[0]);
        }
        catch
        {
            current?.Dispose();
            next?.Dispose();
            throw;
        }
    }

    // A segment with a successor: all of its records were durable before the successor was created.
    private void RecoverSealed(Segment segment, SegmentHeader next)
    {
        // This error must not trigger a repair, because one of the two files belongs to another log.
        if (next.Disk != segment.Header.Disk)
            throw new UnusableLogException(errors.Damaged(next.Name, 264, $"it belongs to disk {next.Disk}",
                $"{segment.Name} belongs to disk {segment.Header.Disk}: the files come from two directories.").Message);

        if (next.PreviousEnd <= SegmentHeader.Bytes
            || next.PreviousEnd > segment.Length - segment.MarkBytes)
            throw errors.Damaged(next.Name, 28,
                $"its header says that {segment.Name} ends at byte {next.PreviousEnd}",
                $"That file is {segment.Length} bytes long.");

        var scanner = new SegmentScanner(segment, next.PreviousEnd);
        var scan = Scan(segment, scanner, next.PreviousEnd);
        if (scan.End != next.PreviousEnd || scan.IsSealed)
            throw InvalidRecord(segment, scanner, scan.End,
                $"The next segment, {next.Name}, says that the records continue to byte {next.PreviousEnd}, "
                + "so this is not an interrupted last write.");
        if (_contents.Last != next.PreviousLast)
            throw errors.Damaged(segment.Name, scan.End, $"its last entry is {_contents.Last}",
                $"The next segment, {next.Name}, says that it was {next.PreviousLast}.");

        if (_contents.Base != next.Base)
            throw errors.Damaged(segment.Name, scan.End, $"its log starts after {_contents.Base}",
                $"The next segment, {next.Name}, says that it started after {next.Base}.");

        // Writing the seal is the last step of starting a new segment. A crash may have prevented it.
        var sealing = new SegmentScanner(segment, segment.Length);
        var isSealed = sealing.TryRead(scan.End, out var header, out var record)
            && header.Kind == LogRecords.Seal
            && segment.IsMarkAt(record, scan.End);
        if (isSealed) return;
        segment.File.Write(scan.End, segment.EncodeMark(LogRecords.Seal, scan.End));
        segment.File.Sync();
    }

    private RecoveredLog RecoverLast(Segment segment, long oldest)
    {
        var scanner = new SegmentScanner(segment, segment.Length);
        var scan = Scan(segment, scanner, segment.Length);
        if (scan.IsSealed)
            throw Missing(SegmentHeader.NameOf(segment.Number + 1),
                $"{segment.Name} ends with a seal, which says that it was created");
        var behind = scanner.FindNonZero(scan.End)?.Offset;
        if (behind is not null && scanner.FindMark(behind.Value) is { } lastMark)
            throw InvalidRecord(segment, scanner, scan.End,
                $"A sync mark at byte {lastMark} says that everything before it was on the disk, "
                + "so this is not an interrupted last write.");
        if (_contents.DeletedThrough > _contents.Base.Index)
            throw errors.Missing(SegmentHeader.NameOf(oldest - 1),
                $"entries up to {_contents.DeletedThrough} were before {SegmentHeader.NameOf(oldest)}, but "
                + $"the snapshot replaced only those up to {_contents.Base}");

        var stop = control.State.Stop;
        if ((segment.Number, scan.End).CompareTo((stop.Segment, stop.Offset)) < 0)
            throw errors.EndIsLost(segment.Name, scan.End, stop);

        // The control file's copy of the term and vote is newer than the log's if only the control file's
        // sync completed, or if the log has lost records.
        var copy = control.State.HardState;
        var lacksHardState = copy != _contents.HardState && _contents.Objection(copy) is null;
        if (lacksHardState) _contents.Set(copy);

        // A damaged control file may have recorded that the log is doubtful, so assume that it did. Save the
        // doubt before erasing the interrupted write, which is the evidence for it.
        var isDoubtful = behind is not null || lacksHardState || control.WasDamaged;
        var doubt = isDoubtful ? _contents.HardState.Term : control.State.Doubt;
        MakeDurable(segment, scanner, scan);
        if (!IsInspection) control.Save(new ControlState(_contents.HardState, doubt, stop), segment.File);
        var cut = EraseInterruptedWrite(segment, scanner, scan.End);
        if (cut > 0) segment.File.Sync();
        return new RecoveredLog(
            _contents, oldest, segment, scan.End, MarkDue: scan.End > scan.LastMarkEnd, IsNew: false,
            BytesCut: cut) { LacksHardState = lacksHardState, Doubt = doubt };
    }

    // Records after the last mark may exist only in the kernel's cache: the last process may have ended
    // before its sync, or because its sync failed, after which the kernel treats the pages as written.
    // Writing the same bytes again and syncing them makes them durable. The server then relies on them like
    // on a new write.
    private static void MakeDurable(Segment segment, SegmentScanner scanner, ScanResult scan)
    {
        for (var offset = scan.LastMark; offset < scan.End;)
        {
            var bytes = scanner.Peek(offset, Math.Min(64 * 1024, scan.End - offset));
            segment.File.Write(offset, bytes);
            offset += bytes.Length;
        }
    }

    // Bytes of the interrupted write must not remain: a later record could end exactly where an old one
    // begins, and after another crash the old record would look like its successor. A crash during this
    // removal leaves another interrupted write, which is harmless: the records before the end are not
    // touched, zeros do not make the bytes after it valid, and no mark is written after them before
    // everything is synced.
    private static int EraseInterruptedWrite(Segment segment, SegmentScanner scanner, int end)
    {
        var cut = 0;
        for (var offset = end; scanner.FindNonZero(offset) is var (start, length);)
        {
            segment.File.Write(start, new byte[length]);
            offset = start + length;
            cut = offset - end;
        }

        return cut;
    }

    private ScanResult Scan(Segment segment, SegmentScanner scanner, int limit)
    {
        var offset = SegmentHeader.Bytes;
        var (lastMark, lastMarkEnd) = (0, 0);
        while (offset < limit && scanner.TryRead(offset, out var header, out var record))
        {
            var isFirst = offset == SegmentHeader.Bytes;
            if (isFirst && header.Kind != LogRecords.HardState) break;

            switch (header.Kind)
            {
                case LogRecords.SyncMark or LogRecords.Seal
                    when !segment.IsMarkAt(record, offset):
                    return new ScanResult(offset, lastMark, lastMarkEnd, IsSealed: false);
                case LogRecords.SyncMark:
                    (lastMark, lastMarkEnd) = (offset, offset + header.RecordBytes);
                    break;
                case LogRecords.Seal:
                    return new ScanResult(offset, lastMark, lastMarkEnd, IsSealed: true);
                case LogRecords.HardState:
                    AddHardState(segment, offset, header, record);
                    break;
                case LogRecords.Base:
                    AddBase(segment, offset, header, record);
                    break;
                case var kind when Enum.IsDefined((EntryKind)kind):
                    if (_contents.Objection(header.Id) is { } objection)
                        throw Invalid(segment, offset, objection);
                    _contents.Add(header.Id, new EntryPosition(segment.Number, offset));
                    if (kind == (byte)EntryKind.Configuration)
                        _contents.AddConfiguration(record[header.PayloadOffset..].ToArray());
                    else if (kind == (byte)EntryKind.Digest
                        && LoggedDigest.Decode(record[header.PayloadOffset..]) is { } digest)
                        _contents.LatestDigest = digest;
                    else if (kind == (byte)EntryKind.LeaderCommand
                        && LeaderCommand.Decode(record[header.PayloadOffset..]) is { Kind: LeaderCommandKind.SkipRevisions } loss)
                        _contents.LastLoss = Math.Max(_contents.LastLoss, loss.Number);
                    break;
                default:
                    throw errors.UnknownKind(segment.Name, offset, header);
            }

            offset += header.RecordBytes;
            // The first record was durable before the segment got its name.
            if (isFirst) (lastMark, lastMarkEnd) = (offset, offset);
        }

        if (scanner.UnknownVersionAt(offset) is { } version)
            throw errors.UnknownRecordVersion(segment.Name, offset, version);
        if (offset == SegmentHeader.Bytes)
            throw InvalidRecord(segment, scanner, offset,
                "The term and vote here were durable before the segment was used.");
        return new ScanResult(offset, lastMark, lastMarkEnd, IsSealed: false);
    }

    private void AddHardState(Segment segment, int offset, RecordHeader header, ReadOnlySpan<byte> record)
    {
        if (!LogRecords.TryDecodeHardState(record, header.Id.Term, out var state))
            throw Invalid(segment, offset, "its vote is not a valid server id");
        if (_contents.Objection(state.Value) is { } objection) throw Invalid(segment, offset, objection);
        _contents.Set(state.Value);
    }

    private void AddBase(Segment segment, int offset, RecordHeader header, ReadOnlySpan<byte> record)
    {
        if (!LogRecords.TryDecodeBase(record, out var last))
            throw Invalid(segment, offset, "its base has no last entry");
        if (_contents.ObjectionToBase(header.Id, last) is { } objection)
            throw Invalid(segment, offset, objection);
        _contents.Compact(header.Id, last);
    }

    private UnusableLogException Invalid(Segment segment, int offset, string objection) =>
        errors.Damaged(segment.Name, offset, objection,
            "The record's checksum is correct, so it was written like this, here or in another log.");

    private UnusableLogException InvalidRecord(
        Segment segment, SegmentScanner scanner, int offset, string evidence)
    {
        var start = scanner.Peek(offset, 8);
        var length = start.Length < 8 ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(start);
        var isLength = length is >= RecordCodec.HeaderBytes and <= RecordCodec.RecordBytesMax;
        var checksum = Crc32C.Compute(isLength ? scanner.Peek(offset, (int)length) : start);
        return errors.Damaged(segment.Name, offset, Describe(scanner, offset), evidence, checksum);
    }

    private static string Describe(SegmentScanner scanner, int offset)
    {
        var start = scanner.Peek(offset, 8);
        if (start.Length < 8) return "there is no room for a record";

        var length = BinaryPrimitives.ReadUInt32LittleEndian(start);
        var stated = BinaryPrimitives.ReadUInt32LittleEndian(start[4..]);
        if (length is < RecordCodec.HeaderBytes or > RecordCodec.RecordBytesMax)
            return $"{length} is not a valid record length";

        var record = scanner.Peek(offset, (int)length);
        if (record.Length < length) return $"there is no room for a record of {length} bytes";

        var actual = Crc32C.Compute(record[..4], record[8..]);
        return actual == stated ? "an unexpected record" : $"checksum {actual:x8}, expected {stated:x8}";
    }

    /// <param name="End">The first offset without a valid record.</param>
    /// <param name="LastMark">The offset of the last mark: everything before it is durable.</param>
    /// <param name="LastMarkEnd">The offset after that mark.</param>
    /// <param name="IsSealed">Whether the segment's seal is at the end.</param>
    private readonly record struct ScanResult(int End, int LastMark, int LastMarkEnd, bool IsSealed);
}
