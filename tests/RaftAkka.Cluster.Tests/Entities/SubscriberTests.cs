using Akka.Actor;
using Akka.TestKit.TestActors;
using RaftAkka.Cluster.Entities;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An entity can keep, compare, watch and store its sender.</summary>
[Collection(nameof(TwoNodes))]
public sealed class SubscriberTests(TwoNodes nodes)
{
    [Fact]
    public async Task A_class_that_compares_actors_by_reference_gets_Akkas_own()
    {
        var owner = new Recorder(nodes.Home.System);

        nodes.Start<Owned>(owner).Tell("who", owner);

        Assert.Equal("owner", await owner.FirstAsync());
    }

    [Fact]
    public async Task An_actor_is_the_same_object_in_each_of_its_messages()
    {
        var caller = new Recorder(nodes.Home.System);
        var entity = nodes.Start<Feed>();

        entity.Tell('?', caller);
        entity.Tell('?', caller);

        await caller.WaitForAsync(2);
        Assert.Same(caller.Messages.First(), caller.Messages.Last());
    }

    [Fact]
    public async Task A_sender_can_be_stored_and_watched()
    {
        var subscriber = nodes.Home.System.ActorOf(BlackHoleActor.Props);
        var entity = nodes.Start<Feed>();

        entity.Tell("subscribe", subscriber);
        Assert.Equal(1, await entity.AskAsync(1));
        Assert.Equal(new Joined(subscriber), (await nodes.Home.EventsAsync(entity.Id))[0].Event);

        nodes.Home.System.Stop(subscriber);
        await nodes.Home.WaitForEventsAsync(entity.Id, 3);
        Assert.Equal(0, await entity.AskAsync(1));
    }

    [Theory, InlineData("subscribe"), InlineData(true)]
    public async Task An_unconfirmed_answer_comes_before_a_message_through_another_reference(object command)
    {
        var subscriber = new Recorder(nodes.Home.System);

        nodes.Start<Feed>().Tell(command, subscriber);

        await subscriber.WaitForAsync(2);
        Assert.Equal(["subscribed", "news"], subscriber.Messages);
    }

    [Fact]
    public async Task A_caught_exception_of_Apply_keeps_the_subscribers_of_a_read_only_state()
    {
        var entity = nodes.Start<Feed>();
        entity.Tell("subscribe", nodes.Home.System.ActorOf(BlackHoleActor.Props));

        Assert.Equal("refused", await entity.AskAsync(-1));

        Assert.Equal(1, await entity.AskAsync(1));
    }

    private sealed record Joined(IActorRef Subscriber);

    private sealed record Owner(IActorRef Actor)
    {
        public bool Is(IActorRef other) => Actor == other;
    }

    private sealed record Posts(IReadOnlyList<int> All);

    private sealed class Owned : PersistentEntity<int>
    {
        public Owned(string id, IActorRef owner) : base(id, 0) =>
            Command<string>(_ => Answer(new Owner(owner).Is(Sender) ? "owner" : "stranger"));

        protected override int Apply(int state, object stored) => state;
    }

    private sealed class Feed : PersistentEntity<Posts>
    {
        private readonly HashSet<IActorRef> _subscribers = [];

        public Feed(string id) : base(id, new Posts([]))
        {
            Command<int>(Post);
            Command<char>(_ => Answer(Sender));
            Command<Terminated>(gone => Store($"{_subscribers.Remove(gone.ActorRef)}"));
            Command<string>(_ => StoreAll([new Joined(Sender)], [], Subscribe));
            Command<bool>(_ => Subscribe());
        }

        protected override bool ConfirmsAnswers => false;

        protected override Posts Apply(Posts state, object stored) => stored switch
        {
            < 0 => throw new FormatException(),
            int post => new([.. state.All, post]),
            _ => state,
        };

        private void Subscribe()
        {
            _subscribers.Add(Context.Watch(Sender));
            Answer("subscribed");
            Context.Sender.Tell("news");
        }

        private void Post(int post)
        {
            try
            {
                Store(post, _ => _subscribers.Count);
            }
            catch (FormatException)
            {
                Answer("refused");
            }
        }
    }
}
