using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Pattern;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Tests.Erasing.WordBook;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>An erase of <c>NOUN-42</c> asks the entity <c>42</c> of <c>NOUNs</c> for its id.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ErasedEntityRemindersTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    private readonly string _noun = $"{Guid.NewGuid():N}user";

    private string Id => $"{_noun}-42";

    private Recipient Entity => Recipient.Entity($"{_noun}s", "42");

    private RaftPersistence Journal => RaftPersistence.Get(node.Sys);

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_stopped_entity_that_has_the_id_loses_its_reminders(bool isSupervised)
    {
        StartRegion(isSupervised ? Supervised(WordBook.Props(Id)) : WordBook.Props(Id));
        await StoreAsync();

        Assert.True(await Journal.EraseAsync(Id));

        Assert.False(await HasReminderAsync());
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task An_entity_with_another_id_keeps_its_reminders(bool isRunning)
    {
        var region = StartRegion(WordBook.Props($"account-{_noun}"));
        if (isRunning) await AskAsync(region, new Write("opened"));
        await StoreAsync();

        Assert.True(await Journal.EraseAsync(Id));

        Assert.True(await HasReminderAsync());
    }

    [Fact]
    public async Task An_entity_that_awaits_its_own_erase_confirms_its_id()
    {
        var region = StartRegion(WordBook.Props(Id));
        await StoreAsync();

        Assert.Equal("erased 42", await AskAsync(region, new EraseYourself()));

        Assert.False(await HasReminderAsync());
    }

    [Fact]
    public async Task An_entity_that_awaits_the_erase_of_its_child_confirms_the_id()
    {
        var id = Id;
        var region = StartRegion(Akka.Actor.Props.Create(() => new Owner(id)));
        await StoreAsync();

        Assert.Equal("erased", await AskAsync(region, new EraseYourself()));

        Assert.False(await HasReminderAsync());
    }

    [Theory]
    [InlineData("has no id"), InlineData("has two ids"), InlineData("has a strict extractor")]
    public async Task An_entity_that_cannot_tell_its_id_keeps_its_reminders_with_a_warning(string reason)
    {
        string[] ids = reason == "has no id" ? [] : [Id, $"account-{_noun}"];
        var strict = HashCodeMessageExtractor.Create(1, _ => null, message => (Reminder)message);
        if (reason == "has a strict extractor") StartRegion(WordBook.Props(Id), strict);
        else StartRegion(Akka.Actor.Props.Create(() => new Shelf(ids)));
        await StoreAsync();
        var log = node.CreateTestProbe();
        node.Sys.EventStream.Subscribe(log, typeof(Warning));

        Assert.True(await Journal.EraseAsync(Id));

        Assert.True(await HasReminderAsync());
        var warning = await log.FishForMessageAsync<Warning>(one => LogIds.Of(one) == LogId.RemindersKept);
        Assert.Contains($"'refund' of '{Entity}'", $"{warning.Message}", StringComparison.Ordinal);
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

    private static Props Supervised(Props child) => BackoffSupervisor.Props(
        Backoff.OnStop(child, "child", TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(1), 0, -1));

    private static Task<string> AskAsync(IActorRef region, object command) =>
        region.Ask<string>(new ShardingEnvelope("42", command), Patience.Limit);

    private IActorRef StartRegion(Props props, IMessageExtractor? extractor = null)
    {
        var sharding = ClusterSharding.Get(node.Sys);
        return sharding.Start(Entity.Name, props, sharding.Settings, extractor ?? Extractor);
    }

    // A plain actor writes the id, so the entity does not start.
    private async Task StoreAsync()
    {
        await node.Sys.ActorOf(WordBook.Props(Id)).Ask<string>(new Write("old"), Patience.Limit);
        await RaftReminders.Get(node.Sys).ScheduleAsync(Entity, "refund", "pay", TimeSpan.FromDays(14));
    }

    private async Task<bool> HasReminderAsync() =>
        await RaftReminders.Get(node.Sys).FindAsync(Entity, "refund") is not null;

    private sealed class Owner : ReceiveActor
    {
        public Owner(string id)
        {
            Context.ActorOf(WordBook.Props(id));
            ReceiveAsync<EraseYourself>(async _ =>
            {
                await RaftPersistence.Get(Context.System).EraseAsync(id);
                Sender.Tell("erased");
            });
        }
    }

    private sealed class Shelf : ReceiveActor
    {
        public Shelf(string[] ids)
        {
            foreach (var id in ids) Context.ActorOf(WordBook.Props(id));
        }
    }
}
