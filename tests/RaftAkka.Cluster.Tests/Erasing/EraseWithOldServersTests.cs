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
public sealed class EraseWithOldServersTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    [Fact]
    public async Task A_node_whose_poll_is_refused_checks_its_entities_itself()
    {
        var journal = new JournalClient(new WithoutPolls(RaftPersistence.Get(node.Sys).GetClient()));
        await node.Sys.ActorOf(WordBook.Props("a")).Ask<string>(new WordBook.Write("old"), Patience.Limit);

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

    private sealed class WithoutPolls(IRaftClient raft) : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
            raft.ExecuteAsync(command, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken) =>
            raft.QueryAsync(query, consistency, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
            throw new QueryFailedException("the request has the unknown kind 52.0");
    }
}
