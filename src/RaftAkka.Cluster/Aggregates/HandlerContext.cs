namespace RaftAkka.Cluster.Aggregates;

/// <summary>What a handler knows besides the state and its command or message.</summary>
public sealed class HandlerContext
{
    private readonly Func<string> _key;

    internal HandlerContext(string id, DateTimeOffset now, Func<string> key, CancellationToken token) =>
        (Id, Now, _key, CancellationToken) = (id, now, key, token);

    /// <summary>The aggregate's id, as its callers name it.</summary>
    public string Id { get; }

    /// <summary>
    /// This instance's time in UTC when the handler began. For a reminder, it is at least the due time, even
    /// if this instance's clock is behind. The test kit can move it.
    /// </summary>
    public DateTimeOffset Now { get; }

    /// <summary>
    /// The number of this run for a message or a reminder, from 1 on. After a restart, or a move to another
    /// instance, it may be too low, but it is never too high. It is always 1 for a command and a query.
    /// </summary>
    public int Attempt { get; internal init; } = 1;

    /// <summary>
    /// A key of 32 hexadecimal digits to pass on to another service. It is the same in each run for one
    /// command or message, and differs between aggregates even if their callers use the same key.
    /// </summary>
    /// <remarks>
    /// After a restore, a decision that is made again sends its messages with new keys. For a payment, pass
    /// on a key from your own data instead, such as the subscription's id and the number of its period.
    /// </remarks>
    public string IdempotencyKey => field ??= _key();

    /// <summary>Is canceled at the handler's time limit, after which its result is ignored.</summary>
    public CancellationToken CancellationToken { get; }
}
