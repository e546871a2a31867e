using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

// Queries.
public sealed partial class KeyValueMachine
{
    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (Request.TryDecodeGet(query.Span, out var key)) return Get(key);
        if (Request.IsQuota(query.Span)) return Quota();
        if (!Request.TryDecode(query.Span, out var request)) return Reply.Refused(ReplyStatus.Malformed);
        if (request.Lease is { } lease) return new LeaseScope(_state, request.Key.ToArray()).Query(lease);

        return request.Kind switch
        {
            RequestKind.List => List(request),
            RequestKind.Range => Range(request.Range!),
            RequestKind.Transaction => ReadOnly(request.Transaction!),
            RequestKind.Status => Reply.Status(_state),
            RequestKind.Watch => Changes(request.Watch),
            _ => Reply.Refused(ReplyStatus.Malformed),
        };
    }

    private byte[] Range(RangeQuery query)
    {
        if (!query.Keys.IsWithinLimits) return Reply.Refused(ReplyStatus.KeyOutOfLimits);
        if (query.Revision > Revision) return Reply.Refused(ReplyStatus.FutureRevision);
        if (query.Revision != 0 && query.Revision < _state.CompactedRevision) return Reply.Compacted(_state.CompactedRevision);

        if (query is { CountOnly: false, ReadsAll: true } && _state.CountIn(query.Keys) > KeyValueLimits.ScannedEntriesMax)
            return Reply.Refused(ReplyStatus.TooManyEntries);

        return Reply.Range(Revision, RangeReader.Read(_state, query), query.KeysOnly);
    }

    // A transaction that changes nothing needs no log entry.
    private byte[] ReadOnly(Transaction transaction)
    {
        var status = TransactionRules.OnlyReads(transaction) ? TransactionRules.Check(transaction) : ReplyStatus.Malformed;
        return status == ReplyStatus.Done ? new TransactionRun(_state).Execute(transaction) : Reply.Refused(status);
    }

    private byte[] Get(ReadOnlySpan<byte> key) =>
        key.Length is 0 or > KeyValueLimits.KeyBytesMax
            ? Reply.Refused(ReplyStatus.KeyOutOfLimits)
            : Reply.Get(Revision, _state.Find(key));

    private byte[] List(in Request request)
    {
        if (Math.Max(request.Key.Length, request.From.Length) > KeyValueLimits.KeyBytesMax)
            return Reply.Refused(ReplyStatus.KeyOutOfLimits);

        // All keys with the prefix come after the prefix itself.
        var first = request.From.SequenceCompareTo(request.Key) > 0 ? request.From : request.Key;
        var limit = Math.Clamp(request.Limit, 1, KeyValueLimits.PageEntriesMax);
        var page = new List<StoredEntry>();
        var pageBytes = 0;
        foreach (var entry in _state.From(first.ToArray()))
        {
            if (!entry.Key.StartsWith(request.Key)) break;

            pageBytes += Reply.BytesInList(entry);
            if (page.Count == limit || (page.Count > 0 && pageBytes > KeyValueLimits.PageBytesMax))
                return Reply.List(Revision, page, next: entry.Key);
            page.Add(entry);
        }

        return Reply.List(Revision, page, next: []);
    }
}
