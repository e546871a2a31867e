using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class RaftHealthTests : HostedApplication
{
    [Fact]
    public async Task A_server_that_has_applied_everything_is_live_and_ready()
    {
        using var host = Application(Server);
        await host.StartAsync();
        await host.Services.GetRequiredService<IKeyValueClient>().PutAsync("greeting", "hello");   // Now there is a leader.

        Assert.Equal((HealthStatus.Healthy, HealthStatus.Healthy), await CheckAsync(host));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_server_without_a_majority_is_live_but_not_ready()
    {
        using var host = Application(options =>
        {
            Server(options);
            options.Members["n2"] = FreeAddress();   // Nobody listens there.
        });
        await host.StartAsync();

        Assert.Equal((HealthStatus.Healthy, HealthStatus.Unhealthy), await CheckAsync(host));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_failed_server_is_not_live_and_can_stop_the_application_with_its_reason()
    {
        File.WriteAllText(PathOf("file"), "in the way");
        using var host = Application(options =>
        {
            Server(options);
            options.DataDirectory = PathOf(Path.Combine("file", "n1"));
            options.StopApplicationOnFailure = true;
        });
        var stopping = new TaskCompletionSource();
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(stopping.SetResult);

        await host.StartAsync();
        await stopping.Task;

        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Unhealthy), await CheckAsync(host));
        var reason = await Assert.ThrowsAnyAsync<Exception>(() => host.StopAsync());
        Assert.Contains("Raft server n1 failed", reason.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_is_degraded_while_its_snapshots_fail()
    {
        using var host = Application(options =>
        {
            Server(options);
            options.StateMachine = () => new Numbers();
        });
        await host.StartAsync();
        var client = host.Services.GetRequiredService<RaftClient>();
        var numbers = new StateMachineClient<bool, bool>(client);
        var server = (await client.StatusAsync(Patience.Limit)).Servers[0].Address;

        await numbers.ExecuteAsync(true);
        await Assert.ThrowsAsync<SnapshotFailedException>(() => client.TakeSnapshotAsync(server));
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Degraded), await CheckAsync(host));

        await numbers.ExecuteAsync(false);
        await client.TakeSnapshotAsync(server);
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Healthy), await CheckAsync(host));
        await host.StopAsync();
    }

    // No snapshot can hold a query over another part of the state.
    private sealed class Numbers() : StateMachine<(List<int> All, IEnumerable<int> Odd), bool, bool>(([1, 2], []))
    {
        public override bool Apply(bool command, CommandContext context)
        {
            State = (State.All, command ? State.All.Where(int.IsOddInteger) : []);
            return command;
        }
    }

    private static IHost Application(Action<RaftOptions> configure) => Host(services =>
    {
        services.AddRaft(configure).AddTypedClient<IKeyValueClient, KeyValueClient>();
        services.AddHealthChecks().AddRaft();
    });

    private static async Task<(HealthStatus Live, HealthStatus Ready)> CheckAsync(IHost host)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return (report.Entries["raft-live"].Status, report.Entries["raft-ready"].Status);
    }
}
