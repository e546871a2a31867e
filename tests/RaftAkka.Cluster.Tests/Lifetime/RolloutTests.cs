using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Testing;

using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Readiness while the copies of an application run releases with different parts.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RolloutTests
{
    private const string Ready = "raft-cluster";
    private const string NoCoordinator = "'broken' has not reached its coordinator";

    private static readonly IMessageExtractor Extractor =
        HashCodeMessageExtractor.Create(4, message => message as string);

    private static readonly string[] NewParts =
    [
        "shard region 'invoices' waits", "singleton 'billing' waits", "daemon 'mailers' waits",
        "projection 'sales' waits",
    ];

    [Fact]
    public async Task The_first_copy_with_new_parts_is_ready_and_names_them()
    {
        await using var copies = new Copies();
        var old = await copies.StartAsync(0);
        await old.AwaitHealthAsync(Ready, Healthy);

        var next = await copies.StartAsync(1, akka => AddParts(akka, role: null)
            .WithShardRegionProxy<RolloutTests>("archive", roleName: "archive", Extractor));

        await next.AwaitHealthAsync(Ready, Degraded, [.. NewParts, "proxy of the shard region 'archive'"]);
        await next.AwaitHealthAsync("raft-projection-sales", Degraded, "projection 'sales' waits");
        Assert.Equal(1, await CountingEntity.AddAsync(next, "a"));
        await old.AwaitHealthAsync(Ready, Healthy);

        // The same code runs on copies with and without servers.
        await next.AwaitHealthAsync("raft-live", Healthy, "is a client");
        await next.AwaitHealthAsync("raft-ready", Healthy, "is a client");
    }

    [Fact]
    public async Task New_parts_with_a_role_wait_only_for_the_copies_of_that_role()
    {
        await using var copies = new Copies();
        await (await copies.StartAsync(0)).AwaitHealthAsync(Ready, Healthy);
        var old = await copies.StartAsync(1, InRole);
        await old.AwaitHealthAsync(Ready, Healthy);

        var next = await copies.StartAsync(2, akka => InRole(AddParts(akka, "web")));
        await next.AwaitHealthAsync(Ready, Degraded, NewParts);

        await copies.StopAsync(old);
        await next.AwaitHealthAsync(Ready, Healthy);
    }

    [Fact]
    public async Task A_region_that_a_younger_copy_has_removed_holds_no_copy_back()
    {
        await using var copies = new Copies();
        var oldest = await copies.StartAsync(0, akka => InRole(AddInvoices(akka, "web")));
        await oldest.AwaitHealthAsync(Ready, Healthy);

        // Without a region of the role, this copy has no replicator for the role's coordinators.
        var without = await copies.StartAsync(1, InRole);
        await without.AwaitHealthAsync(Ready, Healthy);

        var rolledBack = await copies.StartAsync(2, akka => InRole(AddInvoices(akka, "web")));
        await Within.Eventually(
            "ready", () => rolledBack.HealthAsync(Ready), seen => seen.Status != Unhealthy);
    }

    [Fact]
    public async Task A_copy_waits_only_a_while_for_the_coordinator_of_a_region_that_all_copies_have()
    {
        await using var copies = new Copies();
        var oldest = await copies.StartAsync(0, AddBrokenRegion);
        await oldest.AwaitHealthAsync(Ready, Unhealthy, NoCoordinator);

        // A copy's age counts from when it is up, and the check says the same before that.
        var cluster = Akka.Cluster.Cluster.Get(oldest.Services.GetRequiredService<ActorSystem>());
        await Within.Eventually(
            "up", () => Task.FromResult(cluster.SelfMember.Status), status => status == MemberStatus.Up);

        var next = await copies.StartAsync(1, akka => AddBrokenRegion(AddInvoices(akka, role: null)));
        await next.AwaitHealthAsync(Ready, Unhealthy, NoCoordinator, "'invoices' waits");

        foreach (var copy in new[] { oldest, next })
        {
            WaitingParts.Of(copy.Services.GetRequiredService<ActorSystem>()).GracePeriod = TimeSpan.Zero;
            await copy.AwaitHealthAsync(Ready, Degraded, NoCoordinator);
        }
    }

    // Its coordinator fails at each start.
    private static void AddBrokenRegion(AkkaConfigurationBuilder akka) => akka.WithShardRegion<Broken>(
        "broken", _ => Props.Empty, Extractor,
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence, JournalPluginId = "missing" });

    private static void InRole(AkkaConfigurationBuilder akka) =>
        akka.AddHocon("akka.cluster.roles = [web]", HoconAddMode.Prepend);

    private static AkkaConfigurationBuilder AddInvoices(AkkaConfigurationBuilder akka, string? role) =>
        akka.WithShardRegion<Invoices>(
            "invoices", _ => Props.Empty, Extractor, new ShardOptions { Role = role });

    private static AkkaConfigurationBuilder AddParts(AkkaConfigurationBuilder akka, string? role) =>
        AddInvoices(akka, role)
            .WithSingleton<Billing>("billing", Props.Empty, new ClusterSingletonOptions { Role = role })
            .WithShardedDaemonProcess<Mailers>(
                "mailers", 2, (_, _, _) => _ => Props.Empty, new ClusterDaemonOptions { Role = role })
            .WithProjection("sales", (_, _) => Task.CompletedTask, options => options.Role = role);

    private struct Invoices;

    private struct Broken;

    private struct Billing;

    private struct Mailers;
}
