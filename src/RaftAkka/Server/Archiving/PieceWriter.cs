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
/// <param name="times">The times of the history so far.</param>
internal sealed class PieceWriter(
    ArchivingContext context, HistoryId history, LogPosition end, PieceTimes times)
{
    private const int MergedPieces = 16;
    private const int MergedBytesMax = 4 * 1024 * 1024;

    private readonly List<(LogPiece Piece, int Level)> _recent = [];
    private PieceName? _last;

    public HistoryId History => history;

    /// <summary>The entry after which this writer has begun.</summary>
    public LogIndex After { get; } = end.Id.Index;

    public LogPosition End { get; private set; } = end;

    /// <summary>
    /// Whether the target no longer has the last piece. It may be another one now, such as a share that was
    /// mounted late and has another cluster's backups.
    /// </summary>
    public bool HasLostItsEnd() => _last is not null && !context.Target.Has(_last.Path, context.Stopping);

    /// <inheritdoc cref="PieceTimes.NeedsEntry"/>
    public bool NeedsEntry(DateTimeOffset time) => times.NeedsEntry(time);

    /// <summary>Keeps earlier entries out of later pieces, so that retention can delete them.</summary>
    public void Seal() => _recent.Clear();

    /// <summary>
    /// Stores the entries after <see cref="End"/>, and reads them back. Only a wrong clock takes more than
    /// one piece. After a failure, <see cref="End"/> tells what is stored.
    /// </summary>
    /// <param name="entries">The entries.</param>
    /// <param name="confirmed">They include all writes before this time; null if that is unknown.</param>
    /// <param name="state">The server's state.</param>
    /// <param name="onStored">Gets each piece.</param>
    public void Append(
        List<LogEntry> entries, DateTimeOffset? confirmed, CommitState state, Action<PieceName> onStored)
    {
        while (true)
        {
            var (count, time) = times.Next(entries, confirmed);
            onStored(AppendPiece(entries[..count], time, state));
            if (count == entries.Count && (confirmed is null || time == confirmed)) return;

            entries = entries[count..];
        }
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
        times.OnStored(End.Id.Term, time, entries);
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
