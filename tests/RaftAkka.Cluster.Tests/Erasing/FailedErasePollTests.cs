using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Tests.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Erasing;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class FailedErasePollTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    [Fact]
    public async Task A_node_repeats_a_failed_poll_and_then_restarts_the_erased_entity()
    {
        var journal = new JournalClient(new FailingOnce(RaftPersistence.Get(node.Sys).GetClient()));
        var writer = node.Sys.ActorOf(WordBook.Props("a"));
        await writer.Ask<string>(new WordBook.Write("old"), Patience.Limit);
        await writer.GracefulStop(Patience.Limit);

        // The entity has another id, so that only the watch of this test takes it for "a".
        var sharding = ClusterSharding.Get(node.Sys);
        var region = sharding.Start("books", id => WordBook.Props(id), sharding.Settings, WordBook.Extractor);
        region.Tell(new ShardingEnvelope("b", new WordBook.Write("word")), node.TestActor);
        node.ExpectMsg("word");
        var history = HistoryOf("a", node.LastSender);
        history.OnRead(journal, await journal.ReadAsync(Source.Id, [.. "a"u8], 0, 0, default));
        var writes = new DroppedWrites(ActorRefs.Nobody, node.Log);
        await new EraseWatch(node.Sys, () => journal).AddAsync("a", history, writes);
        node.Sys.EventStream.Subscribe(node.TestActor, typeof(WordBook.Restarted));

        await journal.EraseAsync([.. "a"u8], default);

        node.ExpectMsg(new WordBook.Restarted("b"));
    }

    private static ActorHistory HistoryOf(string id, IActorRef actor)
    {
        ActorHistory? history = null;
        var replay = new ReplayMessages(1, long.MaxValue, long.MaxValue, id, actor);
        ActorHistory.Receive(replay, actor, () => (history = ActorHistory.Current) is not null);
        return history!;
    }

    private sealed class FailingOnce(IRaftClient raft) : IRaftClient
    {
        private bool _hasFailed;

        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
            raft.ExecuteAsync(command, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken) =>
            raft.QueryAsync(query, consistency, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
            Interlocked.Exchange(ref _hasFailed, true)
                ? raft.LongPollAsync(query, consistency, cancellationToken)
                : throw new QueryFailedException("No leader.");
    }
}
