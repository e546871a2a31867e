using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit;
using RaftAkka.Tool.Up;
using static RaftAkka.Cluster.Tests.Projections.ProjectingApplication;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>Projections across restarts, versions and nodes.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class DeployedProjectionTests : IDisposable
{
    private const string InCluster = """
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster { gossip-interval = 50ms, leader-actions-interval = 50ms }
        akka.cluster.periodic-tasks-initial-delay = 0s
        akka.cluster.sharding { retry-interval = 100ms, rebalance-interval = 200ms }
        akka.cluster.sharding.distributed-data.durable.keys = []
        akka.cluster.sharding.least-shard-allocation-strategy.rebalance-absolute-limit = 8
        akka.cluster.sharding.least-shard-allocation-strategy.rebalance-relative-limit = 1
        """;

    private readonly TempFolder _folder = new();
    private readonly string _members =
        $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";

    private string Server => $"{At(_folder["n1"])}id = n1, {_members}";

    [Fact]
    public async Task Sharding_spreads_the_workers_while_their_number_changes_and_a_node_leaves()
    {
        var nodes = new ConcurrentDictionary<string, bool>();
        await using var old = new ProjectingApplication(Server, InCluster);
        await using var client = new ProjectingApplication(_members, InCluster);
        Join(old, workers: 2);
        await old.WriteNumbersAsync("s", ids: 12, first: 1, count: 2);
        await old.AssertCopiedAsync("s", ids: 12, count: 2);

        Join(client, workers: 5);
        var count = 2;
        await Within.Eventually("the new node has workers", async () =>
        {
            await old.WriteNumbersAsync("s", ids: 12, first: ++count, count: 1);
            return nodes.Count;
        }, seen => seen == 2);
        var leaving = CoordinatedShutdown.Get(client.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await old.WriteNumbersAsync("s", ids: 12, first: count + 1, count: 3);
        await leaving;

        await old.AssertCopiedAsync("s", ids: 12, count + 3);
        Assert.Equal(5, (await old.Projections.GetStatusAsync("s")).Workers);

        void Join(ProjectingApplication node, int workers)
        {
            var cluster = Akka.Cluster.Cluster.Get(node.System);
            cluster.Join(Akka.Cluster.Cluster.Get(old.System).SelfAddress);
            node.Projections.Start("s", (envelope, context) =>
            {
                nodes[$"{cluster.SelfAddress}"] = true;
                return Copy(envelope, context);
            }, new() { Tag = "s", AllowsUnusedTag = true, Workers = workers });
        }
    }

    [Fact]
    public async Task A_replaced_worker_stores_nothing_and_a_changed_tag_continues_from_the_offset()
    {
        TaskCompletionSource entered = new(), released = new();
        await using var first = new ProjectingApplication(Server);
        await using var second = new ProjectingApplication(_members);
        await using var changed = new ProjectingApplication(_members);
        first.Projections.Start("r", async (_, context) =>
        {
            entered.TrySetResult();
            await released.Task;
            context.Add("count", 100);
        }, new() { Tag = "r", AllowsUnusedTag = true, Workers = 1 });
        await first.WriteNumbersAsync("r", ids: 1, first: 1, count: 1);
        await entered.Task.WaitAsync(Patience.Limit);

        second.Projections.Start("r", Copy, new() { Tag = "r", Workers = 1 });
        await second.Projections.WaitForEndAsync("r", Patience.Limit);
        released.SetResult();
        await first.WriteNumbersAsync("r", ids: 1, first: 2, count: 2);
        await second.AssertCopiedAsync("r", ids: 1, count: 3);

        changed.Projections.Start("r", Copy, new() { Workers = 3 });
        await changed.Projections.WaitForEndAsync("r", Patience.Limit);
        await first.WriteAsync("r0", "untagged", 4);

        await changed.AssertCopiedAsync("r", ids: 1, count: 4);

        await using var back = new ProjectingApplication(_members);
        back.Projections.Start("r", Copy, new() { Tag = "r" });
        Assert.Null((await back.Projections.GetStatusAsync("r")).Tag);
        var health = await back.Projections.CheckHealthAsync("r");
        Assert.Equal(HealthStatus.Degraded, health.Status);
        var code = Assert.Single(Regex.Matches(health.Description!, @"catalog accept (\w+)")).Groups[1].Value;
        await back.Projections.Journal.TryChangeCatalogAsync(null, [Conflict.AcceptanceOf(code)], default);
        await Within.Eventually(
            "the tag returns", () => back.Projections.GetStatusAsync("r"), status => status.Tag == "r");
    }

    [Fact]
    public async Task An_instance_does_not_recreate_a_projection_that_was_removed()
    {
        await using var running = new ProjectingApplication(Server);
        running.Projections.Start("r", Copy);
        await running.Projections.WaitForEndAsync("r", Patience.Limit);

        await running.Projections.Journal.ExecuteAsync(new RemoveProjection("r"u8.ToArray()), default);

        await Within.Eventually(
            "health says so", () => running.Projections.CheckHealthAsync("r"),
            health => health.Description!.Contains("was removed", StringComparison.Ordinal));
        Assert.Empty(await running.Projections.ListAsync());
    }

    [Fact]
    public async Task A_projection_is_only_removed_once_no_instance_runs_it()
    {
        await using var tool = new ProjectingApplication(Server);
        await using (var running = new ProjectingApplication(_members))
        {
            running.Projections.Start("r", Copy);
            await running.WriteNumbersAsync("r", ids: 1, first: 1, count: 1);
            await running.Projections.WaitForEndAsync("r", Patience.Limit);

            await Assert.ThrowsAnyAsync<InvalidOperationException>(() => tool.Projections.RemoveAsync("r"));
            await tool.Projections.PauseAsync("r", Patience.Limit);
            await Assert.ThrowsAnyAsync<InvalidOperationException>(() => tool.Projections.RemoveAsync("r"));

            await tool.Projections.ResumeAsync("r");
            await running.WriteNumbersAsync("r", ids: 1, first: 2, count: 1);
            await running.AssertCopiedAsync("r", ids: 1, count: 2);
        }

        await tool.Projections.RemoveAsync("r");
        Assert.Empty(await tool.Projections.ListAsync());
    }

    [Fact]
    public async Task The_health_check_names_a_silent_journal_and_does_not_blame_its_caller()
    {
        await using var client = new ProjectingApplication(_members);

        var health = await client.Projections.CheckHealthAsync("q");

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.EndsWith("has no status: The journal has not answered within 2 s.", health.Description);
    }

    [Fact]
    public async Task A_projection_from_hocon_continues_with_hosting_and_injected_services()
    {
        var section = $"akka.raft-projections.h.handler = \"{typeof(Counting).AssemblyQualifiedName}\"";
        await using (var plain = new ProjectingApplication(At(_folder["n1"]), section))
        {
            await plain.WriteNumbersAsync("h", ids: 3, first: 1, count: 2);
            await plain.AssertCopiedAsync("h", ids: 3, count: 2);
            await plain.Projections.PauseAsync("h", Patience.Limit);
            await plain.WriteAsync("h0", "h", 3);
        }

        var builder = Host.CreateEmptyApplicationBuilder(null);
        var seen = new ConcurrentQueue<object>();
        builder.Services.AddLogging().AddScoped(_ => seen).AddHealthChecks();
        builder.Services.AddPatientAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithProjection<Counting>("h", options => options.Workers = 3)
            .WithRaftPersistence(_folder["n1"]));
        using var host = builder.Build();
        await host.StartAsync();
        var projections = RaftProjections.Get(host.Services.GetRequiredService<ActorSystem>());
        await projections.ResumeAsync("h");
        await projections.WaitForEndAsync("h", Patience.Limit);

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, report.Entries["raft-projection-h"].Status);
        Assert.Equal([3], seen);
        Assert.Equal(7, await projections.GetTotalAsync("h", "count"));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_handler_from_hocon_is_replaced_after_its_time_limit()
    {
        await using var application = new ProjectingApplication(At(_folder["n1"]), $$"""
            akka.raft-projections.t {
              handler = "{{typeof(Impatient).AssemblyQualifiedName}}"
              handler-timeout = 1s, on-failure = skip, attempts = 1
            }
            """);
        await application.WriteAsync("t", "t", "hangs", "second");

        Assert.Equal(1, (await application.Projections.WaitForEndAsync("t", Patience.Limit)).Skipped);

        Assert.Equal(["second"], await application.EventsAsync("copy-t"));
    }

    [Fact]
    public async Task A_reminder_of_another_journal_fails_the_event_with_the_cure()
    {
        await using var application = new ProjectingApplication(
            At(_folder["n1"]), "akka.raft-reminders.journal-plugin-id = akka.persistence.journal.other");
        await application.WriteAsync("o", "o", 1);

        application.Projections.Start("o", (_, context) =>
        {
            context.ChangeReminder(ReminderChange.Cancel(Recipient.Actor("r"), "k"));
            return Task.CompletedTask;
        }, new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 });
        await application.Projections.WaitForEndAsync("o", Patience.Limit);

        var skipped = Assert.Single(await application.Projections.GetSkippedAsync("o").ToListAsync());
        Assert.Contains("Set the projection's JournalPluginId or akka.raft-reminders", skipped.Error);
    }

    [Fact]
    public async Task The_test_kit_runs_a_projection_to_its_end()
    {
        await using var application =
            new ProjectingApplication(JournalTestKit.Config().WithFallback(PatientApplication.Journal));
        application.Projections.Start("k", Copy);
        await application.WriteNumbersAsync("k", ids: 2, first: 1, count: 2);

        await JournalTestKit.Get(application.System).RunProjectionAsync("k");

        Assert.Equal(4, await application.Projections.GetTotalAsync("k", "count"));
    }

    [Fact]
    public async Task Mistakes_in_hocon_are_listed()
    {
        var system = ActorSystem.Create("shop", Patience.Akka + """
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.raft-projections.sales { handler = "No.Such", worker = 2, on-failure = ignore, attempts = 0 }
            akka.raft-projections.sales.handler-timeout = 0s
            """);

        var mistakes = Assert.Throws<RaftConfigurationException>(() => RaftProjections.Get(system)).Mistakes;
        await system.Terminate();

        Assert.Equal(5, mistakes.Count);
        Assert.Contains("Did you mean akka.raft-projections.sales.workers?", mistakes[0]);
    }

    public void Dispose() => _folder.Dispose();

    internal sealed class Impatient : IProjectionHandler
    {
        private bool _hasHung;

        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            Assert.False(_hasHung);
            _hasHung = envelope.Event is "hangs";
            if (_hasHung) return new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);

            return Copy(envelope, context);
        }
    }

    internal sealed class Counting(ConcurrentQueue<object>? seen = null) : IProjectionHandler
    {
        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            seen?.Enqueue(envelope.Event);
            return Copy(envelope, context);
        }
    }
}
