using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;
using Upgrading;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>
/// A plain actor stands for release 0.5.0. In its history, a number is an event, and "=5" saves a snapshot.
/// </summary>
[Collection(nameof(TwoNodes))]
public sealed class UnlabeledSnapshotTests(TwoNodes nodes)
{
    [Theory]
    [InlineData("retired 1 =51", 1, "51 at 2"), InlineData("retired 1 =51 50", 51, "51 at 2")]
    [InlineData("=50", 0, "50 at 0"), InlineData("=50 1", 1, "50 at 0")]
    [InlineData("1 rejected =51 2", 3, "51 at 2")]
    public async Task The_events_win_but_a_rollback_finds_the_snapshot(string history, int sum, string kept)
    {
        var entity = await UpgradeAsync(history);

        Assert.Equal(sum + 1, await entity.AskAsync(1));
        Assert.Contains("raise StateVersion above 1", Assert.Single(WarningsOf(entity)));
        entity.Passivate();
        Assert.Equal(sum + 2, await entity.AskAsync(1));

        Assert.Equal(kept, await RollBackAsync(entity));
    }

    [Theory]
    [InlineData("1 2 =3", "3 at 2"), InlineData("1 =1 2", "3 at 2"), InlineData("=0 3", "3 at 1")]
    [InlineData("1 rejected =1 2", "3 at 3")]
    public async Task A_snapshot_that_the_events_confirm_is_replaced_silently(string history, string saved)
    {
        var entity = await UpgradeAsync(history);

        Assert.Equal(3, await entity.AskAsync("read"));

        Assert.Empty(WarningsOf(entity));
        Assert.Equal(saved, await RollBackAsync(entity));
    }

    [Theory]
    [InlineData("1 rejected =51"), InlineData("unappliable 1 =51")]
    public async Task A_snapshot_that_no_replay_reaches_passes_its_state_to_the_next(string history)
    {
        var entity = await UpgradeAsync(history);

        Assert.Equal(52, await entity.AskAsync(1));

        Assert.Equal("52 at 3", await RollBackAsync(entity));
    }

    [Fact]
    public async Task A_raised_version_replaces_the_snapshot()
    {
        var entity = await UpgradeAsync("retired 1 =51", version: 2);

        Assert.Equal(1, await entity.AskAsync("read"));

        Assert.Empty(WarningsOf(entity));
        Assert.Equal("1 at 2", await RollBackAsync(entity));
    }

    [Theory]
    [InlineData("save"), InlineData("save with Akka's method")]
    public async Task The_applications_own_save_fails_so_it_deletes_no_events(string command)
    {
        var entity = await UpgradeAsync("retired 1 =51");
        var outcomes = new Recorder(nodes.Home.System);
        entity.Deploy<Saver>(outcomes);

        entity.Tell(command);

        await outcomes.WaitForAsync(2);   // The first is that of the recovery's save.
        Assert.All(outcomes.Messages, outcome => Assert.IsType<SaveSnapshotFailure>(outcome));
        Assert.Equal("51 at 2", await RollBackAsync(entity));
    }

    [Theory]
    [InlineData("trim events", typeof(DeleteMessagesFailure))]
    [InlineData("trim snapshots", typeof(DeleteSnapshotsFailure))]
    public async Task So_do_its_deletes_which_rely_on_a_newer_snapshot(string command, Type failure)
    {
        var entity = await UpgradeAsync("retired 1 =51 2");
        var outcomes = new Recorder(nodes.Home.System);
        entity.Deploy<Saver>(outcomes);

        entity.Tell(command);

        await outcomes.WaitForAsync(2);
        Assert.Contains(outcomes.Messages, failure.IsInstanceOfType);
        Assert.Equal(3, (await nodes.Home.EventsAsync(entity.Id)).Count);
        Assert.Equal("51 at 2", await RollBackAsync(entity));
    }

    [Fact]
    public async Task After_an_erase_the_entity_saves_snapshots_again()
    {
        var entity = await UpgradeAsync("retired 1 =51");
        await entity.AskAsync("read");

        await RaftPersistence.Get(nodes.Home.System).EraseAsync(entity.Id);

        Assert.Equal(7, await entity.AskAsync(7));
        Assert.Equal("7 at 1", await RollBackAsync(entity));
    }

    [Theory]
    [InlineData("retired 1 =51"), InlineData("=50 1")]
    public async Task The_manuals_keeper_carries_the_snapshots_state_into_the_next_version(string history)
    {
        var entity = await UpgradeAsync(history);
        Assert.Equal(3, await entity.AskAsync(2));

        var keeper = nodes.Home.System.ActorOf(Props.Create<SnapshotKeeper<int>>(entity.Id, 0, Sum.Next));
        await keeper.Ask<StateKept<int>>(new KeepState(), Patience.Limit);

        Assert.Equal(EntityFailure.Unavailable, (await entity.FailAsync("read")).Failure);
        Assert.Equal(53, await entity.AskAsync("read"));
        entity.Deploy<Sum>(2);
        Assert.Equal(54, await entity.AskAsync(1));
    }

    [Fact]
    public async Task The_keeper_reports_a_state_that_is_too_large_for_an_event()
    {
        Func<string, object, string> apply = (state, _) => state;
        var keeper = nodes.Home.System.ActorOf(
            Props.Create<SnapshotKeeper<string>>("too-large", new string('x', 3_000_000), apply));

        await Assert.ThrowsAsync<ArgumentException>(
            () => keeper.Ask<StateKept<string>>(new KeepState(), Patience.Limit));
    }

    [Fact]
    public async Task The_comparison_follows_all_events_that_an_adapter_gives_for_the_snapshots_number()
    {
        await using var node = new EntityNode($$"""
            akka.persistence.journal.raft {
              event-adapters.ones = "{{typeof(OnesAdapter).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.Int32" = ones }
            }
            """);

        Assert.Equal(0, await CountWarningsAsync("several", "3 =3 1"));
        Assert.Equal(0, await CountWarningsAsync("dropped", "3 0 =3 1"));
        Assert.Equal(1, await CountWarningsAsync("missed", "3 0 =53"));

        async Task<int> CountWarningsAsync(string id, string history)
        {
            var earlier = node.System.ActorOf(Props.Create<EarlierRelease>(id));
            foreach (var step in history.Split()) await earlier.Ask(step, Patience.Limit);
            await node.System.ActorOf(Props.Create<Sum>(id, 1)).AskEntityAsync<int>("read", Patience.Limit);
            return node.LinesWith($"\"{id}\"").Count;
        }
    }

    private static Task<object> RollBackAsync(TestedEntity entity)
    {
        entity.Deploy<EarlierRelease>();
        return entity.AskAsync("offered");
    }

    private List<string> WarningsOf(TestedEntity entity) =>
        nodes.Home.LinesWith($"The entity \"{entity.Id}\"");

    private async Task<TestedEntity> UpgradeAsync(string history, int version = 1)
    {
        var entity = nodes.Start<EarlierRelease>();
        foreach (var step in history.Split()) await entity.AskAsync(step);
        entity.Deploy<Sum>(version);
        return entity;
    }

    private sealed class EarlierRelease : ReceivePersistentActor
    {
        private IActorRef? _caller;

        public EarlierRelease(string id)
        {
            PersistenceId = id;
            var offered = "";
            Recover<SnapshotOffer>(offer => offered = $"{offer.Snapshot} at {offer.Metadata.SequenceNr}");
            Command<SaveSnapshotSuccess>(Reply);
            Command<string>(step =>
            {
                _caller = Sender;
                if (step == "offered") Sender.Tell(offered);
                else if (step == "rejected") Persist(new string('x', 3_000_000), Reply);
                else if (!int.TryParse(step.TrimStart('='), out var number)) Persist(step, Reply);
                else if (step[0] == '=') SaveSnapshot(number);
                else Persist<object>(number, Reply);
            });
        }

        public override string PersistenceId { get; }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            Reply(cause);

        private void Reply(object outcome) => _caller.Tell("done");
    }

    private class Sum : PersistentEntity<int>
    {
        public static readonly Func<int, object, int> Next = (state, stored) => stored switch
        {
            int amount => state + amount,
            StateKept<int> kept => kept.State,
            "unappliable" => throw new NotSupportedException(),
            _ => state,
        };

        public Sum(string id, int version) : base(id, 0)
        {
            StateVersion = version;
            Command<int>(amount => Store(amount));
            Command<string>(text => text == "read", _ => Answer(State));
        }

        protected override int SnapshotInterval => 1;

        protected override int StateVersion { get; }

        protected override int Apply(int state, object stored) => Next(state, stored);
    }

    private sealed class Saver : Sum
    {
        public Saver(string id, IActorRef outcomes) : base(id, 1)
        {
            Command<ISnapshotResponse>(outcomes.Forward);
            Command<object>(one => one is DeleteMessagesSuccess or DeleteMessagesFailure, outcomes.Forward);
            Command<string>(text => text == "trim events", _ => DeleteMessages(LastSequenceNr));
            Command<string>(text => text == "trim snapshots", _ => DeleteSnapshots(new(LastSequenceNr)));
            Command<string>(text => text == "save", _ => SaveSnapshot(State));
            Command<string>(_ => ((Eventsourced)this).SaveSnapshot(State));
        }
    }

    private sealed class OnesAdapter : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) =>
            EventSequence.Create(Enumerable.Repeat<object>(1, (int)evt));
    }
}
