using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>
/// Runs one watch. It reads the next revision only after the subscriber has acknowledged the last one, so it
/// holds at most one answer of the servers. The backlog of a slow subscriber stays in the store's history.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds no resources.")]
internal sealed class WatchActor(KeyValueClient store, WatchKeys request) : UntypedActor
{
    private readonly CancellationTokenSource _stopping = new();
    private IAsyncEnumerator<RevisionChanges>? _revisions;
    private bool _awaitsAck;
    private Exception? _failure;

    protected override void PreStart() => Context.Watch(request.Subscriber);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WatchStarted started when _revisions is null:
                _revisions = store.WatchAsync(request.Query with { From = started.From })
                    .GetAsyncEnumerator(_stopping.Token);
                _ = ReadAsync(_revisions, Self);
                break;

            case Read read:
                _awaitsAck = true;
                request.Subscriber.Tell(read.Changes, Self);
                break;

            case WatchAck when _awaitsAck:
                _awaitsAck = false;
                _ = ReadAsync(_revisions!, Self);
                break;

            case WatchEnded or Terminated:
                _failure = (message as WatchEnded)?.Cause;
                Context.Stop(Self);
                break;

            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        _stopping.Cancel();
        request.Subscriber.Tell(new WatchEnded(_failure), Self);
    }

    private static async Task ReadAsync(IAsyncEnumerator<RevisionChanges> revisions, IActorRef self)
    {
        try
        {
            var hasNext = await revisions.MoveNextAsync().ConfigureAwait(false);
            self.Tell(hasNext ? new Read(revisions.Current) : new WatchEnded(null), ActorRefs.NoSender);
        }
        catch (Exception e)
        {
            self.Tell(new WatchEnded(e), ActorRefs.NoSender);
        }
    }

    private sealed record Read(RevisionChanges Changes)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
