using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Reminders;
using RaftAkka.Persistence;
using static RaftAkka.Cluster.Tests.Erasing.WordBook;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>An erase of <c>NOUN-42</c>, while the entity <c>42</c> of <c>NOUNs</c> has reminders.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ErasedEntityRemindersTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    private readonly string _noun = $"{Guid.NewGuid():N}user";

    private string Id => $"{_noun}-42";

    private Recipient Entity => Recipient.Entity($"{_noun}s", "42");

    private RaftPersistence Journal => RaftPersistence.Get(node.Sys);

    [Fact]
    public async Task The_erase_asks_for_the_recipient_and_removes_nothing_until_it_has_it()
    {
        StartRegion(WordBook.Props(Id));
        await StoreAsync();

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(() => Journal.EraseAsync(Id));

        Assert.Contains($"'{Entity}' has reminders", refusal.Message, StringComparison.Ordinal);
        Assert.True(await Journal.EraseAsync(Id, Entity));
        Assert.False(await HasReminderAsync());
    }

    [Fact]
    public async Task The_entity_that_the_caller_names_loses_its_reminders_under_any_naming()
    {
        var id = $"Account|{_noun}";
        var region = StartRegion(WordBook.Props(id));
        await AskAsync(region, new Write("opened"));
        await StoreAsync();

        Assert.True(await Journal.EraseAsync(id, Entity));

        Assert.False(await HasReminderAsync());
        Assert.Equal("", await AskAsync(region, new Read()));
    }

    private static Task<string> AskAsync(IActorRef region, object command) =>
        region.Ask<string>(new ShardingEnvelope("42", command), Patience.Limit);

    private IActorRef StartRegion(Props props)
    {
        var sharding = ClusterSharding.Get(node.Sys);
        return sharding.Start(Entity.Name, props, sharding.Settings, Extractor);
    }

    // A plain actor writes the id, so the entity does not start.
    private async Task StoreAsync()
    {
        await node.Sys.ActorOf(WordBook.Props(Id)).Ask<string>(new Write("old"), Patience.Limit);
        await RaftReminders.Get(node.Sys).ScheduleAsync(Entity, "refund", "pay", TimeSpan.FromDays(14));
    }

    private async Task<bool> HasReminderAsync() =>
        await RaftReminders.Get(node.Sys).FindAsync(Entity, "refund") is not null;
}
