using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Judges where queries start. After a loss or an erase, another event may have the same sequence number. So
/// this keeps the offsets of the last delivered events, for a query that starts again after one of them.
/// </summary>
internal sealed class QueryStarts(ILoggingAdapter log)
{
    // -1 if readers got different events with one number: a query does not tell which of them it continues.
    private readonly StoredNumbers<long> _delivered = new();

    // One busy id can push the events of all others out of that table, but not out of this one.
    private readonly StoredNumbers<(long SequenceNr, long Offset)> _lastOfId = new();

    public bool HasWarned { get; private set; }

    public void OnDelivered(byte[] id, long sequenceNr, long offset)
    {
        var key = KeyOf(id, sequenceNr);
        _delivered.Set(key, _delivered.Of(key) is not 0 and var earlier && earlier != offset ? -1 : offset);
        _lastOfId.Set(Encoding.UTF8.GetString(id), (sequenceNr, offset));
    }

    /// <returns>0 if it is unknown.</returns>
    public long OffsetOf(byte[] id, long sequenceNr)
    {
        if (_delivered.Of(KeyOf(id, sequenceNr)) is not 0 and var known) return Math.Max(known, 0);

        var last = _lastOfId.Of(Encoding.UTF8.GetString(id));
        return last.SequenceNr == sequenceNr ? last.Offset : 0;
    }

    public void WarnOfEnd(long after, long head) => log.Warning(
        LogId.QueryStartDoubtful,
        "A query starts after offset {0}, but the journal ends at {1}, so it skips the events in between. Is "
        + "the offset from another journal?",
        after, head);

    public void WarnOfReuse(byte[] id, long after)
    {
        HasWarned = true;
        log.Warning(
            LogId.QueryStartDoubtful,
            "A query starts after event {0} of \"{1}\", which may be newer than an erase, a restore or a "
            + "forced recovery. If its reader has that number from before, it skips events: rebuild it. "
            + "Further queries of this kind are not logged.",
            after, Encoding.UTF8.GetString(id));
    }

    private static string KeyOf(byte[] id, long sequenceNr) => $"{sequenceNr} {Encoding.UTF8.GetString(id)}";
}
