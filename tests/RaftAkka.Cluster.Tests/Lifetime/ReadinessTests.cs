using System.Diagnostics;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Cluster.Tests.HandOver;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>One embedded node in this process. The process tests send the signals.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReadinessTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_that_stops_is_not_ready_and_serves_until_its_host_stops_the_actors()
    {
        using var host = await StartAsync("");
        var system = host.Services.GetRequiredService<ActorSystem>();
        await Within.Eventually("ready", () => HealthOf(host), seen => seen.Status == HealthStatus.Healthy);

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal("This node is stopping.", (await HealthOf(host)).Description);
        Assert.Equal(1, await CountingEntity.AddAsync(host, "a"));
        Assert.False(system.Settings.Config.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook"));
        Assert.Equal(
            TimeSpan.FromSeconds(40),
            CoordinatedShutdown.Get(system).Timeout(CoordinatedShutdown.PhaseActorSystemTerminate));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_node_is_not_ready_while_its_region_has_no_coordinator()
    {
        using var host = await StartAsync($$"""
            akka.loglevel = OFF
            akka.cluster.singleton.use-lease = refused-lease
            {{RefusedLease.Section}}
            """);

        var health = await Within.Eventually(
            "the node is up", () => HealthOf(host),
            seen => seen.Description?.Contains("region", StringComparison.Ordinal) ?? false);

        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_program_that_waits_only_for_its_actor_system_ends_after_the_hosts_whole_timeout()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        var timeout = TimeSpan.FromSeconds(2);
        builder.Services.AddPatientAkka("shop", akka => akka
            .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend).WithRaftCluster(_folder.Path));
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = timeout);
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var clock = Stopwatch.StartNew();
        var servedFor = TimeSpan.Zero;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "note", () =>
        {
            servedFor = clock.Elapsed;
            return Task.FromResult(Akka.Done.Instance);
        });

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        // Hosted services may use the actors for all that time. A slow machine only adds to it.
        await system.WhenTerminated.WaitAsync(Patience.Limit);
        Assert.True(servedFor > 0.9 * timeout, $"The actors were stopped after {servedFor}.");
        Assert.IsType<CoordinatedShutdown.ClrExitReason>(CoordinatedShutdown.Get(system).ShutdownReason);
    }

    [Theory, InlineData("soon", "'soon'"), InlineData("2 h", "expected 0 s to 1 h")]
    public async Task A_wrong_delay_stops_the_start(string delay, string expected)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync($"akka.raft-cluster.stop-delay = {delay}"));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<HealthReportEntry> HealthOf(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == "raft-cluster")).Entries["raft-cluster"];

    private Task<IHost> StartAsync(string hocon) => CountingEntity.StartAsync(
        akka => akka.AddHocon($"{hocon}\nakka.log-dead-letters = off", HoconAddMode.Prepend)
            .WithRaftCluster(_folder.Path));
}
