using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A second actor with the same id stands for an instance whose write arrives late.</summary>
[Collection(nameof(TwoNodes))]
public sealed class ConfirmedAnswerTests(TwoNodes nodes)
{
    [Theory]
    [InlineData("read"), InlineData(-5), InlineData(0.5)]
    public async Task An_entity_that_is_behind_withholds_its_answer_or_refusal_and_recovers(object command)
    {
        var entity = await StartBehindAsync(Purse.Way.Plain);

        Assert.Equal(EntityFailure.Unavailable, (await entity.FailAsync(command)).Failure);
        Assert.Equal(11, await entity.AskAsync("read"));
    }

    [Fact]
    public async Task With_an_id_the_caller_notices_nothing_of_that()
    {
        var entity = await StartBehindAsync(Purse.Way.Plain);

        Assert.Equal(6, await entity.AskAsync(-5, "withdrawal"));
    }

    [Fact]
    public async Task An_entity_that_opts_out_answers_from_its_stale_state()
    {
        var entity = await StartBehindAsync(Purse.Way.Unconfirmed);

        Assert.Equal(1, await entity.AskAsync("read"));
    }

    [Fact]
    public async Task Replies_keep_their_order_through_writes_and_a_restart_and_outlive_a_stop()
    {
        var entity = nodes.Start<Purse>(Purse.Way.Throws);
        var sender = new Recorder(nodes.Home.System);

        foreach (var one in new object[] { "read", 1, "read", "read", -9, "read", 2, "list", "stop" })
            entity.Tell(one, sender);

        await sender.WaitForAsync(10);
        Assert.Equal([0, 1, 1, 1, null, 1, 3, 3, -1, 3], sender.Messages.Select(reply => reply as int?));
    }

    [Fact]
    public async Task An_entity_outside_a_region_answers_its_own_erase_but_withholds_after_anothers()
    {
        var alone = StartAlone("alone");
        await alone.AskEntityAsync<int>(5, Patience.Limit);

        Assert.Equal("erased", await alone.AskEntityAsync<string>("erase", Patience.Limit));
        Assert.Equal(2, await alone.AskEntityAsync<int>(2, Patience.Limit));

        await RaftPersistence.Get(nodes.Home.System).EraseAsync("alone");
        Assert.Equal(0, await alone.AskEntityAsync<int>("read", EntityCommandId.New(), Patience.Limit));
    }

    [Fact]
    public async Task A_reminder_that_a_stale_entity_ignores_stays_pending()
    {
        var entity = await StartBehindAsync(Purse.Way.Plain);

        await entity.RemindAsync(5);

        Assert.Equal(11, await entity.AskAsync("read"));
        Assert.Single(await entity.PendingAsync());
    }

    private IActorRef StartAlone(string id) =>
        nodes.Home.System.ActorOf(Props.Create(() => new Purse(id, Purse.Way.Plain)));

    private async Task<TestedEntity> StartBehindAsync(Purse.Way way)
    {
        var entity = nodes.Start<Purse>(way);
        await entity.AskAsync(1);
        await StartAlone(entity.Id).AskEntityAsync<int>(10, Patience.Limit);
        return entity;
    }
}
