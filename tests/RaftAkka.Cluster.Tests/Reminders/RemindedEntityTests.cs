using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>Reminders by the real clocks. A reminder may be late here, but not early.</summary>
public sealed class RemindedEntityTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Channel<(Reminder Reminder, string Path, DateTimeOffset At)> _arrived =
        Channel.CreateUnbounded<(Reminder, string, DateTimeOffset)>();

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Reminders_wake_entities_on_two_nodes_and_reach_the_named_actor_of_a_client()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        using var server = await StartAsync($"id = n1, data-directory = {Data}, {members}", null);
        using var client = await StartAsync(members, server);
        client.ActorOf(Props.Create<Listener>(_arrived.Writer), "mailer");

        var (start, delay) = (DateTimeOffset.UtcNow, TimeSpan.FromMilliseconds(200));
        await RaftReminders.Get(client).ScheduleAsync(Recipient.Actor("mailer"), "k", "mailer", delay);
        await RaftReminders.Get(server).ApplyAsync(Enumerable.Range(0, 20).Select(
            id => ReminderChange.Schedule(Recipient.Entity("orders", $"{id}"), "k", $"{id}", delay)));

        for (var seen = new HashSet<Guid>(); seen.Count < 21;)
        {
            var (reminder, path, at) = await NextAsync();
            Assert.EndsWith($"/{reminder.Message}", path, StringComparison.Ordinal);
            Assert.True(at >= start + delay && at >= reminder.Due);
            seen.Add(reminder.Id);
        }

        // The entity's node may be another than the one that has claimed the reminder.
        var any = await RaftReminders.Get(server).FindAsync(Recipient.Entity("orders", "7"), "k");
        var mailer = $"{Akka.Cluster.Cluster.Get(client).SelfAddress}/user/mailer";
        server.ActorSelection(mailer).Tell(any);
        var carried = await NextAsync();
        while ((carried.Reminder.Id, carried.Path) != (any!.Id, "/user/mailer")) carried = await NextAsync();
        carried.Reminder.Acknowledge();
        await Within.Eventually(
            "it is acknowledged", () => RaftReminders.Get(server).FindAsync(any.Recipient, "k"),
            left => left is null);
        await client.Terminate();
        await server.Terminate();
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task Overdue_reminders_outlast_a_restart_and_come_at_the_rate_of_the_options()
    {
        var to = Recipient.Actor("mailer");
        using (var before = await HostAsync(startsActor: false))
        {
            await RaftReminders.Get(before.Services.GetRequiredService<ActorSystem>()).ApplyAsync(Enumerable
                .Range(0, 30).Select(key => ReminderChange.Schedule(to, $"{key}", key, TimeSpan.Zero)));
            await before.StopAsync();
        }

        using var host = await HostAsync(startsActor: true);

        var all = new List<(Reminder Reminder, string Path, DateTimeOffset At)>();
        while (all.Count < 30) all.Add(await NextAsync());
        Assert.Equal(Enumerable.Range(0, 30), all.Select(one => (int)one.Reminder.Message));
        Assert.Equal(
            [6, 6, 6, 6, 6], all.CountBy(one => one.Reminder.Stored.Claimed).Select(claim => claim.Value));
        await host.StopAsync();
    }

    [Fact]
    public void Mistakes_in_the_settings_are_listed()
    {
        var e = Assert.Throws<RaftConfigurationException>(() => ReminderSettings.Read(
            "akka.raft-reminders { max-rate = 0, min-backof = 1 s, max-backoff = soon, actors.a = mailer }"));

        Assert.All(
            ["max-rate is 0", "Did you mean", "'soon'", "actors.a"],
            words => Assert.Contains(words, e.Message, StringComparison.Ordinal));
    }

    public void Dispose() => _folder.Dispose();

    private string Data => HoconPath.Quoted(_folder.Path);

    private Task<(Reminder Reminder, string Path, DateTimeOffset At)> NextAsync() =>
        _arrived.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit);

    private async Task<IHost> HostAsync(bool startsActor)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPatientAkka("shop", akka => akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)
            .WithReminders()
            .WithReminders(options => (options.AddActor<Listener>("mailer").MaxRate, options.MinBackoff) =
                (60, TimeSpan.FromHours(1)))
            .WithRaftPersistence(_folder.Path)
            .WithActors((system, registry) =>
            {
                if (startsActor)
                    registry.Register<Listener>(system.ActorOf(Props.Create<Listener>(_arrived.Writer)));
            }));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private async Task<ActorSystem> StartAsync(string journal, ActorSystem? seed)
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(
            $$"""
            akka {
              loglevel = OFF, stdout-loglevel = OFF
              raft-reminders.min-backoff = 30 s
              extensions = ["RaftAkka.Cluster.Reminders.RaftRemindersProvider, RaftAkka.Cluster"]
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
              cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
              cluster.sharding.retry-interval = 200 ms
              cluster.periodic-tasks-initial-delay = 100 ms
              coordinated-shutdown.run-by-actor-system-terminate = off
              persistence.journal.raft { {{journal}} }
              raft-reminders.actors.{{(seed is null ? "other" : "mailer")}} = "/user/mailer"
            }
            """).WithFallback(PatientApplication.Journal).WithFallback(ClusterSharding.DefaultConfig()));
        var cluster = Akka.Cluster.Cluster.Get(system);
        await cluster.JoinAsync(Akka.Cluster.Cluster.Get(seed ?? system).SelfAddress)
            .WaitAsync(Patience.Limit);
        await ClusterSharding.Get(system).StartAsync(
            "orders", Props.Create<Listener>(_arrived.Writer), ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(10, _ => null));
        return system;
    }

    private sealed class Listener(ChannelWriter<(Reminder, string, DateTimeOffset)> arrived) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            arrived.TryWrite(((Reminder)message, Self.Path.ToStringWithoutAddress(), DateTimeOffset.UtcNow));
    }
}
