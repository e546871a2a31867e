using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests;

/// <summary>A real server has lent five books to one reader. Its next release allows two.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NewRuleTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-rule-").FullName;
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public async Task InitializeAsync()
    {
        using var host = await StartAsync(loansMax: 5);
        for (var book = 0; book < 5; book++) await LendAsync(host);
        await new RaftAdminClient(ClientOf(host)).VerifyAsync();
        await LendAsync(host);   // It is refused, and follows the digest in the log.
        await host.StopAsync();
    }

    public Task DisposeAsync()
    {
        Directory.Delete(_directory, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task After_an_orderly_stop_all_loans_stand()
    {
        using var host = await StartAsync(loansMax: 2);

        Assert.Equal(5, await LendAsync(host));
    }

    [Fact]
    public async Task Without_that_snapshot_the_server_refuses_until_the_setting_in_its_advice_is_set()
    {
        Array.ForEach(Directory.GetFiles(Path.Combine(_directory, "snapshots"), "*.raft"), File.Delete);
        Match advice;
        using (var refusing = await StartAsync(loansMax: 2))
        {
            advice = await Within.Eventually(
                "the server refuses", () => AdviceAsync(refusing), found => found.Success);
            await refusing.StopAsync();
        }

        using var host = await StartAsync(loansMax: 2, accepted: advice.Groups[1].Value);

        Assert.Equal(2, await LendAsync(host));
    }

    private static RaftClient ClientOf(IHost host) => host.Services.GetRequiredService<RaftClient>();

    private static Task<int> LendAsync(IHost host) =>
        new StateMachineClient<string, int>(ClientOf(host)).ExecuteAsync("a book", Patience.Limit);

    private static async Task<Match> AdviceAsync(IHost host)
    {
        var problems = (await ClientOf(host).StatusAsync()).Servers.SelectMany(server => server.Problems);
        return Regex.Match(string.Join('\n', problems), @"accept-replay-through = (\d+)");
    }

    private async Task<IHost> StartAsync(int loansMax, string accepted = "0")
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection([new("Raft:AcceptReplayThrough", accepted)]);
        builder.Services.AddPatience().AddRaft(options =>
        {
            (options.Cluster, options.Server, options.DataDirectory) = ("library", "n1", _directory);
            options.Members["n1"] = _address;
            options.StateMachine = () => new Loans(loansMax);
            options.Tune = Patience.ForServer;
        });
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Loans(int max) : StateMachine<int, string, int>(0)
    {
        public override int Apply(string command, CommandContext context) => State < max ? ++State : State;
    }
}
