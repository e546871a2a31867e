using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>
/// Reads and changes the key-value store of a cluster. Reads are linearizable: they reflect every change that
/// was acknowledged before they started. Use <see cref="WithReads"/> for weaker reads. Thread-safe.
/// Concurrent calls may take effect in any order.
/// </summary>
/// <remarks>
/// <para>
/// Every method has a timeout, by default that of the <see cref="RaftClient"/>, and a token that ends the
/// wait (<see cref="CallCanceledException"/>). A change is applied once, regardless of the client's retries.
/// A change without a result throws <see cref="CommandNotAppliedException"/> or <see
/// cref="OutcomeUnknownException"/>, and a failed read <see cref="QueryFailedException"/>. Both throw <see
/// cref="KeyValueException"/> if the cluster runs another state machine, and <see cref="KeyValueRefusedException"/> if the store
/// is full or no longer has the requested revision.
/// </para>
/// <para>
/// Keys have 1 to 1024 bytes and values up to 2 MiB (<see cref="KeyValueLimits"/>). Larger arguments throw an
/// <see cref="ArgumentException"/> and are not sent. The methods for text send it as UTF-8, and throw an <see
/// cref="ArgumentException"/> for text without a UTF-8 form (an unpaired surrogate).
/// </para>
/// </remarks>
public sealed partial class KeyValueClient : IKeyValueClient
{
    private readonly IRaftClient _raft;
    private readonly ReadConsistency _reads;
    private readonly byte[] _leasePrefix;

    /// <summary>
    /// Creates a client for a cluster with a <see cref="KeyValueMachine"/>.
    /// </summary>
    public KeyValueClient(IRaftClient raft)
        : this(raft, ReadConsistency.Linearizable, leasePrefix: [])
    {
    }

    private KeyValueClient(IRaftClient raft, ReadConsistency reads, byte[] leasePrefix)
    {
        ArgumentNullException.ThrowIfNull(raft);
        (_raft, _reads, _leasePrefix) = (raft, reads, leasePrefix);
    }

    /// <summary>
    /// Returns a client with another consistency for its reads, on the same connection:
    /// <c>store.WithReads(ReadConsistency.Stale).GetAsync(key)</c>. Changes are not affected. The call is
    /// cheap.
    /// </summary>
    /// <param name="consistency">The consistency of gets and lists.</param>
    public KeyValueClient WithReads(ReadConsistency consistency) => new(_raft, consistency, _leasePrefix) { LeaseIds = LeaseIds };

    IKeyValueClient IKeyValueClient.WithReads(ReadConsistency consistency) => WithReads(consistency);

    /// <summary>Sets a key's value, and creates the key if it does not exist. The key has no lease afterwards.</summary>
    /// <returns>The key's revisions afterwards. Version 1 means that the key was created.</returns>
    public Task<KeyVersion> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Key(key);
        Check.Value(value);
        var command = RequestBuffer.For(_raft, Request.BytesOfPut(key.Span, value.Span));
        Request.Put(key.Span, value.Span, command.Bytes.Span);
        return _raft.ExecuteAsync(command, DecodePut, timeout, cancellationToken);
    }

    /// <summary>Reads a key.</summary>
    /// <returns>The key's entry; null if the key does not exist.</returns>
    public Task<KeyValueEntry?> GetAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Key(key);
        return _raft.QueryAsync(Request.Get(key.Span), _reads, DecodeGet, timeout, cancellationToken);
    }

    /// <summary>Deletes a key if it exists.</summary>
    public Task<DeleteResult> DeleteAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Key(key);
        var command = new RequestBuffer(Request.Delete(key.Span));
        return _raft.ExecuteAsync(command, DecodeDelete, timeout, cancellationToken);
    }

    /// <summary>Sets a key's value if it has the expected value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expected">The expected value; null if the key must not exist.</param>
    /// <param name="value">The new value. The expected and the new value may have 2 MiB together.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, byte[]? expected, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Key(key);
        Check.Values(expected, value);
        var command = expected is null
            ? Request.SwapIfAbsent(key.Span, value.Span)
            : Request.SwapIfValue(key.Span, expected, value.Span);
        return SwapAsync(command, timeout, cancellationToken);
    }

    /// <summary>
    /// Sets a key's value if the key has not changed since a revision.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="expectedModRevision">
    /// The expected mod revision; 0 if the key must not exist.
    /// </param>
    /// <param name="value">The new value.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, long expectedModRevision, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Key(key);
        Check.Value(value);
        ArgumentOutOfRangeException.ThrowIfNegative(expectedModRevision);
        var command = Request.SwapIfRevision(key.Span, expectedModRevision, value.Span);
        return SwapAsync(command, timeout, cancellationToken);
    }

    /// <summary>Reads one page of the keys with a prefix, sorted by their bytes.</summary>
    /// <param name="prefix">The prefix of the keys; empty for all keys.</param>
    /// <param name="from">
    /// The first key: <see cref="KeyValuePage.Next"/> of the previous page, or empty for the first page.
    /// </param>
    /// <param name="limit">
    /// The maximum number of entries, at least 1. The store also has its own limits (10,000 entries, 512 KiB).
    /// </param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<KeyValuePage> ListPageAsync(
        ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> from = default,
        int limit = KeyValueLimits.PageEntriesMax,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Prefix(prefix);
        Check.From(from);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var query = Request.List(prefix.Span, from.Span, limit);
        var reply = await _raft.QueryAsync(query, _reads, timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.List(Done(reply, "a list")) ?? throw NoAnswerTo("a list");
    }

    private static KeyVersion DecodePut(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> reply) =>
        ReplyReader.Put(Done(reply, "a put")) ?? throw NoAnswerTo("a put");

    // The entry uses the query's copy of the key, because the caller may have changed the original.
    private static KeyValueEntry? DecodeGet(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> reply) =>
        ReplyReader.TryGet(Request.KeyOfGet(query), Done(reply, "a get"), out var entry)
            ? entry
            : throw NoAnswerTo("a get");

    private static DeleteResult DecodeDelete(ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> reply) =>
        ReplyReader.Delete(Done(reply, "a delete")) ?? throw NoAnswerTo("a delete");

    private async Task<CompareAndSwapResult> SwapAsync(
        byte[] command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var reply = await _raft.ExecuteAsync(command, timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.Swap(Done(reply, "a compare-and-swap")) ?? throw NoAnswerTo("a compare-and-swap");
    }

    internal static ReadOnlyMemory<byte> Done(ReadOnlyMemory<byte> reply, string request) =>
        ReplyReader.Status(reply) switch
        {
            ReplyStatus.Done => reply,
            null when reply.Span.SequenceEqual(Typed.Envelope.Refusal.Span) => throw new KeyValueException(
                $"The cluster refused {request}, because it runs a typed state machine, not the key-value " +
                "store. Nothing was changed. Use that machine's own client, or check the address and group.")
            {
                IsDefinite = true,
            },
            null => throw NoAnswerTo(request),
            ReplyStatus.Compacted => throw KeyValueRefusedException.Compacted(ReplyReader.Revision(reply) ?? 0),
            ReplyStatus.FutureRevision => throw KeyValueRefusedException.FutureRevision(),
            ReplyStatus.StoreFull => throw KeyValueRefusedException.StoreFull(request),
            ReplyStatus.TooManyEntries => throw KeyValueRefusedException.TooManyEntries(),
            ReplyStatus.LeaseNotFound => throw KeyValueRefusedException.LeaseNotFound(),
            ReplyStatus.LeaseExists => throw KeyValueRefusedException.LeaseExists(),
            ReplyStatus.TooManyLeases => throw KeyValueRefusedException.TooManyLeases(),
            ReplyStatus.LeaseFull => throw KeyValueRefusedException.LeaseFull(),
            ReplyStatus.KeyOutsideLease => throw KeyValueRefusedException.KeyOutsideLease(),
            var status => throw new KeyValueException(
                $"The cluster's key-value machine refused {request} ({status}). Nothing was changed. " +
                "The client had checked the request, so the servers run another version. " +
                "Use the same version for clients and servers."),
        };

    internal static KeyValueException NoAnswerTo(string request) => new(
        $"The cluster sent an invalid answer to {request}. " +
        "If that was a change, it may have been applied. " +
        "Check that the servers run KeyValueMachine in this version.");
}
