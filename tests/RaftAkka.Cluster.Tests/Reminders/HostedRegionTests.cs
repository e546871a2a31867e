using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Util;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Layouts;

#pragma warning disable CS0618 // Applications still use Akka's obsolete extractors.

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>Reminders find the extractor of a region however Akka.Hosting has started it.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedRegionTests : IAsyncLifetime, IDisposable
{
    private readonly Site _site = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _site.StopAsync();

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task Each_way_to_start_a_region_delivers_or_refuses()
    {
        var hash = HashCodeMessageExtractor.Create(4, _ => null);
        var reached = ((string[])["hash", "injected", "pair"])
            .ToDictionary(type => type, _ => new TaskCompletionSource<string>());
        var application = await _site.StartAsync(akka => akka
            .WithRaftCluster(_site["data"])
            .WithShardRegion<int>("hash", EntityOf("hash"), hash, new())
            .WithShardRegion<long>("injected", (_, _, _) => EntityOf("injected"), hash, new())
            .WithShardRegion<byte>("pair", EntityOf("pair"), PassReminder, ShardOfEnvelope, new())
            .WithShardRegion<char>("blind", (_, _, _) => _ => Props.Empty, PassReminder, _ => null!, new()));
        var reminders = RaftReminders.Get(application.System);

        foreach (var type in reached.Keys) await ScheduleAsync(type);

        foreach (var entity in reached.Values)
            Assert.Equal("42", await entity.Task.WaitAsync(Patience.Limit));
        var refusal = await Assert.ThrowsAsync<ReminderRefusedException>(() => ScheduleAsync("blind"));
        Assert.Contains("gives no shard", refusal.Message, StringComparison.Ordinal);

        Func<string, Props> EntityOf(string type) => id => Props.Create<Entity>(id, reached[type]);

        Task ScheduleAsync(string type) =>
            reminders.ScheduleAsync(Recipient.Entity(type, "42"), "k", "ring", TimeSpan.Zero);
    }

    private static Option<(string, object)> PassReminder(object message) => message is Reminder reminder
        ? (reminder.Recipient.EntityId!, message)
        : Option<(string, object)>.None;

    private static string ShardOfEnvelope(object message) => (message as ShardingEnvelope)?.EntityId!;

    private sealed class Entity(string id, TaskCompletionSource<string> reached) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Reminder) reached.TrySetResult(id);
        }
    }
}
