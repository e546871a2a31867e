using System.Runtime.ExceptionServices;
using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <summary>
/// Requests that take long. This actor's thread may be the log's or a socket's, so the thread pool handles a message
/// with such a request. Messages that arrive meanwhile wait, as during a restore.
/// </summary>
internal sealed partial class MachineHost
{
    // Null if the machine shares no threads, or has no long requests.
    private readonly Func<ReadOnlySpan<byte>, bool>? _isLong;
    private bool _isOnPool;

    private bool TryHandleOnPool(object message, IActorRef from)
    {
        if (_isLong is null || !HasLongRequest(message)) return false;

        _isOnPool = true;
        RunQueue.RunOnPool(() =>
        {
            Exception? failure = null;
            try
            {
                HandleHere(message, from);
            }
            catch (Exception e)
            {
                failure = e;
            }

            _self.Tell(new HandledOnPool(failure), ActorRefs.NoSender);
        });
        return true;
    }

    private void OnHandledOnPool(HandledOnPool handled)
    {
        _isOnPool = false;
        if (handled.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
        AskWokenPolls();
        ResumeIfWaiting();
    }

    private bool HasLongRequest(object message) => message switch
    {
        ApplyEntries apply => HasLongCommand(apply.Entries),
        AnswerQueries queries => HasLongQuery(queries.Reads),
        _ => false,
    };

    private bool HasLongCommand(LogSlice entries)
    {
        for (var i = 0; i < entries.Count; i++)   // Without an enumerator, because this runs for every write.
        {
            if (entries[i].Kind == EntryKind.Commands && CommandBatch.Any(entries[i].Payload.Span, _isLong!)) return true;
            if (entries[i].Kind == EntryKind.Clock && _timed?.NextTick is not null) return true;   // Much may expire at once.
        }

        return false;
    }

    private bool HasLongQuery(IReadOnlyList<QueuedRead> reads)
    {
        for (var i = 0; i < reads.Count; i++)
            if (reads[i].Polls is null && CommandBatch.Any(reads[i].Payload.Span, _isLong!)) return true;
        return false;
    }

    private sealed record HandledOnPool(Exception? Failure) : INoSerializationVerificationNeeded;
}
