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
        if (Unguard(ref query) is { } refusal) return refusal;
        if (Request.TryDecodeGet(query.Span, out var key)) return Get(key);
        if (Request.IsQuota(query.Span)) return Quota();
        if (query.Span.SequenceEqual(RecordChange.VersionQuery)) return Reply.Revision(_state.Records.Version);
        if (!Request.TryDecode(query.Span, out var request)) return Reply.Refused(ReplyStatus.Malformed);
        if (request.Lease is { } lease) return new LeaseScope(_state, request.Key.ToArray()).Query(lease);

        return request.Kind switch
        {
            RequestKind.Status => Reply.Status(_state),
            _ => Prepare(request, onView: false)(),
        };
    }

    // Returns the refusal if the query's guard does not hold.
    private byte[]? Unguard(ref ReadOnlyMemory<byte> query)
    {
        var request = query.Span;
        var refusal = Guard.Remove(ref request)?.RefusalOf(request, _state);
        query = query[^request.Length..];
        return refusal;
    }

    // On a view, the returned function may run on another thread, beside later commands.
    private Func<ReadOnlyMemory<byte>> Prepare(in Request request, bool onView)
    {
        if (request.Range is { } range) return RangeReads.Prepare(_state, range, onView);
        if (request.Kind == RequestKind.Hash) return RangeReads.PrepareHash(_state, request.Revision, onView);
        if (request.Kind == RequestKind.Watch)
        {
            if (WatchRead.AnswerWithoutReading(_state, request.Watch) is { } answer) return () => answer;

            var read = new WatchRead(_state, request.Watch, onView);
            return EntryClaim.EndAfter(read.Claim, () => read.Answer(out _));
        }

        if (request is { Transaction: null, Kind: not RequestKind.List }) return Malformed;

        var state = onView ? _state.CaptureView(Revision) : _state;
        if (request is { Transaction: { } transaction, Dialect: var dialect })
            return EntryClaim.EndAfter(state.Claim, () => ReadOnly(state, transaction, dialect));

        var (prefix, from, limit) = (request.Key.ToArray(), request.From.ToArray(), request.Limit);
        return EntryClaim.EndAfter(state.Claim, () => RangeReads.List(state, prefix, from, limit));
    }

    private static ReadOnlyMemory<byte> Malformed() => Reply.Refused(ReplyStatus.Malformed);

    // A transaction that changes nothing needs no log entry.
    private static byte[] ReadOnly(KeyValueState state, Transaction transaction, Dialect dialect) =>
        TransactionRules.OnlyReads(transaction)
            ? new TransactionRun(state, dialect, state.EarliestRevision).Execute(transaction)
            : Reply.Refused(ReplyStatus.Malformed);

    private byte[] Get(ReadOnlySpan<byte> key) =>
        key.Length is 0 or > KeyValueLimits.KeyBytesMax
            ? Reply.Refused(ReplyStatus.KeyOutOfLimits)
            : Reply.Get(Revision, _state.Find(key));
}
