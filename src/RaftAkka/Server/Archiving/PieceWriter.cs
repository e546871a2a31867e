using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Appends to the log of one history. A piece every few seconds would be 17,000 objects a day, so each 16th
/// piece also has the entries of the 15 before it, and so on, like the digits of a counter. The
/// <see cref="BackupKeeper"/> then deletes those.
/// </summary>
/// <param name="context">The target.</param>
/// <param name="history">The history.</param>
/// <param name="end">The last entry that the history has, or after which it begins.</param>
/// <param name="endTime">The time of its last piece, or of its beginning.</param>
internal sealed class PieceWriter(
    ArchivingContext context, HistoryId history, LogPosition end, DateTimeOffset endTime)
{
    private const int MergedPieces = 16;
    private const int MergedBytesMax = 4 * 1024 * 1024;

    private readonly List<(LogPiece Piece, int Level)> _recent = [];
    private readonly StepFinder _steps = new(context.Settings.Group, history);
    private readonly Queue<ClockStep> _unnoted = [];
    private ClockStep? _lastStep;
    private PieceName? _last;
    private DateTimeOffset _endTime = endTime;   // The latest of the pieces that end with the last entry.

    /// <summary>Continues a history after its last piece.</summary>
    public PieceWriter(ArchivingContext context, BackupHistory head, LogPiece last)
        : this(context, last.Name.History, last.End, last.Name.Time)
    {
        foreach (var (entry, time) in LastWrite.TimesOf(context.Target, head, last, context.Stopping))
            _steps.OnTime(entry, time);
        _steps.OnPiece(last.Name);
    }

    public HistoryId History => history;

    /// <summary>The entry after which this writer has begun.</summary>
    public LogIndex After { get; } = end.Id.Index;

    public LogPosition End { get; private set; } = end;

    /// <summary>
    /// Whether the target no longer has the last piece. It may be another one now, such as a share that was
    /// mounted late and has another cluster's backups.
    /// </summary>
    public bool HasLostItsEnd() => _last is not null && !context.Target.Has(_last.Path, context.Stopping);

    /// <summary>Whether the history's time would go back with a piece of that time.</summary>
    public bool IsAfter(DateTimeOffset time) => ClockStep.GoesBack(_endTime, time);

    /// <summary>
    /// Whether a piece with a time needs a new entry. Only their times order the pieces of an idle log, so
    /// without one, a piece from after a step would seem to have come before it.
    /// </summary>
    public bool NeedsEntry(DateTimeOffset time) => IsAfter(time) || _lastStep?.Last == End.Id;

    /// <summary>Keeps earlier entries out of later pieces, so that retention can delete them.</summary>
    public void Seal() => _recent.Clear();

    /// <summary>
    /// Stores the entries after <see cref="End"/>, and reads them back. If the time goes back among them, a
    /// note comes first, because the name of a merged piece would not show that.
    /// </summary>
    /// <param name="entries">The entries.</param>
    /// <param name="confirmed">They include all writes before this time; null if that is unknown.</param>
    /// <param name="state">The server's state.</param>
    public PieceName Append(List<LogEntry> entries, DateTimeOffset? confirmed, CommitState state)
    {
        // After a failure, the same entries come again.
        foreach (var entry in entries.Where(entry => entry.Index > _steps.Reached.Index))
            Keep(_steps.OnEntry(entry));
        if (confirmed is not null && state.Last == state.Commit)
            Keep(_steps.OnTime(state.Last, BackupName.Truncate(state.Clock)));

        while (_unnoted.TryPeek(out var step))
        {
            context.Target.Put(step.Path, [], context.Stopping);
            _lastStep = _unnoted.Dequeue();
        }

        return AppendPiece(entries, confirmed ?? TimeOfPart(entries), state);
    }

    private void Keep(ClockStep? step)
    {
        if (step is not null) _unnoted.Enqueue(step);
    }

    private DateTimeOffset TimeOfPart(List<LogEntry> entries)
    {
        if (entries.FindLast(entry => entry.Time is not null) is not { Time: { } created } last)
            return _endTime;

        // Later writes were acknowledged after that entry was created, perhaps in the same millisecond.
        var isSameClock = last.Term == End.Id.Term && !(_lastStep?.Last.Index >= End.Id.Index);
        return isSameClock && created <= _endTime ? _endTime : created.AddMilliseconds(-1);
    }

    private PieceName AppendPiece(List<LogEntry> entries, DateTimeOffset time, CommitState state)
    {
        var bytes = entries.Sum(entry => entry.Record.Length);
        var isFull = bytes + _recent.Sum(one => one.Piece.Entries.RecordBytes) >= MergedBytesMax;
        var (kept, level) = entries.Count == 0 || bytes >= MergedBytesMax / 4 ? (_recent.Count, 0)
            : isFull ? (0, 0)
            : Carry();

        var after = kept < _recent.Count ? _recent[kept].Piece.After : End;
        var all = LogSlice.Of([.. _recent.Skip(kept).SelectMany(one => one.Piece.Entries), .. entries]);
        var name = new PieceName(
            context.Settings.Group, history, after.Id.Index, all.IsEmpty ? after.Id : all.Last.Id, time);
        var piece = new LogPiece(name, after, state.Addresses, all) { Tokens = state.Tokens };
        Store(piece);

        (End, _last) = (piece.End, name);
        if (entries.Count > 0 || time > _endTime) _endTime = time;
        _recent.RemoveRange(kept, _recent.Count - kept);
        if (isFull) Seal();
        else if (entries.Count > 0) _recent.Add((piece, level));
        return name;
    }

    // How many recent pieces stay as they are, and the level of the new one.
    private (int Kept, int Level) Carry()
    {
        var (kept, level) = (_recent.Count, 0);
        while (kept >= MergedPieces - 1 && _recent[kept - (MergedPieces - 1)].Level == level
            && _recent[kept - 1].Level == level)
        {
            kept -= MergedPieces - 1;
            level++;
        }

        return (kept, level);
    }

    private void Store(LogPiece piece)
    {
        var (path, bytes) = (piece.Name.Path, piece.Encode());
        context.Target.Put(path, bytes, context.Stopping);
        if (context.Target.Get(path, context.Stopping).AsSpan().SequenceEqual(bytes)) return;

        context.Target.Delete(path, context.Stopping);
        throw new UnusableBackupException($"The object {path} was read back with other bytes, and deleted.");
    }
}
