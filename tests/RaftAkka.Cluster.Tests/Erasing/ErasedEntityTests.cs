using System.Text;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Pattern;
using Akka.Persistence;
using Akka.TestKit;
using RaftAkka.Cluster.Tests.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Testing;
using static RaftAkka.Cluster.Tests.Erasing.WordBook;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>What a running sharded entity answers after its id is erased.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ErasedEntityTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    private readonly TestProbe _user = node.CreateTestProbe();
    private readonly string _id = $"{Guid.NewGuid():N}";
    private IActorRef _region = ActorRefs.Nobody;

    private JournalConnection Journal => JournalConnection.Of(node.Sys, RaftPersistence.JournalPluginId);

    [Theory]
    [InlineData("entity")]
    [InlineData("remembered")]
    [InlineData("supervised")]
    public async Task It_is_empty_when_the_erase_returns_and_stores_new_events(string kind)
    {
        StartRegion(kind, kind == "supervised" ? Supervised : id => WordBook.Props(id));
        Assert.Equal("old", await AskAsync(new Write("old")));

        Assert.True(await RaftPersistence.Get(node.Sys).EraseAsync(_id));

        Assert.Equal("", await AskAsync(new Read()));
        Assert.Equal("new", await AskAsync(new Write("new")));
        Assert.Equal("new", await StoredAsync());
    }

    [Fact]
    public async Task An_erase_by_the_tool_reaches_it_each_time_and_leaves_other_entities_alone()
    {
        StartRegion("entity", id => WordBook.Props(id));
        var other = new ShardingEnvelope($"other{_id}", new Write("kept"));
        Assert.Equal("kept", await _region.Ask<string>(other, Patience.Limit));

        foreach (var word in (string[])["first", "second"])
        {
            Assert.Equal(word, await AskAsync(new Write(word)));
            await EraseAsToolAsync();
            await Within.Eventually("it is empty", () => AskAsync(new Read()), words => words == "");
        }

        Assert.Equal("keptkept", await _region.Ask<string>(other, Patience.Limit));
    }

    [Fact]
    public async Task The_next_state_gets_the_stash_and_the_mailbox_in_their_order()
    {
        StartRegion("entity", id => WordBook.Props(id));
        var entity = await FindEntityAsync();
        var (first, second) = (new Gate(), new Gate());

        // The first gate lets the commands queue up, so that Persist stashes them all.
        _user.Send(entity, first);
        _user.Send(entity, new WriteAtGate(second));
        foreach (var word in "abcd") _user.Send(entity, new Write($"{word}"));
        first.Open();
        await second.Reached;
        _user.Send(entity, new Write("e"));
        await EraseWithoutWaitingAsync();
        second.Open();

        Assert.Equal(["a", "ab", "abc", "abcd", "abcde"], _user.ReceiveN(5, Patience.Limit));
    }

    [Fact]
    public async Task An_entity_that_erases_itself_ends_its_handler_and_then_is_empty()
    {
        StartRegion("entity", id => WordBook.Props(id));
        var unexpected = node.CreateTestProbe();
        node.Sys.EventStream.Subscribe(unexpected, typeof(Unexpected));

        object[] commands =
            [new Write("old"), new Postpone(), new EraseYourself(), new Read(), new Write("new")];
        foreach (var command in commands) _user.Send(_region, new ShardingEnvelope(_id, command));

        Assert.Equal(["old", $"erased {_id}", "postponed", "", "new"], _user.ReceiveN(5, Patience.Limit));
        Assert.False(unexpected.HasMessages);
    }

    // With a snapshot, the erase comes between that and the first read of events.
    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task An_entity_that_recovers_during_the_erase_stops_without_an_answer(bool hasSnapshot)
    {
        var writer = node.Sys.ActorOf(WordBook.Props(_id));
        await writer.Ask<string>(new Write("old"), Patience.Limit);
        if (hasSnapshot)
        {
            node.Sys.EventStream.Subscribe(_user, typeof(SaveSnapshotSuccess));
            writer.Tell(new Save());
            await _user.ExpectMsgAsync<SaveSnapshotSuccess>();
        }

        var recovery = new Gate();
        StartRegion($"slow{_id}", id => WordBook.Props(id, recovery));
        _user.Send(_region, new ShardingEnvelope(_id, new Read()));
        var entity = await recovery.Reached;
        _user.Watch(entity);

        await EraseWithoutWaitingAsync();
        recovery.Open();

        _user.ExpectTerminated(entity);
    }

    [Fact]
    public async Task An_entity_that_writes_during_the_erase_stops_and_stores_nothing()
    {
        StartRegion("entity", id => WordBook.Props(id));
        await AskAsync(new Write("old"));
        var (entity, gate) = (await FindEntityAsync(), new Gate());
        _user.Watch(entity);
        _user.Send(entity, new GateThenWrite(gate));
        _user.Send(entity, new Read());
        await gate.Reached;

        await EraseWithoutWaitingAsync();
        gate.Open();

        _user.ExpectTerminated(entity);
        Assert.Equal("", await StoredAsync());
    }

    [Fact]
    public async Task An_actor_outside_sharding_is_empty_when_the_erase_returns()
    {
        var plain = node.Sys.ActorOf(WordBook.Props(_id));
        await plain.Ask<string>(new Write("old"), Patience.Limit);

        await RaftPersistence.Get(node.Sys).EraseAsync(_id);

        Assert.Equal("new", await plain.Ask<string>(new Write("new"), Patience.Limit));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_entity_with_only_a_snapshot_loses_its_state(bool isByTool)
    {
        StartRegion("entity", id => WordBook.Props(id));
        node.Sys.EventStream.Subscribe(_user, typeof(SaveSnapshotSuccess));
        _region.Tell(new ShardingEnvelope(_id, new Remember("old")));
        await _user.ExpectMsgAsync<SaveSnapshotSuccess>();

        await (isByTool ? EraseAsToolAsync() : RaftPersistence.Get(node.Sys).EraseAsync(_id));

        if (isByTool) await Within.Eventually("it is empty", () => AskAsync(new Read()), all => all == "");
        Assert.Equal("", await AskAsync(new Read()));
    }

    private static Props Supervised(string id) => BackoffSupervisor.Props(Backoff.OnStop(
        WordBook.Props(id), "child", TimeSpan.FromHours(1), TimeSpan.FromHours(1), 0, maxNrOfRetries: -1));

    private void StartRegion(string type, Func<string, Props> props)
    {
        var sharding = ClusterSharding.Get(node.Sys);
        var settings = ClusterShardingSettings.Create(node.Sys).WithRememberEntities(type == "remembered")
            .WithStateStoreMode(type == "remembered" ? StateStoreMode.Persistence : StateStoreMode.DData);
        _region = sharding.Start(type, props, settings, Extractor);
    }

    private Task<string> AskAsync(object command) =>
        _region.Ask<string>(new ShardingEnvelope(_id, command), Patience.Limit);

    private Task<string> StoredAsync() =>
        node.Sys.ActorOf(WordBook.Props(_id)).Ask<string>(new Read(), Patience.Limit);

    private async Task<IActorRef> FindEntityAsync()
    {
        _user.Send(_region, new ShardingEnvelope(_id, new Read()));
        await _user.ExpectMsgAsync<string>();
        return _user.LastSender;
    }

    private async Task EraseAsToolAsync() =>
        await Journal.Client.EraseAsync(Encoding.UTF8.GetBytes(_id), default);

    // The entity's thread is blocked, so the test continues as soon as the restart is on its way.
    private async Task EraseWithoutWaitingAsync()
    {
        await EraseAsToolAsync();
        await Journal.Erases.RestartAsync(_id, TimeSpan.Zero, default);
    }
}
