using System.Globalization;
using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;

namespace RaftAkka.Client;

/// <summary>
/// The frame of an actor that carries out one <see cref="AdminCall{TResult}"/>: it keeps the deadline and the
/// next retry, and stops when the call has ended.
/// </summary>
internal abstract class RequestActor(Task outcome, TimeSpan timeout, IServers servers) : UntypedActor
{
    private TimeSpan _deadline;
    private ICancelable? _deadlineTimer, _retryTimer;
    private Retry? _retry;

    protected RaftHost Host { get; } = RaftHost.Of(Context.System);

    protected IServers Servers => servers;

    protected static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected TimeSpan TimeLeft => _deadline - Now;

    /// <summary>The timeout for a message, such as "2.5 s".</summary>
    protected string Seconds =>
        string.Create(CultureInfo.InvariantCulture, $"{timeout.TotalSeconds:0.###} s");

    protected abstract void Begin();

    /// <summary>Handles a message while the call is open.</summary>
    protected abstract void OnAnswer(object message);

    /// <summary>Must end the call.</summary>
    protected abstract void OnDeadline();

    /// <summary>Must end the call if it is still open, as it is when the client stops.</summary>
    protected abstract void OnStopped();

    /// <summary>Lets the timeout begin again, because the call makes progress.</summary>
    protected void ExtendDeadline() =>
        _deadline = Now + (timeout < OpenCalls.TimeoutMax ? timeout : OpenCalls.TimeoutMax);

    /// <summary>Runs an action after a delay, in place of the one that was scheduled before.</summary>
    protected void RetryAfter(TimeSpan delay, Action action)
    {
        _retryTimer?.Cancel();
        _retryTimer = Context.System.Scheduler.TellAfter(delay, Self, _retry = new Retry(action));
    }

    /// <summary>Sends a request to the server at an address, which may be an alias.</summary>
    protected void Send(string address, object request) =>
        servers.At(Host.Aliases.Resolve(address)).Tell(request, Self);

    protected sealed override void PreStart()
    {
        ExtendDeadline();
        AwaitDeadline();
        Begin();
        if (outcome.IsCompleted) Context.Stop(Self);
    }

    protected sealed override void PostStop()
    {
        _deadlineTimer?.Cancel();
        _retryTimer?.Cancel();
        OnStopped();
    }

    protected sealed override void OnReceive(object message)
    {
        switch (message)
        {
            case var _ when outcome.IsCompleted: break;   // The caller has canceled the call.
            case Retry retry when ReferenceEquals(retry, _retry): retry.Action(); break;
            case Retry: break;   // It was replaced when it was already in the mailbox.
            case ReceiveTimeout when Now < _deadline: AwaitDeadline(); break;
            case ReceiveTimeout: OnDeadline(); break;
            default: OnAnswer(message); break;
        }

        if (outcome.IsCompleted) Context.Stop(Self);
    }

    private void AwaitDeadline() =>
        _deadlineTimer = Context.System.Scheduler.TellAfter(TimeLeft, Self, ReceiveTimeout.Instance);

    private sealed record Retry(Action Action) : INoSerializationVerificationNeeded;
}
