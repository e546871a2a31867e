using System.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.KeyValue;

namespace RaftAkka.Hosting.Tests;

/// <summary>The collector belongs to the process, so no other tests may ask for the schedule.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ScheduledCollectionsTests : HostedApplication
{
    [Theory]
    [InlineData(null, null, GCLatencyMode.Interactive)]
    [InlineData(true, null, GCLatencyMode.SustainedLowLatency)]
    [InlineData(null, "true", GCLatencyMode.SustainedLowLatency)]
    [InlineData(false, "true", GCLatencyMode.Interactive)]
    public async Task A_server_schedules_collections_while_it_runs_if_code_or_configuration_asks(
        bool? inCode, string? configured, GCLatencyMode expected)
    {
        using var host = await StartAsync(
            raft => raft.ScheduleCollections = inCode,
            configured is null ? [] : [("Raft:ScheduleCollections", configured)]);
        Assert.Equal(expected, GCSettings.LatencyMode);

        await host.StopAsync();
        Assert.Equal(GCLatencyMode.Interactive, GCSettings.LatencyMode);
    }

    [Fact]
    public async Task The_schedule_lasts_until_the_last_server_stops()
    {
        using var first = await StartAsync(raft => raft.ScheduleCollections = true);
        using var second = await StartAsync(raft =>
        {
            (raft.Members["n1"], raft.DataDirectory) = (FreeAddress(), PathOf("second"));
            raft.ScheduleCollections = true;
        });

        await first.StopAsync();
        Assert.Equal(GCLatencyMode.SustainedLowLatency, GCSettings.LatencyMode);

        await second.StopAsync();
        Assert.Equal(GCLatencyMode.Interactive, GCSettings.LatencyMode);
    }

    private async Task<IHost> StartAsync(Action<RaftOptions> change, params (string, string?)[] configuration)
    {
        var host = Host(services => services.AddRaft((Action<RaftOptions>)Server + change), configuration);
        await host.StartAsync();
        await new KeyValueClient(host.Services.GetRequiredService<IRaftClient>()).GetAsync("runs");
        return host;
    }
}
