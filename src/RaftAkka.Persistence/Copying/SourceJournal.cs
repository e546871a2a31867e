using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Persistence.Copying;

/// <summary>Reads another journal and its snapshot store as a recovering actor does.</summary>
internal sealed class SourceJournal(ActorSystem system, IActorRef journal, IActorRef? snapshots)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>The events within inclusive bounds, and the id's highest sequence number.</summary>
    public Task<(List<IPersistentRepresentation> Events, long Highest)> ReplayAsync(
        string id, long from, long to, long max)
    {
        var done = new TaskCompletionSource<(List<IPersistentRepresentation>, long)>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        journal.Tell(
            new ReplayMessages(from, to, max, id, system.ActorOf(Props.Create(() => new Collector(done)))));
        return done.Task;
    }

    public async Task<SelectedSnapshot?> LoadNewestAsync(string id, CancellationToken token)
    {
        if (snapshots is null) return null;

        var load = new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, long.MaxValue);
        var answer = await snapshots.Ask<object>(load, Timeout, token).ConfigureAwait(false);
        return answer is LoadSnapshotFailed failed
            ? throw new InvalidOperationException(
                $"The source cannot load the snapshot of \"{id}\": {failed.Cause.Message}", failed.Cause)
            : ((LoadSnapshotResult)answer).Snapshot;
    }

    private sealed class Collector(TaskCompletionSource<(List<IPersistentRepresentation>, long)> done)
        : UntypedActor
    {
        private readonly List<IPersistentRepresentation> _events = [];

        protected override void PreStart() => SetReceiveTimeout(Timeout);

        protected override void OnReceive(object message)
        {
            if (message is ReplayedMessage replayed)
            {
                _events.Add(replayed.Persistent);
                return;
            }

            if (message is RecoverySuccess success) done.SetResult((_events, success.HighestSequenceNr));
            if (message is ReplayMessagesFailure failure) done.SetException(failure.Cause);
            Context.Stop(Self);
        }

        protected override void PostStop() =>
            done.TrySetException(new TimeoutException("The source journal did not finish a replay."));
    }
}
