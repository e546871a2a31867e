using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Naming;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.TestKit;
using RaftAkka.Tool.Up;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>What an instance does while the catalog refuses its release.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RefusedInstanceTests : ReleaseTest
{
    private const string Cause = "Purse has the name 'wallet'";

    private static readonly Release First = Release.Of<Purse>("purse");
    private static readonly Release Renamed = Release.Of<Purse>("wallet");

    [Fact]
    public async Task It_records_nothing_and_fails_each_call_until_an_operator_accepts_it()
    {
        await RunAsync(First, first => first.Of<Purse>().ExecuteAsync("ann", new Fill()));

        await using var refused =
            await StartAsync(Renamed.With<Safe>("safe") with { Environment = Environments.Development });
        var safes = refused.Of<Safe>();
        Func<Task>[] calls =
        [
            () => safes.ExecuteAsync("a", new Fill()), () => safes.QueryAsync("a", new CountCoins()),
            () => safes.QueryAtVersionAsync("a", 0, new CountCoins()), () => safes.EraseAsync("a"),
            () => safes.ReadEventsAsync("a").ToListAsync().AsTask(),
        ];
        foreach (var call in calls)
        {
            var failure =
                await Assert.ThrowsAsync<AggregateCallException>(call).WaitAsync(Patience.Limit / 2);
            Assert.Equal(AggregateFailure.Unavailable, failure.Failure);
            Assert.Contains(Cause, failure.Message);
        }

        var refusal = (await refused.VerdictAsync())!;
        Assert.EndsWith($"delete the folder {Folder["data"]}.", refusal);
        await refused.Host.AwaitHealthAsync("raft-cluster", Unhealthy, refusal);
        await refused.Host.AwaitHealthAsync("raft-aggregates", Degraded, refusal);
        Assert.Equal("purse", Assert.Single(AggregateEntry.AllIn(await refused.ReadCatalogAsync())).Name);

        await refused.AcceptAsync(refusal);
        await refused.Host.AwaitHealthAsync("raft-cluster", Healthy);
        Assert.Equal(1, await refused.Of<Purse>().ExecuteAsync("ann", new Fill()));
    }

    [Fact]
    public async Task It_delivers_no_reminder_and_says_so_in_the_health_of_its_journal()
    {
        await RunAsync(First, async first =>
        {
            await first.Of<Purse>().ExecuteAsync("ann", new Fill());
            var reminders = RaftReminders.Get(first.System);
            reminders.Register("clerk", new Recorder(first.System));
            await reminders.ScheduleAsync(Recipient.Actor("clerk"), "a", new Notes(1), TimeSpan.FromDays(1));
        });
        await using var refused = await StartAsync(Renamed);
        var (clerk, kit) = (new Recorder(refused.System), JournalTestKit.Get(refused.System));
        RaftReminders.Get(refused.System).Register("clerk", clerk);
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => kit.AdvanceAsync(TimeSpan.Zero));

        var health = await JournalConnection.Of(refused.System, RaftPersistence.JournalPluginId)
            .CheckHealthAsync(default);

        Assert.Equal(PersistenceHealthStatus.Unhealthy, health.Status);
        Assert.Contains(Cause, health.Description);
        Assert.Empty(clerk.Messages);
        await refused.AcceptAsync(health.Description!);
        await refused.Host.AwaitHealthAsync("raft-cluster", Healthy);
        await kit.AdvanceAsync(TimeSpan.FromDays(2));
        Assert.IsType<Reminder>(await clerk.FirstAsync());
    }

    [Fact]
    public async Task A_step_of_the_start_may_wait_for_an_actor_and_later_parts_are_still_compared_first()
    {
        var stored = 0L;
        Action<AkkaConfigurationBuilder> seed = akka => akka.WithActors(async (system, _) =>
            stored = await Tills.StoreAsync(system, "till", new Filled()));
        Action<AkkaConfigurationBuilder> project =
            akka => akka.WithProjection("sums", (_, _) => Task.CompletedTask);
        await RunAsync(
            First with { Configure = seed + project },
            first => RaftProjections.Get(first.System).WaitForEndAsync("sums"));
        Assert.Equal(1, stored);

        Action<AkkaConfigurationBuilder> awaitEnd = akka => akka.WithActors(async (system, _) =>
            await system.ActorOf(Props.Create<Till>("till")).WatchAsync());
        var refusal = await RefuseAsync(First with { System = "shop", Configure = awaitEnd + project });

        Assert.Contains("The projection 'sums'", refusal);
    }

    [Fact]
    public async Task The_other_two_of_three_instances_serve_everything_although_it_has_started_first()
    {
        string[] servers = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
        var handledAt = new ConcurrentDictionary<int, bool>();
        var earlier = await Task.WhenAll(Enumerable.Range(0, 3).Select(at => StartAtAsync(at, First)));
        await earlier[0].Of<Purse>().ExecuteAsync("ann", new Fill());
        await Task.WhenAll(earlier.Select(one => one.DisposeAsync().AsTask()));
        handledAt.Clear();

        // It cannot compare before a second server runs, and that majority needs its servers.
        var refused = await StartAtAsync(0, Renamed with { HasDefaultTimeouts = true });
        var errors = new Recorder(refused.System);
        refused.System.EventStream.Subscribe(errors, typeof(Error));
        var recovery = Tills.StoreAsync(refused.System, "till", new Filled());
        var second = await StartAtAsync(1, First);
        Assert.Equal(2, await second.Of<Purse>().ExecuteAsync("ann", new Fill()));
        Instance[] serving = [second, await StartAtAsync(2, First)];

        await Task.WhenAll(serving.Select(one => one.Host.AwaitHealthAsync("raft-cluster", Healthy)));
        var calls = Enumerable.Range(0, 200)
            .Select(id => serving[id % 2].Of<Purse>().ExecuteAsync($"{id}", new Fill()));
        Assert.All(await Task.WhenAll(calls), coins => Assert.Equal(1, coins));
        await RaftProjections.Get(second.System).WaitForEndAsync("sums", Patience.Limit);
        await refused.Host.AwaitHealthAsync("raft-cluster", Unhealthy, Cause);
        Assert.Equal(2, Akka.Cluster.Cluster.Get(second.System).State.Members.Count);
        Assert.DoesNotContain(0, handledAt.Keys);
        Assert.False(recovery.IsCompleted);
        Assert.Single(
            errors.Messages, line => $"{((Error)line).Message}".Contains(Cause, StringComparison.Ordinal));

        await second.AcceptAsync((await refused.VerdictAsync())!);
        Assert.Equal(1, await recovery);

        Task<Instance> StartAtAsync(int at, Release release) => StartAsync(
            release with
            {
                Configure = akka => akka.WithProjection(
                    "sums", (_, _) => Task.FromResult(handledAt[at] = true), options => options.Workers = 4),
            },
            cluster =>
            {
                cluster.Servers.Add(string.Join(',', servers));
                (cluster.DataDirectory, cluster.Address) = (Folder[$"{at}"], servers[at]);
            });
    }

    [Fact]
    public async Task A_projection_runs_at_the_others_although_the_oldest_member_has_refused_it()
    {
        var server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var plain = new Release(_ => { });
        var oldest = await StartAsync(plain with { Lacks = typeof(Filled) }, cluster =>
        {
            cluster.Servers.Add(server);
            (cluster.DataDirectory, cluster.Address) = (Folder["0"], server);
        });
        await oldest.Host.AwaitHealthAsync("raft-cluster", Healthy);
        var other = await StartAsync(plain, cluster => cluster.Servers.Add(server));
        await Tills.StoreAsync(other.System, "till", new Filled());
        var projections = RaftProjections.Get(other.System);
        projections.Start("sums", (_, _) => Task.CompletedTask, new() { EventTypes = [typeof(Filled)] });
        await projections.GetStatusAsync("sums");

        RaftProjections.Get(oldest.System).Start(
            "sums", (_, _) => Task.CompletedTask, new() { EventTypes = [typeof(ToppedUp)] });

        await oldest.Host.AwaitHealthAsync("raft-cluster", Degraded, "the class Filled");
        await projections.WaitForEndAsync("sums", Patience.Limit);
        await other.DisposeAsync();
    }

    [Theory]
    [InlineData("file")]
    [InlineData("target")]
    public async Task A_test_gets_the_same_refusal_from_a_backup(string kind)
    {
        var (server, backup) = ($"127.0.0.1:{FreePorts.Find(1)[0]}", Folder[kind]);
        Directory.CreateDirectory(Folder["target"]);
        Action<RaftClusterOptions> production = cluster =>
        {
            cluster.Servers.Add(server);
            (cluster.DataDirectory, cluster.Address) = (Folder["production"], server);
            cluster.BackupTarget = Folder["target"];
        };
        await using (var first = await StartAsync(First, production))
        {
            await first.Of<Purse>().ExecuteAsync("ann", new Fill());
            var tool = JournalTool.Patient("--seed", server);
            await (kind == "file" ? tool.LinesAsync("backup", backup) : tool.LinesAsync("backups", "take"));
        }

        string? refusal;
        await using (var refused = await StartAsync(Renamed, production))
            refusal = await refused.VerdictAsync();
        var before = ReadBackup();

        await RunAsync(First, test => RaftPersistence.Get(test.System).CheckReleaseAsync(backup));
        await RunAsync(Renamed, async test =>
        {
            var failure = await Assert.ThrowsAnyAsync<InvalidOperationException>(
                () => RaftPersistence.Get(test.System).CheckReleaseAsync(backup));
            Assert.Equal(refusal, failure.Message);
        });
        Assert.Equal(before, ReadBackup());

        List<byte[]> ReadBackup() =>
        [
            .. (kind == "file" ? [backup] : Directory.GetFiles(backup, "*", SearchOption.AllDirectories))
                .Order(StringComparer.Ordinal).Select(File.ReadAllBytes),
        ];
    }
}
