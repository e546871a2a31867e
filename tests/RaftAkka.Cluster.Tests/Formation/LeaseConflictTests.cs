using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Cluster.Tests.Lifetime;

using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class LeaseConflictTests
{
    private readonly RecordedLog _log = new();
    private readonly HashSet<string> _wanted = ["scheduler"];
    private readonly Dictionary<string, HashSet<string>> _up =
        new() { ["a"] = ["billing"], ["b"] = ["shipping"] };
    private readonly LeaseConflicts _conflicts;

    public LeaseConflictTests() =>
        _conflicts = new(_up["b"], owner => _up.GetValueOrDefault(owner), _wanted.Contains, _log);

    [Fact]
    public void A_conflict_ends_without_another_attempt_when_the_holder_leaves()
    {
        _conflicts.OnAttempt("scheduler", "a");

        _up.Remove("a");

        Assert.Empty(_conflicts.Problems());
    }

    [Fact]
    public void A_conflict_ends_when_this_instance_stops_its_singleton()
    {
        _conflicts.OnAttempt("scheduler", "a");

        _wanted.Clear();

        Assert.Empty(_conflicts.Problems());
    }

    [Fact]
    public void A_conflict_is_logged_once_and_lasts_until_the_lease_is_free()
    {
        _conflicts.OnAttempt("scheduler", "a");
        _conflicts.OnAttempt("scheduler", "a");

        Assert.Contains("'scheduler': a, with the roles [billing], holds it", Assert.Single(_log.Lines));
        Assert.Single(_conflicts.Problems());

        _conflicts.OnAttempt("scheduler", holder: null);

        Assert.Empty(_conflicts.Problems());
    }

    [Theory]
    [InlineData("b")]
    [InlineData("leaving")]
    public void A_holder_that_has_the_same_roles_or_is_not_up_is_no_conflict(string holder)
    {
        _conflicts.OnAttempt("scheduler", holder);

        Assert.Empty(_log.Lines);
        Assert.Empty(_conflicts.Problems());
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
    public async Task The_health_check_names_a_singleton_and_a_region_that_another_role_runs()
    {
        await using var copies = new Copies();
        await (await copies.StartAsync(0)).AwaitHealthAsync("raft-cluster", Healthy);
        var billing = await copies.StartAsync(1, akka => AddParts(akka, "billing"));
        await billing.Services.GetRequiredService<ActorRegistry>().Get<Echo>().Ask("runs", Patience.Limit);
        await billing.AwaitHealthAsync("raft-cluster", Healthy);

        var shipping = await copies.StartAsync(2, akka => AddParts(akka, "shipping"));

        // A region without its coordinator delays the start.
        await shipping.AwaitHealthAsync(
            "raft-cluster", Unhealthy, "/scheduler'", "/jobsCoordinator'", "[billing], holds it");

        var manager = await shipping.Services.GetRequiredService<ActorSystem>()
            .ActorSelection("/user/scheduler").ResolveOne(Patience.Limit);
        await manager.GracefulStop(Patience.Limit);
        var report = await shipping.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.DoesNotContain("/scheduler'", report.Entries["raft-cluster"].Description);

        await copies.StopAsync(billing);
        await shipping.AwaitHealthAsync("raft-cluster", Healthy);
    }

    private static void AddParts(AkkaConfigurationBuilder akka, string role) => akka
        .WithClustering(new ClusterOptions { Roles = [role] })
        .WithSingleton<Echo>("scheduler", Echo.Props, new ClusterSingletonOptions { Role = role })
        .WithShardRegion<LeaseConflictTests>(
            "jobs", _ => Echo.Props, HashCodeMessageExtractor.Create(1, message => message as string),
            new ShardOptions { Role = role });
}
