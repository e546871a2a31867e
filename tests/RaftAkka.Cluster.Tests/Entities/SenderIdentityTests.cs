using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>The setting for the <c>Sender</c> of 0.6.0, and the other advice for such entities.</summary>
public sealed class SenderIdentityTests
{
    private const string Setting = "akka.raft-entities.preserve-sender-identity";

    [Theory, InlineData("", false), InlineData($"{Setting} = on", true)]
    public async Task Only_with_the_setting_another_actor_gets_Akkas_own_reference(string hocon, bool isOwn)
    {
        await using var node = new EntityNode(hocon);
        var (caller, registry) = (new Recorder(node.System), new Recorder(node.System));

        Start(node, registry).Tell("subscribe", caller);

        var passed = Assert.IsType<Subscribed>(await registry.FirstAsync()).Actor;
        Assert.Equal((true, isOwn), (passed.Equals(caller), ReferenceEquals(passed, caller)));
    }

    [Fact]
    public async Task With_the_setting_a_request_with_an_id_has_one_sender_object()
    {
        await using var node = new EntityNode($"{Setting} = on");

        Assert.True(await Start(node, ActorRefs.Nobody).AskEntityAsync<bool>(
            '?', EntityCommandId.New(), Patience.Limit));
    }

    [Fact]
    public async Task With_the_setting_a_sender_that_is_read_after_an_answer_still_keeps_the_order()
    {
        await using var node = new EntityNode($"{Setting} = on");
        var caller = new Recorder(node.System);

        Start(node, ActorRefs.Nobody).Tell(1, caller);

        await caller.WaitForAsync(2);
        Assert.Equal(["header", "row"], caller.Messages);
    }

    [Fact]
    public async Task An_entity_that_stops_in_the_callback_of_its_write_still_answers()
    {
        await using var node = new EntityNode();

        var answer = await Start(node, ActorRefs.Nobody).AskEntityAsync<string>(true, Patience.Limit);

        Assert.Equal("stored", answer);
    }

    [Theory]
    [InlineData($"{Setting} = perhaps", "'perhaps'")]
    [InlineData("akka.raft-entities.preserve-sender-identiy = on", $"Did you mean {Setting}?")]
    public async Task A_mistake_in_the_setting_is_refused(string hocon, string reason)
    {
        await using var node = new EntityNode(hocon);

        var refusal = Assert.Throws<RaftConfigurationException>(() => EntityValues.Of(node.System));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static IActorRef Start(EntityNode node, IActorRef registry) =>
        node.System.ActorOf(Props.Create(() => new Ticker(registry)));

    private sealed record Subscribed(IActorRef Actor);

    private sealed class Ticker : PersistentEntity<int>
    {
        public Ticker(IActorRef registry) : base("ticker", 0)
        {
            Command<string>(_ => registry.Tell(new Subscribed(Sender)));

            // An entity that visibly compares references would get Akka's own without the setting.
            Command<char>(_ => Answer(AreOne([Sender, Sender])));
            Command<bool>(_ => StoreAll(["last"], [], () =>
            {
                Answer("stored");
                Context.Stop(Self);
            }));
            Command<int>(_ =>
            {
                Answer("header");
                Sender.Tell("row");
            });
        }

        protected override int Apply(int state, object stored) => state;

        private static bool AreOne(object[] all) =>
            all.Distinct(ReferenceEqualityComparer.Instance).Count() == 1;
    }
}
