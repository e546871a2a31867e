using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting.Leadership;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;

namespace RaftAkka.Hosting.Tests.Leadership;

/// <summary>A leader service in three applications.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LeaderServiceTests : HostedApplication
{
    private readonly string[] _addresses = [FreeAddress(), FreeAddress(), FreeAddress()];
    private readonly Channel<Run> _runs = Channel.CreateUnbounded<Run>();

    [Fact]
    public async Task The_service_runs_on_the_leader_and_moves_to_the_next_one_with_a_greater_fencing_token()
    {
        IHost[] hosts = [.. Enumerable.Range(1, 3).Select(Application)];
        await Task.WhenAll(hosts.Select(host => host.StartAsync()));

        var first = await _runs.Reader.ReadAsync();
        var leader = hosts[int.Parse(first.Server.Value[1..], System.Globalization.CultureInfo.InvariantCulture) - 1];
        Assert.True(leader.Services.GetRequiredService<ILeadership>().Current.IsLeader);
        await leader.StopAsync();
        Assert.True(first.HasEnded);

        var second = await _runs.Reader.ReadAsync();
        Assert.NotEqual(first.Server, second.Server);
        Assert.True(second.FencingToken > first.FencingToken);
        await Task.WhenAll(hosts.Select(host => host.StopAsync()));
        Array.ForEach(hosts, host => host.Dispose());
    }

    [Fact]
    public async Task Every_listener_sees_each_change_of_the_leader()
    {
        using var host = Host(services => services.AddRaft(Server));
        var leadership = host.Services.GetRequiredService<ILeadership>();
        var seen = Task.WhenAll(FirstLeaderAsync(leadership), FirstLeaderAsync(leadership));

        await host.StartAsync();

        Assert.All(await seen, leader => Assert.Equal(new ServerId("n1"), leader));
        await host.StopAsync();
    }

    private static async Task<ServerId> FirstLeaderAsync(ILeadership leadership)
    {
        await foreach (var change in leadership.ChangesAsync())
            if (change.Leader is { } leader) return leader;
        throw new InvalidOperationException("The changes never end.");
    }

    private IHost Application(int number) => Host(services => services
        .AddSingleton(_runs)
        .AddRaft(options =>
        {
            options.Cluster = "reports";
            options.Server = $"n{number}";
            for (var n = 1; n <= 3; n++) options.Members[$"n{n}"] = _addresses[n - 1];
            options.DataDirectory = PathOf($"n{number}");
            options.StateMachine = () => new KeyValueMachine();
        })
        .AddLeaderService<Reports>(stopTimeout: TimeSpan.Zero));

    private sealed class Run(ServerId server, long fencingToken)
    {
        public ServerId Server => server;

        public long FencingToken => fencingToken;

        public bool HasEnded { get; set; }
    }

    private sealed class Reports(Channel<Run> runs, ILeadership leadership) : ILeaderService
    {
        public async Task RunAsync(long fencingToken, CancellationToken stoppingToken)
        {
            var run = new Run(leadership.Current.Server, fencingToken);
            var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = stoppingToken.Register(stop.SetResult);
            runs.Writer.TryWrite(run);
            await stop.Task;
            run.HasEnded = true;
        }
    }
}
