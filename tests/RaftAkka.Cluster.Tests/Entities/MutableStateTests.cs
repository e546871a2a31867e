using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Only stored events change an entity.</summary>
[Collection(nameof(TwoNodes))]
public sealed class MutableStateTests(TwoNodes nodes)
{
    [Fact]
    public async Task Each_answer_and_each_snapshot_has_the_state_of_its_own_moment()
    {
        var entity = nodes.Start<Basket>();

        var answers = await Task.WhenAll(Enumerable.Range(1, 23).Select(_ => entity.AskAsync("a")));
        entity.Passivate();

        Assert.Equal(Enumerable.Range(1, 23), answers.Select(one => ((List<string>)one).Count));
        Assert.Equal(24, ((List<string>)await entity.AskAsync("a")).Count);
    }

    [Theory]
    [InlineData("shared", "x y z"), InlineData("snapshot", "snapshot z")]
    public async Task An_event_that_is_applied_early_is_not_counted_twice(string command, string expected)
    {
        var entity = nodes.Start<Basket>();
        await entity.AskAsync(command);

        entity.Passivate();

        Assert.Equal(expected.Split(' '), await entity.AskAsync("z"));
    }

    [Theory]
    [InlineData("unappliable"), InlineData("rejected")]
    public async Task An_unstored_event_leaves_the_state_even_if_the_supervisor_resumes(string command)
    {
        var parent = nodes.Home.System.ActorOf(Props.Create(() => new Resuming($"resumed-{command}")));

        foreach (var one in new[] { "a", command, "b", "c" }) parent.Tell(one, ActorRefs.NoSender);

        Assert.Equal(["a", "b", "c", "d"], await parent.AskEntityAsync<List<string>>("d", Patience.Limit));
    }

    [Fact]
    public async Task A_write_that_is_rejected_at_each_start_does_not_restart_the_entity_without_end() =>
        Assert.Equal("a".Split(), await nodes.Start<EagerBasket>().AskAsync("a"));

    [Fact]
    public async Task Entities_that_share_a_changing_initial_state_fail_and_name_the_cure()
    {
        await nodes.Start<Sharing>().AskAsync("a");

        var failure = await nodes.Start<Sharing>().FailAsync("b");

        Assert.Contains("Cart.Items has changed", failure.Message);
    }

    private sealed record Cart(List<string> Items)
    {
        public static readonly Cart Empty = new([]);
    }

    private sealed class Sharing : PersistentEntity<Cart>
    {
        public Sharing(string id) : base(id, Cart.Empty) => Command<string>(text => Store(text));

        protected override Cart Apply(Cart state, object stored)
        {
            state.Items.Add((string)stored);
            return state with { };
        }
    }

    private sealed class EagerBasket : Basket
    {
        public EagerBasket(string id) : base(id) => Recover<RecoveryCompleted>(_ => OnText("rejected"));
    }

    private sealed record Filled(List<string> Items);

    private class Basket : PersistentEntity<List<string>>
    {
        public Basket(string id) : base(id, []) => Command<string>(OnText);

        protected override int SnapshotInterval => 5;

        protected override List<string> Apply(List<string> state, object stored)
        {
            if (stored is Filled filled) return filled.Items;

            state.Add((string)stored);
            return stored is "unappliable" ? throw new FormatException() : state;
        }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
        {
        }

        protected void OnText(string text)
        {
            if (text == "shared") StoreAll([new Filled(["x"]), "y"], [], () => Answer(State));
            else if (text == "rejected") Store(text, Send(Recipient.Entity("unknown", "1"), text));
            else Store(text);
            if (text == "snapshot") SaveSnapshot(State);
        }
    }

    private sealed class Resuming(string id) : UntypedActor
    {
        private readonly IActorRef _child = Context.ActorOf(Props.Create(() => new Basket(id)));

        protected override void OnReceive(object message) => _child.Forward(message);

        protected override SupervisorStrategy SupervisorStrategy() =>
            new OneForOneStrategy(_ => Directive.Resume);
    }
}
