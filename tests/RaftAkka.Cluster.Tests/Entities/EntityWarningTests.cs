using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Code that compiles and seems to work, but does not, gets one warning with its cure.</summary>
[Collection(nameof(TwoNodes))]
public sealed class EntityWarningTests(TwoNodes nodes)
{
    [Theory]
    [InlineData("beside Store", 1), InlineData("alone", 1), InlineData("in callback", 1)]
    [InlineData("used", 0), InlineData("used by callback", 0), InlineData("refused", 0)]
    public async Task A_result_of_Send_that_is_not_used(string way, int warnings)
    {
        await using var node = new EntityNode();
        var region = node.StartRegion("senders", id => Props.Create(() => new Sending(id)));

        region.Tell(new ShardingEnvelope("a", way));
        region.Tell(new ShardingEnvelope("a", way));
        await region.AskEntityAsync<int>(new ShardingEnvelope("a", "used"), Patience.Limit);

        Assert.Equal(warnings, node.LinesWith("Sending has made a Boolean with Send").Count);
    }

    [Fact]
    public async Task A_tuple_that_is_stored_as_one_event()
    {
        var entity = nodes.Start<Pairing>();

        Assert.Equal((1, 2), (await entity.AskAsync("a"), await entity.AskAsync("b")));

        Assert.Single(nodes.Home.LinesWith("Pairing stores a ValueTuple<String, String> as one event"));
    }

    [Fact]
    public async Task A_handler_of_recovered_events_without_one_for_snapshots()
    {
        await nodes.Start<Freezing>().AskAsync(0);
        await nodes.Start<Freezing>().AskAsync(0);
        await nodes.Start<Careful>().AskAsync(0);

        Assert.Contains("RecoveryCompleted", Assert.Single(nodes.Home.LinesWith("Freezing has a Recover")));
        Assert.Empty(nodes.Home.LinesWith("Careful has a Recover"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_ignored_member_of_a_command_that_is_set(bool isTyped)
    {
        var typed = new TypedValueOptions(GetType().Assembly) { Includes = typeof(Enrol).Equals };
        await using var node = new EntityNode(typed: isTyped ? typed : null, hasJournal: false);
        var values = EntityValues.Of(node.System);

        values.CheckCommand(new Enrol([new Student()]));
        Assert.Empty(node.LinesWith(""));

        values.CheckCommand(new Enrol([new Student { User = "ann" }]));
        values.CheckCommand(new Enrol([new Student { User = "bea" }]));
        Assert.Contains("Student.User", Assert.Single(node.LinesWith("")));
    }

    [Fact]
    public async Task A_member_that_a_contract_leaves_out_travels_unless_a_written_getter_needs_it()
    {
        var near = nodes.Home.System.ActorOf(Props.Create(() => new Echo("contracts")));
        var far = await nodes.Other.ReachAsync(nodes.Home, near);
        var invoice = new Invoice { Total = 1, Note = "secret" };

        Assert.Equal(1, (await far.AskEntityAsync<Invoice>(invoice, Patience.Limit)).Total);
        Assert.Equal(2, (await far.AskEntityAsync<Quote>(new Quote(2) { Margin = 1 }, Patience.Limit)).Total);
        await Assert.ThrowsAsync<EntityException>(
            () => far.AskEntityAsync<Quote>(new Quote(2) { Margin = -1 }, Patience.Limit));

        Assert.Single(nodes.Other.LinesWith("has a value in Invoice.Note"));
        Assert.Single(nodes.Other.LinesWith("has a value in Quote.Margin"));
    }

    [Fact]
    public async Task A_command_that_fills_a_frame_together_with_its_entitys_id()
    {
        var region = TestRegion.Start(
            nodes.Home.System, "long-ids", _ => Props.Create(() => new Echo("long-id")),
            HashCodeMessageExtractor.Create(1, _ => new string('x', 1_000)));

        await region.AskEntityAsync<byte[]>(new byte[126_900], new EntityCommandId("key"), Patience.Limit);

        Assert.Single(nodes.Home.LinesWith("126900 bytes, and travels with 1003 bytes of ids"));
    }

    [Theory]
    [InlineData("blocks"), InlineData("awaits"), InlineData("callback"), InlineData("reminder")]
    public async Task A_handler_that_holds_its_entity_for_five_seconds(string way)
    {
        await using var node = new EntityNode();
        var called = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var service = new TaskCompletionSource();
        var region = node.StartRegion("slow", id => Props.Create<Hanging>(id, called, service.Task));
        await region.AskEntityAsync<int>(new ShardingEnvelope("quick", 0), Patience.Limit);
        region.Tell(new ShardingEnvelope("stuck", way));
        await called.Task.WaitAsync(Patience.Limit);

        var early = WarningsAfter(halfSeconds: 10);
        var late = WarningsAfter(halfSeconds: 1);
        var last = WarningsAfter(halfSeconds: 30);
        service.SetResult();

        Assert.Empty(early);
        Assert.Contains("of a String has held the entity \"stuck\" for 5 s", Assert.Single(late));
        Assert.Single(last);

        List<string> WarningsAfter(int halfSeconds)
        {
            for (; halfSeconds > 0; halfSeconds--) node.Scheduler.Advance(TimeSpan.FromSeconds(0.5));
            return node.LinesWith("has held");
        }
    }

    private sealed record Enrol(List<Student> Students);

    private sealed record Student
    {
        [System.Text.Json.Serialization.JsonIgnore, Newtonsoft.Json.JsonIgnore]
        public string? User { get; init; } = "anonymous";
    }

    [DataContract]
    private sealed class Invoice
    {
        [DataMember]
        public int Total { get; set; }

        public string? Note { get; set; }
    }

    private sealed record Quote(int Total)
    {
        public bool IsLoss => Margin < 0;

        internal int Margin { get; init; }
    }

    private class Echo : PersistentEntity<int>
    {
        public Echo(string id) : base(id, 0) => Command<object>(one => one is not string, Answer);

        protected override int Apply(int state, object stored) => state + 1;
    }

    private class Freezing : Echo
    {
        public Freezing(string id) : base(id) => Recover<string>(_ => { });
    }

    private sealed class Careful : Freezing
    {
        public Careful(string id) : base(id) => Recover<SnapshotOffer>(_ => { });
    }

    private sealed class Sending : Echo
    {
        public Sending(string id) : base(id) => Command<string>(way =>
        {
            var message = way == "in callback" ? null : Credit();
            if (way == "beside Store") Store(way);
            if (way == "in callback") StoreAll([way], [], () => Credit());
            if (way == "used") Store(way, message!);
            if (way == "used by callback") StoreAll([way], [], () => Store(way, message!));
            if (way == "refused") RefuseCommand("No.");
        });

        private ReminderChange Credit() => Send(Recipient.Entity("senders", "b"), true);
    }

    private sealed class Hanging : Echo
    {
        public Hanging(string id, TaskCompletionSource called, Task service) : base(id)
        {
            Command<string>(way => way == "blocks", _ => CallAsync().Wait());
            CommandAsync<string>(way => way == "awaits", _ => CallAsync());
            Command<string>(way => way == "callback", _ => StoreAll([1], [], async () => await CallAsync()));
            Command<string>(way => Store(way, Send(Recipient.Entity("slow", id), way)));
            Reminded<string>(_ => CallAsync());

            Task CallAsync()
            {
                called.SetResult();
                return service;
            }
        }
    }

    private sealed class Pairing : PersistentEntity<int>
    {
        public Pairing(string id) : base(id, 0) =>
            Command<string>(text => Store((text, text), count => count));

        protected override int Apply(int state, object stored) => state + 1;
    }
}
