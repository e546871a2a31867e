using System.Collections.Immutable;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Calls;

/// <summary>One <see cref="WriteMessages"/> of an actor, from its arrival to its replies.</summary>
/// <param name="request">The request. Its replies carry these events, not those of the adapters.</param>
/// <param name="journal">The journal's actor.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer and no handle.")]
internal sealed class OpenWrite(WriteMessages request, IActorRef journal)
{
    private readonly long _arrived = Stopwatch.GetTimestamp();
    private readonly CancellationTokenSource _timeout = new();
    private IImmutableList<Exception?>? _rejections;
    private Exception? _failure;
    private bool _isDecided;
    private volatile bool _hasEnded;

    /// <summary>Is canceled when the write times out.</summary>
    public CancellationToken Token => _timeout.Token;

    public TimeSpan Age => Stopwatch.GetElapsedTime(_arrived);

    /// <summary>Whether the write has its outcome, or is just getting it.</summary>
    public bool IsDecided => Volatile.Read(ref _isDecided);

    /// <summary>Whether the write is ready for <see cref="Reply"/>.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>Takes the outcome of a completed task, unless the write has timed out.</summary>
    public void End(Task<IImmutableList<Exception?>?> written)
    {
        var (rejections, failure) = OutcomeOf(written);
        if (Interlocked.Exchange(ref _isDecided, true)) return;

        _rejections = rejections;
        _failure = failure;
        _hasEnded = true;
    }

    /// <summary>Fails the write as Akka's circuit breaker does, unless it has its outcome.</summary>
    public void TimeOut()
    {
        if (Interlocked.Exchange(ref _isDecided, true)) return;

        // First, so that an unsent command cannot leave after its actor has heard of the failure.
        _timeout.Cancel();
        _failure = new TimeoutException();
        _hasEnded = true;
    }

    /// <summary>Sends the outcome of the request, and then a reply for each event or deferral.</summary>
    public void Reply()
    {
        if (request.PersistentActor is not { } actor) return;

        actor.Tell(
            _failure is null
                ? WriteMessagesSuccessful.Instance
                : new WriteMessagesFailed(_failure, WriteParts.Of(request).OfType<AtomicWrite>().Count()),
            journal);
        var index = 0;
        foreach (var envelope in WriteParts.Of(request))
        {
            if (envelope is not AtomicWrite write)
            {
                var deferred =
                    new LoopMessageSuccess(WriteParts.PayloadOf(envelope), request.ActorInstanceId);
                actor.Tell(deferred, WriteParts.SenderOf(envelope));
                continue;
            }

            var rejection = _rejections?[index++];
            foreach (var stored in (IImmutableList<IPersistentRepresentation>)write.Payload)
                actor.Tell(ReplyFor(stored, rejection), stored.Sender);
        }
    }

    private static (IImmutableList<Exception?>? Rejections, Exception? Failure) OutcomeOf(
        Task<IImmutableList<Exception?>?> written)
    {
        try
        {
            return (written.GetAwaiter().GetResult(), null);
        }
        catch (Exception e)
        {
            return (null, e);
        }
    }

    private object ReplyFor(IPersistentRepresentation stored, Exception? rejection)
    {
        if (_failure is not null) return new WriteMessageFailure(stored, _failure, request.ActorInstanceId);

        return rejection is null
            ? new WriteMessageSuccess(stored, request.ActorInstanceId)
            : new WriteMessageRejected(stored, rejection, request.ActorInstanceId);
    }
}
