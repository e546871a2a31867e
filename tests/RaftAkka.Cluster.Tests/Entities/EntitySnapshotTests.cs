using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A snapshot is only a cache.</summary>
[Collection(nameof(TwoNodes))]
public sealed class EntitySnapshotTests(TwoNodes nodes)
{
    private const int None = -1;

    [Fact]
    public async Task Another_version_replays_all_events_once_and_so_does_its_rollback()
    {
        var entity = await StartWithAsync(1, 2, 3, 4);

        entity.Deploy<Adder>(10, None);
        Assert.Equal("100 after 4 events", await entity.AskAsync("read"));
        entity.Passivate();
        Assert.Equal("100 after 0 events", await entity.AskAsync("read"));

        entity.Deploy<Adder>(1, None);
        Assert.Equal("10 after 4 events", await entity.AskAsync("read"));
        Assert.Empty(nodes.Home.LinesWith($"\"{entity.Id}\""));
    }

    [Fact]
    public async Task A_plain_actor_reads_a_labeled_snapshot_and_the_entity_distrusts_its_unlabeled_one()
    {
        var entity = await StartWithAsync(1, 2, 3);

        entity.Deploy<PlainActor>();
        Assert.Equal("6 Utc", await entity.AskAsync(999));

        entity.Deploy<Adder>(1, None);
        Assert.Equal("6 after 3 events", await entity.AskAsync("read"));
    }

    [Fact]
    public void Release_050_reads_the_kind_of_the_timestamp_beside_any_label()
    {
        var number = new SnapshotLabel(int.MaxValue).PackWith(DateTimeKind.Utc);

        Assert.True(number > 0);
        Assert.Equal(DateTimeKind.Utc, (DateTimeKind)number);
    }

    [Theory]
    [InlineData(1L), InlineData(3L)]
    public async Task With_deleted_events_an_outdated_snapshot_is_used_with_a_warning(long deletedTo)
    {
        var entity = await StartWithAsync(1, 2, 3);
        await entity.AskAsync(deletedTo);

        entity.Deploy<Adder>(10, None);

        Assert.Equal(46, await entity.AskAsync(4));
        Assert.Contains("no longer has all events", Assert.Single(nodes.Home.LinesWith($"\"{entity.Id}\"")));
    }

    [Fact]
    public async Task A_rejected_first_write_is_not_taken_for_a_deleted_event()
    {
        var entity = nodes.Start<Adder>(1, None);
        await entity.FailAsync("rejected");
        await entity.AskAsync(1);
        await entity.AskAsync(2);

        entity.Deploy<Adder>(10, None);

        Assert.Equal("30 after 2 events", await entity.AskAsync("read"));
    }

    [Fact]
    public async Task If_an_old_event_cannot_be_applied_the_snapshot_serves_until_a_release_mends_that()
    {
        var entity = await StartWithAsync(1, 2, 3, 4);

        entity.Deploy<Adder>(10, 2);
        Assert.Equal(96, await entity.AskAsync(5));
        await entity.AskAsync(6);   // This saves a snapshot of the doubtful state.
        Assert.Contains("for event 2", Assert.Single(nodes.Home.LinesWith($"\"{entity.Id}\"")));

        entity.Deploy<Adder>(10, None);
        Assert.Equal("210 after 6 events", await entity.AskAsync("read"));
    }

    [Fact]
    public async Task If_an_old_event_is_unreadable_the_snapshot_serves()
    {
        var entity = nodes.Start<Adder>(1, None);
        await entity.AskAsync("brittle");
        await entity.AskAsync(2);
        await entity.AskAsync(3);
        Brittle.Break(entity.Id);

        entity.Deploy<Adder>(10, None);

        Assert.Equal(45, await entity.AskAsync(4));
    }

    [Fact]
    public async Task An_unreadable_snapshot_of_the_same_shape_is_replaced()
    {
        var entity = nodes.Start<BrittleCounter>();
        await entity.AskAsync(1);
        Brittle.Break(entity.Id);

        entity.Passivate();

        Assert.Equal(2, await entity.AskAsync(1));
    }

    [Fact]
    public async Task If_neither_the_events_nor_the_snapshot_serve_the_entity_names_both_and_loses_nothing()
    {
        var entity = await StartWithAsync(1, 2, 3);
        await entity.AskAsync(3L);

        entity.Deploy<BrittleCounter>();
        var failure = await entity.FailAsync(1);

        Assert.Equal(EntityFailure.Faulted, failure.Failure);
        Assert.Contains("no longer has all events", failure.Message);
        Assert.Contains("The snapshot is unreadable", failure.Message);
        entity.Deploy<Adder>(1, None);
        Assert.Equal(7, await entity.AskAsync(1));
    }

    [Fact]
    public async Task A_snapshot_of_which_Akkas_JSON_loses_a_member_is_not_trusted()
    {
        var entity = nodes.Start<Bank>();
        await entity.AskAsync(5);

        entity.Passivate();

        Assert.Equal(6, await entity.AskAsync(1));
        Assert.Single(nodes.Home.LinesWith("changes Account._deposits"));
    }

    [Fact]
    public async Task Only_an_exact_snapshot_lets_the_application_delete_its_events()
    {
        var outcomes = new Recorder(nodes.Home.System);
        var entity = nodes.Start<Judge>(outcomes);

        await Task.WhenAll(entity.AskAsync("error"), entity.AskAsync("success"));

        await outcomes.WaitForAsync(2);
        Assert.Equal(2, outcomes.Messages.Count);
        Assert.Equal(1, Assert.Single(outcomes.Messages.OfType<SaveSnapshotFailure>()).Metadata.SequenceNr);
    }

    [Fact]
    public async Task Another_snapshot_store_keeps_its_snapshots_in_use_and_gets_one_warning()
    {
        var entity = nodes.Start<AdderInMemory>();
        for (var count = 0; count < 7; count++) await entity.AskAsync(1);

        entity.Passivate();

        Assert.Equal("7 after 1 events", await entity.AskAsync("read"));
        Assert.Single(nodes.Home.LinesWith("cannot record the shape"));
    }

    private async Task<TestedEntity> StartWithAsync(params int[] amounts)
    {
        var entity = nodes.Start<Adder>(1, None);
        foreach (var amount in amounts) await entity.AskAsync(amount);
        return entity;
    }

    /// <summary>Its version is the factor of its sum. A <c>long</c> deletes its events up to there.</summary>
    private class Adder : PersistentEntity<int>
    {
        private readonly int _factor;
        private readonly int _unappliable;

        public Adder(string id, int factor, int unappliable) : base(id, 0)
        {
            _factor = factor;
            _unappliable = unappliable;
            var replayed = 0;
            IActorRef? deleter = null;
            Recover<int>(_ => replayed++);
            Command<int>(amount => Store(amount));
            Command<string>(text => text == "rejected", _ => Store(new string('x', 3_000_000)));
            Command<string>(text => text == "brittle", _ => Store(new Brittle(id, 0)));
            Command<string>(_ => Answer($"{State} after {replayed} events"));
            Command<DeleteMessagesSuccess>(_ => deleter.Tell("deleted"));
            Command<long>(to =>
            {
                deleter = Sender;
                DeleteMessages(to);
            });
        }

        protected override int SnapshotInterval => 3;

        protected override int StateVersion => _factor;

        protected override int Apply(int state, object stored) => stored.Equals(_unappliable)
            ? throw new NotSupportedException("Obsolete.")
            : state + (_factor * (stored as int? ?? 0));
    }

    private sealed class AdderInMemory : Adder
    {
        public AdderInMemory(string id) : base(id, 1, None) =>
            SnapshotPluginId = "akka.persistence.snapshot-store.inmem";
    }

    private sealed class PlainActor : ReceivePersistentActor
    {
        public PlainActor(string id)
        {
            PersistenceId = id;
            var offered = "";
            Recover<SnapshotOffer>(offer => offered = $"{offer.Snapshot} {offer.Metadata.Timestamp.Kind}");
            Command<int>(state =>
            {
                SaveSnapshot(state);
                Sender.Tell(offered);
            });
        }

        public override string PersistenceId { get; }
    }

    /// <summary>A value that the serializer can no longer read after <see cref="Break"/>.</summary>
    private sealed record Brittle(string Owner, int Count)
    {
        private static volatile string? _broken;

        public static void Break(string owner) => _broken = owner;

        [System.Runtime.Serialization.OnDeserialized]
        internal void Check(System.Runtime.Serialization.StreamingContext _) =>
            ArgumentOutOfRangeException.ThrowIfEqual(Owner, _broken);
    }

    private sealed class BrittleCounter : PersistentEntity<Brittle>
    {
        public BrittleCounter(string id) : base(id, new Brittle(id, 0)) =>
            Command<int>(amount => Store(amount, state => state.Count));

        protected override int SnapshotInterval => 1;

        protected override Brittle Apply(Brittle state, object stored) =>
            state with { Count = state.Count + 1 };
    }

    private sealed record Verdict(Outcome Last);

    private sealed class Judge : PersistentEntity<Verdict>
    {
        public Judge(string id, IActorRef outcomes) : base(id, new Verdict(default(Outcome)))
        {
            Command<string>(text => Store(text, _ => text));
            Command<ISnapshotResponse>(one => one is not DeleteSnapshotsSuccess, outcomes.Forward);
        }

        protected override int SnapshotInterval => 1;

        protected override Verdict Apply(Verdict state, object stored) =>
            new(stored is "error" ? Outcome.Fail("no") : default);
    }

    private sealed class Account
    {
        [NonSerialized]
        private int _calls;

        private readonly List<int> _deposits = [];

        public IActorRef? Owner { get; init; }

        public int Sum() => _deposits.Sum();

        public void Deposit(int amount) => _deposits.Insert(Math.Min(_calls++, _deposits.Count), amount);
    }

    private sealed class Bank : PersistentEntity<Account>
    {
        public Bank(string id) : base(id, new Account { Owner = Context.Parent }) =>
            Command<int>(amount => Store(amount, account => account.Sum()));

        protected override int SnapshotInterval => 1;

        protected override Account Apply(Account state, object stored)
        {
            state.Deposit((int)stored);
            return state;
        }
    }
}
