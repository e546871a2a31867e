using System.Diagnostics;
using RaftAkka.Protocol;

namespace RaftAkka.Client;

/// <summary>
/// One command or query, as a <see cref="RaftClient"/> sends it to its actor. In a test, a probe in the actor's place
/// expects it and answers with <see cref="Complete"/>, <see cref="Refuse(string)"/> or <see cref="LeaveUnknown"/>; the first answer
/// counts.
/// </summary>
public sealed class ClientCall : IFacadeRequest
{
    private const byte NotSent = 0, Sent = 1, Canceled = 2;

    // Every call allocates this object, so its fields are small.
    private readonly ICallOutcome _outcome;
    private readonly bool _completesInBatch;
    private readonly byte _kind;
    private Cancellation? _cancellation;
    private byte _stage;
    private bool _wasSent;   // Set before the call is withdrawn.
    private bool _hasEnded;

    /// <summary>Creates a call without an outcome.</summary>
    public ClientCall(ClientCallKind kind, ReadOnlyMemory<byte> body, TimeSpan timeout)
        : this(kind, body, timeout, completesInBatch: false)
    {
    }

    /// <param name="kind">Whether the call is a command or a query.</param>
    /// <param name="body">The command or query, as the state machine gets it.</param>
    /// <param name="timeout">How long the caller waits.</param>
    /// <param name="completesInBatch">
    /// If true, the task completes on another thread, together with the tasks of other calls. If false, it
    /// completes immediately, and its continuation is queued as a separate work item.
    /// </param>
    /// <param name="outcome">The caller's task, if that is not <see cref="Outcome"/>.</param>
    internal ClientCall(
        ClientCallKind kind, ReadOnlyMemory<byte> body, TimeSpan timeout, bool completesInBatch,
        ICallOutcome? outcome = null)
    {
        (_kind, Body, Timeout, _completesInBatch) = ((byte)kind, body, timeout, completesInBatch);
        _outcome = outcome ?? new BytesOutcome(completesInBatch
            ? TaskCreationOptions.None
            : TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Whether the call is a command or a query.</summary>
    public ClientCallKind Kind => (ClientCallKind)_kind;

    /// <summary>What a query's answer promises. Default linearizable; without meaning for commands.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>Whether the query waits until there is something new: <see cref="IRaftClient.LongPollAsync"/>.</summary>
    public bool IsLongPoll { get; init; }

    /// <summary>The command or query, as the state machine gets it.</summary>
    public ReadOnlyMemory<byte> Body { get; }

    /// <summary>How long the caller waits.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>
    /// The outcome: the result, or one of the exceptions that <see cref="RaftClient"/> names.
    /// </summary>
    public Task<ReadOnlyMemory<byte>> Outcome => ((BytesOutcome)_outcome).Task;

    /// <summary>Whether the outcome is decided, though the task may complete a moment later.</summary>
    internal bool HasEnded => Volatile.Read(ref _hasEnded);

    /// <summary>The call's name in error messages: query or command.</summary>
    internal string Noun => Kind == ClientCallKind.Query ? "query" : "command";

    /// <summary>The earlier commands that this one must not overtake; null if any order will do.</summary>
    internal CommandOrder? Order { get; init; }

    /// <summary>Null if the command needs no check of its class.</summary>
    internal CommandClass? Class { get; init; }

    /// <summary>
    /// Whether the call is open, but its <see cref="ISendPermit"/> currently forbids sending it.
    /// </summary>
    internal bool AwaitsPermit => IsOpen && Queueing?.Permit?.Obstacle is not null;

    /// <summary>
    /// Whether the command may use the client's reserved capacity; see <see cref="IUrgentClient"/>.
    /// </summary>
    internal bool IsUrgent { get; init; }

    /// <summary>Whether the body is a <see cref="RequestBuffer"/>'s, which the call returns to the pool.</summary>
    internal bool IsBodyRented { get; init; }

    /// <summary>How the call waits in a busy client; null if it is refused instead.</summary>
    internal Queueing? Queueing { get => IsUrgent || IsLongPoll ? null : field; init; } = Queueing.Current;

    // Only the client's actor uses the following properties. A wrapper for them would cost one more object per command.

    /// <summary>The call's activity; null if it is not traced.</summary>
    internal Activity? Trace { get; set; }

    /// <summary>Whether the actor has accepted the call and not closed it yet.</summary>
    internal bool IsOpen { get; set; }

    /// <summary>Whether the call queues, and was not admitted yet.</summary>
    internal bool IsInBacklog { get; set; }

    /// <summary>When to give up, on the scheduler's clock.</summary>
    internal TimeSpan Deadline { get; set; }

    /// <summary>The batch that carries the call; null while the call waits.</summary>
    internal OutgoingBatch? Batch { get; set; }

    /// <summary>The call's number in the batch's session.</summary>
    internal long Sequence { get; set; }

    internal ClientCall? EarlierInSlot { get; set; }

    internal ClientCall? LaterInSlot { get; set; }

    internal short Slot { get; set; } = DeadlineWheel.NoSlot;

    /// <summary>Ends the call with its result: the command was applied, or the query answered.</summary>
    public void Complete(ReadOnlyMemory<byte> result)
    {
        if (!TryEnd()) return;

        if (_completesInBatch) CompletionBatch.Dispatch(() => Deliver(result));
        else Deliver(result);
    }

    /// <summary>Ends the call with its result. If possible, its task completes together with the others of the batch.</summary>
    internal void CompleteTogether(ReadOnlyMemory<byte> result, CompletionBatch others)
    {
        if (!TryEnd()) return;

        if (_completesInBatch) others.Add(this, result);
        else Deliver(result);
    }

    /// <summary>Completes the task of a call whose outcome is decided, and may run the caller's continuation.</summary>
    internal void Deliver(ReadOnlyMemory<byte> result)
    {
        // Return the buffer only on success, when the actor has certainly closed the call. After a failure,
        // the buffer is left to the garbage collector.
        if (IsBodyRented) RequestBuffer.Return(Body);
        _outcome.SetResult(IsBodyRented ? default : Body, result);
    }

    /// <summary>Ends a command that was not applied, and never will be; or a query that was not answered.</summary>
    public void Refuse(string reason) => Refuse(reason, FailureKind.Unavailable);

    void IFacadeRequest.Refuse(string reason) => Refuse(reason, FailureKind.Permanent);

    internal void Refuse(string reason, FailureKind kind) =>
        Fail(Kind == ClientCallKind.Query
            ? new QueryFailedException(reason) { Kind = kind }
            : new CommandNotAppliedException(reason) { Kind = kind });

    /// <summary>
    /// Ends a command with an unknown outcome, or a query without an answer.
    /// </summary>
    public void LeaveUnknown(string reason) =>
        Fail(Kind == ClientCallKind.Query
            ? new QueryFailedException(reason)
            : new OutcomeUnknownException(reason));

    /// <summary>Ends a command whose <see cref="ISendPermit"/> has an obstacle.</summary>
    internal void EndWithoutPermit(string obstacle, bool mayBeInLog)
    {
        if (mayBeInLog) LeaveUnknown($"The command may be applied or not, and is not sent again. {obstacle}");
        else Refuse($"The command was not applied, and never will be. {obstacle}");
    }

    /// <summary>Ends a call that the servers do not permit. A command was not applied, and never will be.</summary>
    internal void Deny(string reason) => Fail(new NotPermittedException(reason) { Kind = FailureKind.Permanent });

    /// <summary>Ends a query that the servers cannot answer: the same query would fail again.</summary>
    internal void FailQuery(string reason) =>
        Fail(new QueryFailedException(reason) { IsFinal = true, Kind = FailureKind.Permanent });

    /// <summary>Lets a token end the call. Call it once, before the call is submitted.</summary>
    /// <param name="token">The caller's token.</param>
    /// <param name="withdraw">
    /// Runs on the canceling thread, and must lead to a call of <see cref="EndCanceled"/> once no other thread reads <see
    /// cref="Body"/>. If null, the call ends at once.
    /// </param>
    internal void CancelWith(CancellationToken token, Action<ClientCall>? withdraw = null)
    {
        if (!token.CanBeCanceled) return;

        _cancellation = new Cancellation(withdraw, token);
        _cancellation.Registration = token.UnsafeRegister(static call => ((ClientCall)call!).Cancel(), this);
    }

    /// <summary>Marks the call as sent.</summary>
    /// <returns>False if the caller has canceled the call. It must then not be sent.</returns>
    internal bool TryBeginSending() => Interlocked.CompareExchange(ref _stage, Sent, NotSent) != Canceled;

    /// <summary>Whether the caller has canceled the call, so that it must not be sent again.</summary>
    internal bool IsCanceled => Volatile.Read(ref _stage) == Canceled;

    /// <summary>Marks the call as not sent. Use it once every attempt has definitely failed.</summary>
    internal void TakeBack() => Interlocked.CompareExchange(ref _stage, NotSent, Sent);

    /// <summary>Ends a canceled call. From then on, the caller may change the bytes.</summary>
    internal void EndCanceled()
    {
        var unknown = _wasSent && Kind == ClientCallKind.Command;
        Fail(new CallCanceledException(
            unknown
                ? "The caller canceled the call after the command had been sent: it may be applied or not."
                : "The caller canceled the call; it changed nothing.",
            unknown, _cancellation?.Token ?? default));
    }

    private void Cancel()
    {
        if (Queueing is not { CancelsOnlyUnsent: true })
            _wasSent = Interlocked.Exchange(ref _stage, Canceled) == Sent;
        else if (Interlocked.CompareExchange(ref _stage, Canceled, NotSent) == Sent) return;

        var withdraw = _cancellation!.Withdraw;
        if (!_wasSent || withdraw is null) EndCanceled();
        withdraw?.Invoke(this);
    }

    internal void Fail(Exception exception)
    {
        if (!TryEnd()) return;

        if (_completesInBatch) CompletionBatch.Dispatch(() => _outcome.SetException(exception));
        else _outcome.SetException(exception);
    }

    // Only the first thread that decides the outcome sets it.
    private bool TryEnd()
    {
        if (Interlocked.Exchange(ref _hasEnded, true)) return false;

        _cancellation?.Registration.Unregister();
        return true;
    }

    private sealed record Cancellation(Action<ClientCall>? Withdraw, CancellationToken Token)
    {
        public CancellationTokenRegistration Registration { get; set; }
    }
}

/// <summary>The kinds of calls.</summary>
public enum ClientCallKind
{
    /// <summary>A command, applied once on every server.</summary>
    Command,

    /// <summary>A query, with the call's <see cref="ClientCall.Consistency"/>.</summary>
    Query,
}
