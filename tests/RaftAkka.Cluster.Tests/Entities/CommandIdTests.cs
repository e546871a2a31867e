using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Entities;
using static RaftAkka.Cluster.Tests.Entities.Purse;

namespace RaftAkka.Cluster.Tests.Entities;

[Collection(nameof(TwoNodes))]
public sealed class CommandIdTests(TwoNodes nodes)
{
    [Theory]
    [InlineData(Way.Plain, 2), InlineData(Way.Pipes, 2), InlineData(Way.Twice, 4)]
    public async Task A_repetition_stores_nothing_and_gets_the_present_state(Way way, int events)
    {
        var entity = nodes.Start<Purse>(way);
        await entity.AskAsync(5, "a");
        await entity.AskAsync(1, "b");
        entity.Passivate();

        Assert.Equal(6, await entity.AskAsync(5, "a"));
        Assert.Equal(6, await entity.AskAsync(99, "b"));
        Assert.Equal(events, (await nodes.Home.EventsAsync(entity.Id)).Count);
        Assert.Empty(nodes.Home.LinesWith($"[{entity.Id}]"));
    }

    [Theory]
    [InlineData(Way.Plain), InlineData(Way.Throws), InlineData(Way.AnswersNo), InlineData(Way.HasNoHandler)]
    [InlineData(Way.Stops), InlineData(Way.Unconfirmed), InlineData(Way.Pipes)]
    public async Task A_withdrawal_is_not_declined_because_its_own_first_run_has_emptied_the_purse(Way way)
    {
        var entity = nodes.Start<Purse>(way);
        await entity.AskAsync(5);
        await entity.AskAsync(-5, "withdrawal");

        Assert.Equal(0, await entity.AskAsync(-5, "withdrawal"));
    }

    [Fact]
    public async Task An_id_is_free_after_a_refusal_at_another_entity_and_after_an_erase()
    {
        var entity = nodes.Start<Purse>(Way.Plain);
        var refusal = await Assert.ThrowsAsync<EntityException>(() => entity.AskAsync(-1, "a"));
        Assert.Equal(EntityFailure.Refused, refusal.Failure);

        Assert.Equal(5, await entity.AskAsync(5, "a"));
        Assert.Equal(7, await nodes.Start<Purse>(Way.Plain).AskAsync(7, "a"));

        await RaftPersistence.Get(nodes.Home.System).EraseAsync(entity.Id);
        Assert.Equal(3, await entity.AskAsync(3, "a"));
    }

    [Fact]
    public async Task Concurrent_repetitions_from_another_node_count_once()
    {
        var near = nodes.Home.System.ActorOf(Props.Create(() => new Purse("far-purse", Way.Pipes)));
        var far = await nodes.Other.ReachAsync(nodes.Home, near);
        var id = new EntityCommandId("Schlüssel {0}/1");

        var answers = await Task.WhenAll(
            Enumerable.Range(0, 5).Select(_ => far.AskEntityAsync<int>(4, id, Patience.Limit)));

        Assert.All(answers, balance => Assert.Equal(4, balance));
    }

    [Fact]
    public async Task An_entity_with_another_journal_does_not_run_a_command_with_an_id()
    {
        var entity = nodes.Start<Purse>(Way.OtherJournal);

        var failure = await Assert.ThrowsAsync<EntityException>(() => entity.AskAsync(1, "a"));

        Assert.Contains("cannot store a command's id", failure.Message);
        Assert.Equal(0, await entity.AskAsync("read"));
    }

    [Fact]
    public async Task An_extractor_that_cannot_pass_the_id_on_is_named_before_the_region_meets_it()
    {
        var region = TestRegion.Start(
            nodes.Home.System, "casting", id => Props.Create(() => new Purse(id, Way.Plain)),
            HashCodeMessageExtractor.Create(1, _ => "cast", message => (int)message));

        var failure = await Assert.ThrowsAsync<EntityException>(
            () => region.AskEntityAsync<int>(1, EntityCommandId.New(), Patience.Limit));

        Assert.Equal(EntityFailure.Rejected, failure.Failure);
        Assert.Contains("pass unknown messages on", failure.Message);
    }

    [Fact]
    public async Task A_write_that_has_lost_its_commands_sender_gets_a_warning()
    {
        var entity = nodes.Start<Purse>(Way.LosesSender);

        await entity.AskAsync(1, "a");

        Assert.Contains("Keep the sender", Assert.Single(nodes.Home.LinesWith($"\"{entity.Id}\"")));
    }

    [Fact]
    public async Task A_request_that_stops_after_its_first_write_is_not_called_safe_to_repeat()
    {
        var failure = await nodes.Start<Purse>(Way.StopsHalfWay).FailAsync(1);

        Assert.Equal(EntityFailure.OutcomeUnknown, failure.Failure);
    }

    [Fact]
    public async Task A_plain_actor_does_not_run_a_command_with_an_id()
    {
        var plain = nodes.Home.System.ActorOf(Props.Create(() => new PlainSum()));
        using var end = new CancellationTokenSource();

        var withId = plain.AskEntityAsync<int>(5, EntityCommandId.New(), Patience.Limit, end.Token);

        Assert.Equal(1, await plain.AskEntityAsync<int>(1, Patience.Limit));
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => withId);
    }

    [Fact]
    public async Task A_node_reads_a_command_with_an_id_before_it_has_started_an_entity()
    {
        await using var fresh = new EntityNode();
        var bytes = fresh.System.Serialization.Serialize(new CommandWithId("a", 1));

        Assert.Equal(new CommandWithId("a", 1), fresh.System.Serialization.Deserialize(bytes, 4714, "I"));
    }

    [Fact]
    public async Task A_command_with_an_id_travels_as_the_bytes_that_were_checked()
    {
        await using var node = new EntityNode();
        List<string> command = ["checked"];
        var request = new EntityRequest(EntityValues.Of(node.System), node.System.DeadLetters, command);
        command.Add("added later");

        var bytes = node.System.Serialization.Serialize(request.With(new EntityCommandId("a")));

        var arrived = Assert.IsType<CommandWithId>(node.System.Serialization.Deserialize(bytes, 4714, "I"));
        Assert.Equal(["checked"], Assert.IsType<List<string>>(arrived.Command));
    }

    [Theory]
    [InlineData("store, erase"), InlineData("erase, store")]
    public async Task A_command_that_stores_beside_its_own_erase_is_not_repeated_behind_it(string command)
    {
        var entity = nodes.Start<Purse>(Way.Plain);
        await entity.AskAsync(5);

        var failure = await Assert.ThrowsAsync<EntityException>(() => entity.AskAsync(command, "a"));

        Assert.Contains("in the callback of StoreAll", failure.Message);
        Assert.Single(nodes.Home.LinesWith($"\"{entity.Id}\" stores events and erases"));
    }

    [Fact]
    public void An_id_has_1_to_128_bytes()
    {
        Assert.Equal(64, new EntityCommandId(new string('ä', 64)).Value.Length);
        Assert.ThrowsAny<ArgumentException>(() => new EntityCommandId(new string('ä', 65)));
        Assert.ThrowsAny<ArgumentException>(() => new EntityCommandId(""));
    }

    private sealed class PlainSum : ReceiveActor
    {
        private int _sum;

        public PlainSum() => Receive<int>(number => Sender.Tell(_sum += number));
    }
}
