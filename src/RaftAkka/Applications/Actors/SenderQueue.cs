using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;

namespace RaftAkka.Actors;

/// <summary>
/// The unanswered requests of one sender: first the started ones, then those that wait. Commands in a row
/// run together, and so do queries. The queue sends itself to its actor when its oldest request has ended.
/// </summary>
/// <param name="sender">The sender.</param>
/// <param name="actor">The client actor.</param>
/// <param name="clientOrders">Whether the client orders commands; otherwise they run one by one.</param>
internal sealed class SenderQueue(IActorRef sender, IActorRef actor, bool clientOrders)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    // Enough for full batches. Further requests are not even encoded yet.
    private const int StartedMax = 2048;

    // A linked list, because each Ask has a queue of its own.
    private ActorCall? _oldest, _firstWaiting, _newest;
    private int _started;
    private readonly Queueing _queueing = Queueing.WithinTimeout with { Lane = new() };

    public IActorRef Sender => sender;

    public CommandOrder Order { get; } = new();

    public bool IsEmpty => _oldest is null;

    private bool CanStartNext => _started < StartedMax && _firstWaiting is { } next
        && (next == _oldest || (next.IsQuery == _oldest!.IsQuery && (next.IsQuery || clientOrders)));

    public void Add(ActorCall call)
    {
        if (_oldest is null) _oldest = call;
        else _newest!.Next = call;
        _newest = call;
        _firstWaiting ??= call;
    }

    public void StartWaiting(TimeSpan now, Func<object, IRaftClient, Task<object?>> send)
    {
        for (; CanStartNext; _started++)
        {
            var call = _firstWaiting!;
            _firstWaiting = call.Next;
            call.Start(now, _queueing, send);
            if (call == _oldest) AwaitOldest();
        }
    }

    /// <summary>Replies to the oldest request if it has ended.</summary>
    public bool TryReply([NotNullWhen(true)] out Task<object?>? outcome)
    {
        outcome = _oldest?.Outcome;
        if (outcome is not { IsCompleted: true }) return false;

        var call = _oldest!;
        (_oldest, call.Next) = (call.Next, null);
        _started--;

        // Without a sender, only failures are worth a dead letter.
        if (sender is not DeadLetterActorRef || !outcome.IsCompletedSuccessfully)
            sender.Tell(call.Reply(), actor);
        return true;
    }

    /// <summary>Notifies the actor when the oldest request ends. Does nothing before it starts.</summary>
    public void AwaitOldest()
    {
        if (_oldest?.Outcome is not { } outcome) return;

        if (outcome.IsCompleted) Notify();
        else outcome.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(Notify);
    }

    /// <summary>Replies to all requests after the actor has stopped. Started ones run to their end.</summary>
    public async Task DrainAsync()
    {
        while (_oldest is { } call)
        {
            call.Refuse("The client actor stopped before it sent the request.");
            await ((Task)call.Outcome!).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            TryReply(out _);
        }
    }

    private void Notify() => actor.Tell(this, ActorRefs.NoSender);
}
