using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Actors;

/// <summary>
/// One request to a client actor, from its arrival to its reply. A typed client sends the request through
/// this object, which adds the timeout, the consistency and the sender's order.
/// </summary>
/// <param name="raft">The connection to the cluster.</param>
/// <param name="received">The message as it arrived: a request, or a <see cref="RaftRequest"/>.</param>
/// <param name="arrival">The time of its arrival.</param>
/// <param name="order">The order of its sender's commands.</param>
internal sealed class ActorCall(IRaftClient raft, object received, TimeSpan arrival, CommandOrder order)
    : IRaftClient, IHasTypeWarnings, IChecksCommandClass
{
    // Used only with an application's own IRaftClient implementation, whose default timeout is unknown.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private TimeSpan _timeLeft;
    private bool _wasSubmitted;

    public object Message { get; } = (received as RaftRequest)?.Message ?? received;

    public bool IsQuery { get; set; }

    /// <summary>The result of the typed client; null while the request waits for its turn.</summary>
    public Task<object?>? Outcome { get; private set; }

    /// <summary>The next request of the same sender.</summary>
    public ActorCall? Next { get; set; }

    public TypeWarnings? TypeWarnings => CallTelemetry.TypeWarningsOf(raft);

    /// <summary>Passes the request to a typed client, unless its time is over.</summary>
    public void Start(TimeSpan now, Queueing queueing, Func<object, IRaftClient, Task<object?>> send)
    {
        var timeout = (received as RaftRequest)?.Timeout
            ?? (raft as IOrderingClient)?.Timeout ?? DefaultTimeout;
        try
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
            _timeLeft = timeout - (now - arrival);
            Outcome = _timeLeft > TimeSpan.Zero
                ? queueing.RunAsync(() => send(Message, this))
                : Task.FromException<object?>(new TimeoutException(
                    $"It waited for earlier requests for longer than its timeout of {timeout}. "
                    + "Check that the cluster has a leader, or send fewer requests at a time."));
        }
        catch (Exception e)
        {
            Outcome = Task.FromException<object?>(e);
        }
    }

    /// <summary>Ends the request if it has not started.</summary>
    public void Refuse(string reason) =>
        Outcome ??= Task.FromException<object?>(new InvalidOperationException(reason));

    /// <summary>The reply to a request that has ended.</summary>
    public object Reply()
    {
        var reply = Outcome!.IsCompletedSuccessfully
            ? Outcome.Result ?? new NullResult(Message)
            : new Status.Failure(
                Classify(Outcome.Exception?.InnerException ?? new TaskCanceledException(Outcome)), Message);
        return received is RaftRequest request ? new RaftReply(reply, request.Correlation) : reply;
    }

    Task<ReadOnlyMemory<byte>> IRaftClient.ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        _wasSubmitted = true;
        return raft is IOrderingClient ordering
            ? ordering.ExecuteAsync(command, _timeLeft, order)
            : raft.ExecuteAsync(command, _timeLeft, cancellationToken);
    }

    Task<ReadOnlyMemory<byte>> IChecksCommandClass.ExecuteAsync(
        ReadOnlyMemory<byte> command, CommandClass sent, TimeSpan? timeout, CommandOrder? _,
        CancellationToken cancellationToken)
    {
        _wasSubmitted = true;
        return raft is IChecksCommandClass checking
            ? checking.ExecuteAsync(command, sent, _timeLeft, order, cancellationToken)
            : ((IRaftClient)this).ExecuteAsync(command, timeout, cancellationToken);
    }

    Task<ReadOnlyMemory<byte>> IRaftClient.QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        raft.QueryAsync(
            query, (received as RaftRequest)?.Consistency ?? consistency, _timeLeft, cancellationToken);

    private Exception Classify(Exception cause) => cause switch
    {
        QueryFailedException when IsQuery => cause,
        _ when IsQuery => new QueryFailedException(Explain("has no answer", cause), cause),
        CommandNotAppliedException or OutcomeUnknownException => cause,
        _ when !_wasSubmitted || cause is NotPermittedException or IRefusal =>
            new CommandNotAppliedException(Explain("was not applied", cause), cause),
        _ => new OutcomeUnknownException(Explain("was sent, but has no result", cause), cause),
    };

    private string Explain(string outcome, Exception cause) =>
        $"The {Message.GetType().Name} {outcome}. {cause.Message}";
}

/// <summary>
/// Marks a typed client's exception that means the state machine rejected the command and changed nothing.
/// </summary>
internal interface IRefusal;
