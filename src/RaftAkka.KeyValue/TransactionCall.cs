using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>One transaction of a <see cref="KeyValueClient"/>, and the reads that complete it.</summary>
internal sealed class TransactionCall(
    IRaftClient raft, ReadConsistency reads, Transaction transaction, TimeSpan? timeout,
    CancellationToken stop)
{
    private const long ResultBytesMax = 256 << 20;

    private readonly byte[] _request = Request.Transact(transaction);
    private readonly bool _onlyReads = TransactionRules.OnlyReads(transaction);
    private readonly long _start = TimeProvider.System.GetTimestamp();

    public Task<TransactionResult> RunAsync() => CompleteAsync(_onlyReads
        ? raft.QueryAsync(_request, reads, timeout, stop)
        : raft.ExecuteAsync(_request, timeout, stop));

    private static bool HasMore(OperationResult result) => result is RangeResult { HasMore: true }
        || (result is TransactionResult nested && nested.Results.Any(HasMore));

    private async Task<TransactionResult> CompleteAsync(Task<ReadOnlyMemory<byte>> call)
    {
        const string Name = "a transaction";
        var first = ReplyReader.Transaction(KeyValueClient.Done(await call.ConfigureAwait(false), Name))
            ?? throw KeyValueClient.NoAnswerTo(Name);
        if (!HasMore(first)) return first;

        try
        {
            var ranges =
                new WholeRanges(ReadPageAsync, ResultBytesMax, _ => new InsufficientMemoryException());
            var whole = await new WholeTransaction(ranges, WholeTransaction.Before(first), Dialect.Native)
                .CompleteAsync(transaction, first).ConfigureAwait(false);

            // The caller may have reused its buffers since the call, so other keys may have been read.
            return Request.Transact(transaction).AsSpan().SequenceEqual(_request) ? whole : first;
        }
        catch (Exception)
        {
            // The transaction has run, which an exception would deny. HasMore tells what is missing.
            return first;
        }
    }

    private async ValueTask<RangeResult> ReadPageAsync(RangeQuery query)
    {
        const string Name = "a range query";
        var left = timeout > TimeSpan.Zero ? timeout - TimeProvider.System.GetElapsedTime(_start) : timeout;
        if (timeout > TimeSpan.Zero && left <= TimeSpan.Zero) throw new TimeoutException();

        // A stale server may not have the revision of a write yet.
        var consistency = _onlyReads ? reads : ReadConsistency.Linearizable;
        var reply = await raft.QueryAsync(Request.ReadRange(query), consistency, left, stop)
            .ConfigureAwait(false);
        return ReplyReader.Range(KeyValueClient.Done(reply, Name)) ?? throw KeyValueClient.NoAnswerTo(Name);
    }
}
