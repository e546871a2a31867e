using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>The values that a <see cref="HandlerContext"/> computes only on demand.</summary>
internal interface IHandlerInput
{
    string MakeKey();

    EventHeaders ReadHeaders();

    string? FindSender();
}

/// <summary>What a handler knows besides the state and its command or message.</summary>
public sealed class HandlerContext
{
    private readonly IHandlerInput _input;

    internal HandlerContext(
        string id, long version, DateTimeOffset now, IHandlerInput input, CancellationToken token) =>
        (Id, Version, Now, _input, CancellationToken) = (id, version, now, input, token);

    /// <summary>The aggregate's id, as its callers pass it.</summary>
    public string Id { get; }

    /// <summary>
    /// The number of the last event in the state that the handler received; 0 without events, as after an
    /// erase. Versions rise, but skip numbers after an erase or a restore, so that no version stands for two
    /// different states.
    /// </summary>
    public long Version { get; }

    /// <summary>
    /// Whether the aggregate is erased, and has stored no event since. Storing an event reuses the id.
    /// </summary>
    public bool IsErased { get; internal init; }

    /// <summary>
    /// The headers of the command, or of the decision that has sent the message or scheduled the reminder.
    /// The handler's events and messages inherit them unless it calls <c>WithHeaders</c>. They are empty for
    /// a query.
    /// </summary>
    public EventHeaders Headers => field ??= _input.ReadHeaders();

    /// <summary>
    /// The id of the aggregate that has sent the message; null for a command, a query and a reminder. If the
    /// sender's class is not registered on this instance, it is the sender's whole persistence id. For a
    /// projection, it is <c>projection:</c> and its name.
    /// </summary>
    public string? SenderId => field ??= _input.FindSender();

    /// <summary>
    /// This instance's time in UTC when the handler began. For a reminder, it is at least the due time, even
    /// if this instance's clock is behind. The test kit can move it.
    /// </summary>
    public DateTimeOffset Now { get; }

    /// <summary>
    /// The number of times that the handler of this message or reminder has failed, plus 1. The journal keeps
    /// the count until an operator retries the message. It is always 1 for a command or a query.
    /// </summary>
    public int Attempt { get; internal init; } = 1;

    /// <summary>
    /// A key of 32 hexadecimal digits to pass on to another service. It is the same in each run for one
    /// command or message, and differs between aggregates even if their callers use the same key. The key of
    /// a message or a reminder is derived from the key of its cause, so it is also the same after a restore,
    /// unless the chain begins with a command without a key.
    /// </summary>
    public string IdempotencyKey => field ??= _input.MakeKey();

    /// <summary>Is canceled at the handler's time limit, after which its result is ignored.</summary>
    public CancellationToken CancellationToken { get; }
}
