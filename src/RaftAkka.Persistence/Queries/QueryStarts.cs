using System.Text;
using Akka.Event;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Judges where queries start. After a loss or an erase, another event may have the same sequence number. So
/// this keeps the offset of each id's last delivered event, for a query that starts again after it.
/// </summary>
internal sealed class QueryStarts(ILoggingAdapter log)
{
    private readonly StoredNumbers<(long SequenceNr, long Offset)> _delivered = new();

    public bool HasWarned { get; private set; }

    public void OnDelivered(byte[] id, long sequenceNr, long offset) =>
        _delivered.Set(Encoding.UTF8.GetString(id), (sequenceNr, offset));

    /// <returns>0 if it is unknown.</returns>
    public long OffsetOf(byte[] id, long sequenceNr) =>
        _delivered.Of(Encoding.UTF8.GetString(id)) is var (last, offset) && last == sequenceNr ? offset : 0;

    public void WarnOfEnd(long after, long head) => log.Warning(
        "A query starts after offset {0}, but the journal ends at {1}, so it skips the events in between. Is "
        + "the offset from another journal?",
        after, head);

    public void WarnOfLoss(byte[] id, long after)
    {
        HasWarned = true;
        log.Warning(
            "A query starts after event {0} of \"{1}\", which may be newer than a restore or a recovery of "
            + "the journal. If its reader has that number from before, it skips events: rebuild it. Further "
            + "queries of this kind are not logged.",
            after, Encoding.UTF8.GetString(id));
    }
}
