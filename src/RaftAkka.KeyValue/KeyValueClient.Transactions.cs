using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

// Transactions, range queries and history.
public sealed partial class KeyValueClient
{
    /// <summary>
    /// Runs a transaction: if all its conditions hold, the operations in <see cref="Transaction.Then"/>, otherwise those in <see
    /// cref="Transaction.Else"/>. It is applied as a whole and once. One that only reads is a query, with the consistency of this
    /// client's reads.
    /// </summary>
    /// <remarks>
    /// What does not fit into the store's answer is read from the history afterwards. If that fails, the
    /// call still succeeds, and the results that lack entries or their count have
    /// <see cref="RangeResult.HasMore"/>.
    /// </remarks>
    /// <param name="transaction">The transaction.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentException">The transaction is beyond the limits (<see cref="Transaction"/>).</exception>
    /// <exception cref="KeyValueRefusedException">The store is full, or a put cannot use its lease.</exception>
    public Task<TransactionResult> TransactAsync(
        Transaction transaction, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Transaction(transaction);
        return FilteredCounts.AreIn(transaction)
            ? FilteredCounts.CountAsync(
                transaction, TransactAsync(FilteredCounts.KeysOf(transaction), timeout, cancellationToken))
            : new TransactionCall(_raft, _reads, transaction, timeout, cancellationToken).RunAsync();
    }

    /// <summary>Reads the keys of a range, in one answer of up to 512 KiB.</summary>
    /// <param name="query">The range, with its order, filters and limit.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="KeyValueRefusedException">The history does not have the query's revision.</exception>
    public async Task<RangeResult> RangeAsync(
        RangeQuery query, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Range(query);
        if (FilteredCounts.IsOne(query))
            return await FilteredCounts.ReadAsync(this, query, timeout, cancellationToken)
                .ConfigureAwait(false);

        var reply = await _raft.QueryAsync(Request.ReadRange(query), _reads, timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.Range(Done(reply, "a range query")) ?? throw NoAnswerTo("a range query");
    }

    /// <summary>
    /// Drops the history before a revision. The store does this by itself (<see cref="KeyValueSettings"/>); call it to remove old
    /// values from the history at once. They stay in the log, snapshots and backups until those are replaced.
    /// Current values remain. Compacting again, or at an earlier revision, changes nothing. With TLS, the client
    /// needs the role <c>admin</c>.
    /// </summary>
    /// <param name="revision">The earliest revision that can still be read afterwards.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The store's current revision.</returns>
    /// <exception cref="KeyValueRefusedException">The store has not reached the revision.</exception>
    public async Task<long> CompactAsync(
        long revision, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(revision);
        var reply = await _raft.ExecuteAsync(Request.Compact(revision), timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.Revision(Done(reply, "a compaction")) ?? throw NoAnswerTo("a compaction");
    }

    /// <summary>
    /// Sets how much history the store keeps, and how large it may get. Applies to all servers. With TLS, the client needs the role
    /// <c>admin</c>, and <c>read</c> unless you set all settings. Concurrent changes can undo each other.
    /// </summary>
    /// <param name="settings">The settings to change. Those that you have not set keep their values.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentException">A setting is negative, or none is set.</exception>
    public async Task ConfigureAsync(
        KeyValueSettings settings, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(settings);
        if (!settings.IsValid)
            throw new ArgumentException($"A setting is negative: {settings}. Nothing was sent.", nameof(settings));
        if (settings.SetsNone)
            throw new ArgumentException(
                "No setting is set, so nothing would change. Nothing was sent. To return to a default, "
                + "set that value.",
                nameof(settings));

        if (!settings.SetsAll)
        {
            var status = await StatusAsync(timeout, cancellationToken).ConfigureAwait(false);
            settings = settings.Over(status.Settings);
        }

        var reply = await _raft.ExecuteAsync(Request.Configure(settings), timeout, cancellationToken).ConfigureAwait(false);
        _ = ReplyReader.Revision(Done(reply, "new settings")) ?? throw NoAnswerTo("new settings");
    }

    /// <summary>Reads the size and the settings of the store.</summary>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<KeyValueStatus> StatusAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var reply = await _raft.QueryAsync(Request.Status(), _reads, timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.StoreStatus(Done(reply, "a status query")) ?? throw NoAnswerTo("a status query");
    }

    /// <summary>Reads the size that counts towards the store's limit, and that limit; null from an older server.</summary>
    internal async Task<(long Used, long? Limit)?> QuotaAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        QuotaCodec.Read(await _raft.QueryAsync(Request.Quota(), _reads, timeout, cancellationToken).ConfigureAwait(false));
}
