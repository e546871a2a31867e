using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>
/// The store as clients of etcd expect it: by etcd's rules, and with whole answers of any size. A refusal is
/// an <see cref="EtcdStoreException"/>. Each request to the cluster stays within the keys of its call, so
/// <see cref="KeyValuePolicy"/> can check it. Thread-safe, and cheap to create.
/// </summary>
internal sealed class EtcdStore(IRaftClient raft)
{
    // A compaction can overtake a read of several pages, which then begins anew.
    private const int AttemptsMax = 3;

    /// <summary>As in <see cref="KeyValueClient.WithLeasePrefix"/>.</summary>
    public ReadOnlyMemory<byte> LeasePrefix { get; init; }

    /// <summary>The memory that an answer of several pages may take, in bytes.</summary>
    public long AnswerBytesMax { get; init; } = long.MaxValue;

    /// <summary>Opens the store for clients of etcd. Call it before all else; it may be repeated.</summary>
    /// <returns>The store's revision.</returns>
    public async Task<long> OpenAsync(CancellationToken stop) => ReplyReader.RevisionOf(
        RequestKind.Transaction,
        await Call(stop).ExecuteAsync(Request.Transact(new Transaction(), Dialect.Etcd), "etcd's rules")
            .ConfigureAwait(false));

    /// <summary>Reads a range. Its limit may be any positive number.</summary>
    public async Task<RangeResult> RangeAsync(RangeQuery query, ReadConsistency reads, CancellationToken stop)
    {
        CheckKeys(query.Keys);
        if (query.Revision < 0) query = query with { Revision = 0 };
        if (query is { Keys: { IsKey: true, IsWithinLimits: true }, Revision: 0 }
            and { ReadsAll: false, KeysOnly: false, CountOnly: false })
        {
            var key = query.Keys.First;
            var reply = await Call(reads, stop).QueryAsync(Request.Get(key.Span), "a get")
                .ConfigureAwait(false);
            return ReplyReader.GetAsRange(key, reply) ?? throw KeyValueClient.NoAnswerTo("a get");
        }

        for (var attempt = 1; ; attempt++, reads = ReadConsistency.Linearizable)
        {
            var first = await Call(reads, stop).ReadPageAsync(query).ConfigureAwait(false);
            if (WholeRanges.IsWhole(query, first)) return first;

            try
            {
                var fixedQuery = query.Revision == 0 ? query with { Revision = first.Revision } : query;
                return await Ranges(reads, stop).CompleteAsync(fixedQuery, first).ConfigureAwait(false);
            }
            catch (EtcdStoreException failure) when (MayRepeat(failure, attempt))
            {
                // The next attempt reads a revision that the store has.
            }
        }
    }

    /// <summary>Reads a range that is sorted by keys, page by page and at one revision.</summary>
    public RangePages Pages(RangeQuery query, ReadConsistency reads, CancellationToken stop)
    {
        CheckKeys(query.Keys);
        return new RangePages(Call(reads, stop).ReadPageAsync, query);
    }

    public async Task<PutResult> PutAsync(Operation.PutOperation put, CancellationToken stop)
    {
        if (put.HasOptions || !put.Lease.IsNone
            || TransactionRules.CheckSizes(put.Key.Length, put.Value.Length) != ReplyStatus.Done)
            return (PutResult)await RunAsync(put, stop).ConfigureAwait(false);

        var reply = await Call(stop).ExecuteAsync(Request.Put(put.Key.Span, put.Value.Span), "a put")
            .ConfigureAwait(false);
        return new PutResult(ReplyReader.Put(reply) ?? throw KeyValueClient.NoAnswerTo("a put"));
    }

    public async Task<DeleteRangeResult> DeleteAsync(
        Operation.DeleteOperation delete, CancellationToken stop) =>
        (DeleteRangeResult)await RunAsync(delete, stop).ConfigureAwait(false);

    /// <summary>Runs a transaction. One that only reads is a query with the given consistency.</summary>
    public async Task<TransactionResult> TransactAsync(
        Transaction transaction, ReadConsistency reads, CancellationToken stop, Dialect rules = Dialect.Etcd)
    {
        const string Name = "a transaction";
        EtcdStoreException.ThrowIfInvalid(TransactionRules.Check(transaction, rules));
        var request = Request.Transact(transaction, rules);

        // Many small operations take more bytes here than they did in their call.
        if (rules == Dialect.LongEtcd && request.Length > KeyValueLimits.ValueBytesMax)
            EtcdStoreException.ThrowIfInvalid(ReplyStatus.ValueOutOfLimits);
        var onlyReads = TransactionRules.OnlyReads(transaction);
        if (!onlyReads) reads = ReadConsistency.Linearizable;
        for (var attempt = 1; ; attempt++, reads = ReadConsistency.Linearizable)
        {
            var reply = onlyReads
                ? await Call(reads, stop).QueryAsync(request, Name).ConfigureAwait(false)
                : await Call(stop).ExecuteAsync(request, Name).ConfigureAwait(false);
            var result = ReplyReader.Transaction(reply) ?? throw KeyValueClient.NoAnswerTo(Name);
            var hasChanges = WholeTransaction.HasChanges(result);
            try
            {
                return await new WholeTransaction(Ranges(reads, stop), WholeTransaction.Before(result), rules)
                    .CompleteAsync(transaction, result).ConfigureAwait(false);
            }
            catch (Exception failure) when (hasChanges && failure is not OperationCanceledException)
            {
                throw new EtcdStoreException(
                    EtcdError.AppliedWithoutAnswer,
                    $"The request was applied as revision {result.Revision}, so do not repeat it. Its "
                    + $"results could not be read: {failure.Message}",
                    failure);
            }
            catch (EtcdStoreException failure) when (MayRepeat(failure, attempt))
            {
                // Nothing was changed.
            }
        }
    }

    /// <returns>The store's revision.</returns>
    public async Task<long> CompactAsync(long revision, CancellationToken stop)
    {
        const string Name = "a compaction";
        var reply = await Call(stop).ExecuteAsync(Request.Compact(revision, Dialect.Etcd), Name)
            .ConfigureAwait(false);
        return ReplyReader.Revision(reply) ?? throw KeyValueClient.NoAnswerTo(Name);
    }

    /// <summary>A hash of all entries at a revision, or with 0 at the current one.</summary>
    public async Task<(long Revision, uint Hash, long CompactRevision)> HashAsync(
        long revision, ReadConsistency reads, CancellationToken stop)
    {
        var reply = await Call(reads, stop).QueryAsync(Request.Hash(revision), "a hash")
            .ConfigureAwait(false);
        return HashCodec.Read(reply) ?? throw KeyValueClient.NoAnswerTo("a hash");
    }

    /// <summary>The request by which a policy judges a watch. Throws if its keys are too long.</summary>
    public static byte[] RequestOf(WatchQuery query)
    {
        CheckKeys(query.Keys);
        return Request.Watching(new WatchRequest(query, default));
    }

    /// <summary>Reads the next whole revisions of a watch from the history, by stale reads.</summary>
    /// <param name="query">The changes. The store has reached its first revision.</param>
    /// <param name="isRunning">As in <see cref="WatchRequest.IsRunning"/>.</param>
    /// <param name="changes">Gets the changes.</param>
    /// <param name="onPage">Gets the number of items in a page, and says whether to read on.</param>
    /// <param name="stop">Ends the call.</param>
    /// <returns>The revision up to which there are no others; null if the first has more pages.</returns>
    public async Task<long?> ReadChangesAsync(
        WatchQuery query, bool isRunning, Queue<KeyValueChange> changes, Predicate<int> onPage,
        CancellationToken stop)
    {
        var progress = new WatchProgress(query);
        IReadOnlyList<RevisionChanges> revisions;
        while (true)
        {
            var request = new WatchRequest(query, progress.Cursor)
            {
                IsRunning = isRunning || progress.Cursor.Skipped > 0,
            };
            var page = await ReadAsync(request, stop).ConfigureAwait(false);
            revisions = progress.Take(page) ?? throw KeyValueClient.NoAnswerTo("a watch");
            var mayContinue = onPage(page.Items.Count);
            if (progress.Cursor.After >= query.From || progress.Cursor.Skipped == 0) break;
            if (!mayContinue) return null;
        }

        // As in etcd, a compaction removes the values before its revision. Kubernetes expects that.
        var lacksPrevious = !isRunning && revisions is [var first, ..] && first.Revision == query.From
            && first.Changes.Any(change => change.Previous is not null)
            && await IsCompactedAsync(query.Keys, query.From - 1, stop).ConfigureAwait(false);
        foreach (var change in revisions.SelectMany(revision => revision.Changes))
            changes.Enqueue(
                lacksPrevious && change.Revision == query.From ? change with { Previous = null } : change);
        return progress.Cursor.After;
    }

    /// <summary>Reads the first revision of a watch, which has changes for it, page by page.</summary>
    public async IAsyncEnumerable<IReadOnlyList<KeyValueChange>> ReadRevisionAsync(
        WatchQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        for (var progress = new WatchProgress(query); progress.Cursor.After < query.From;)
        {
            var request = new WatchRequest(query, progress.Cursor) { IsRunning = true };
            var whole = progress.Take(await ReadAsync(request, stop).ConfigureAwait(false))
                ?? throw KeyValueClient.NoAnswerTo("a watch");
            yield return whole is [var rest, ..] ? rest.Changes : progress.TakePart();
        }
    }

    /// <summary>Grants a lease, with a random id unless one is given.</summary>
    public Task<(long Revision, LeaseId Id)> GrantAsync(
        LeaseId id, TimeSpan timeToLive, CancellationToken stop) =>
        Leases(stop).GrantAsync(id, timeToLive);

    /// <returns>The time to live is null if there is no such lease.</returns>
    public Task<(long Revision, TimeSpan? TimeToLive)> RenewAsync(LeaseId id, CancellationToken stop) =>
        Leases(stop).RenewAsync(id);

    /// <returns>The store's revision afterwards.</returns>
    public Task<long> RevokeAsync(LeaseId id, CancellationToken stop) => Leases(stop).RevokeAsync(id);

    /// <summary>
    /// Reads a lease, and if asked, all its keys. If they change between two pages, it searches all keys of
    /// the prefix. A caller who may not gets at least the keys that the lease has throughout the call.
    /// </summary>
    public Task<(long Revision, LeaseDetails? Lease)> GetLeaseAsync(
        LeaseId id, bool withKeys, CancellationToken stop, bool maySearch = true) =>
        Leases(stop).GetAsync(id, withKeys, maySearch);

    /// <summary>Lists at least the leases that exist throughout the call.</summary>
    public Task<(long Revision, IReadOnlyList<LeaseId> Leases)> ListLeasesAsync(CancellationToken stop) =>
        Leases(stop).ListAsync();

    private static bool MayRepeat(EtcdStoreException failure, int attempt) =>
        attempt < AttemptsMax && failure.Error is EtcdError.Compacted or EtcdError.FutureRevision;

    private static void CheckKeys(KeyRange keys)
    {
        if (!keys.Fits(EtcdLimits.KeyBytesMax)) EtcdStoreException.ThrowIfInvalid(ReplyStatus.KeyOutOfLimits);
    }

    private async Task<WatchAnswer> ReadAsync(WatchRequest watch, CancellationToken stop)
    {
        var reply = await QueryAsync(watch, stop).ConfigureAwait(false);
        try
        {
            return ReplyReader.Watch(KeyValueClient.Done(reply, "a watch"))
                ?? throw KeyValueClient.NoAnswerTo("a watch");
        }
        catch (KeyValueRefusedException refused)
        {
            throw EtcdStoreException.From(refused, compactRevision: refused.CompactedRevision + 1);
        }
    }

    // A watch without keys misses nothing when the store drops history by itself.
    private async Task<bool> IsCompactedAsync(KeyRange keys, long revision, CancellationToken stop)
    {
        var watch = new WatchRequest(new(KeyRange.Between(keys.First, keys.First)), new(revision - 1));
        var reply = await QueryAsync(watch, stop).ConfigureAwait(false);
        return ReplyReader.Status(reply) == ReplyStatus.Compacted;
    }

    private Task<ReadOnlyMemory<byte>> QueryAsync(WatchRequest watch, CancellationToken stop) =>
        raft.QueryAsync(Request.Watching(watch), ReadConsistency.Stale, timeout: null, stop);

    private async Task<OperationResult> RunAsync(Operation operation, CancellationToken stop) =>
        (await TransactAsync(new Transaction { Then = [operation] }, ReadConsistency.Linearizable, stop)
            .ConfigureAwait(false)).Results[0];

    private EtcdCall Call(CancellationToken stop) => Call(ReadConsistency.Linearizable, stop);

    private EtcdCall Call(ReadConsistency reads, CancellationToken stop) => new(raft, reads, stop);

    private WholeRanges Ranges(ReadConsistency reads, CancellationToken stop) =>
        new(Call(reads, stop).ReadPageAsync, AnswerBytesMax, static bytesMax => new EtcdStoreException(
            EtcdError.AnswerTooLarge,
            $"The answer needs more than {bytesMax} bytes of memory, the limit of this endpoint. Read "
            + "the range in parts, with a limit and sorted by keys, or give the server more memory."));

    private EtcdLeases Leases(CancellationToken stop) => new(Call(stop), LeasePrefix);
}
