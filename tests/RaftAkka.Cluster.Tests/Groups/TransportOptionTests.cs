using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Groups;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class TransportOptionTests : IAsyncLifetime, IDisposable
{
    private const string Ours = "RaftAkka.Tcp.", Akkas = "Akka.Remote.Transport.DotNetty.";
    private const string Ssl = "akka.remote.dot-netty.tcp.enable-ssl = on";
    private const string Cure = "set UseRaftTransport to false";

    private static readonly string[] Entities = [.. Enumerable.Range(0, 12).Select(number => $"e{number}")];

    private readonly TempFolder _folder = new();
    private readonly string[] _addresses = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
    private readonly IHost?[] _instances = new IHost?[3];
    private int _additions;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(Enumerable.Range(0, 3).Select(StopAsync));

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_rolling_deploy_turns_it_on_and_another_turns_it_off()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => StartAsync(number, option: null, Akkas)));
        await AddThroughEachInstanceAsync();

        await DeployAsync(option: true, Ours);
        await DeployAsync(option: false, Akkas);
    }

    [Fact]
    public async Task With_Akkas_TLS_the_start_fails_and_names_the_cure()
    {
        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => CountingEntity.StartAsync(akka => WithOption(akka.AddHocon(Ssl, HoconAddMode.Append))));

        Assert.Contains(Cure, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TLS_that_is_added_after_the_option_also_fails_the_start_before_anything_is_stored()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => CountingEntity.StartAsync(akka => WithOption(akka).AddHocon(Ssl, HoconAddMode.Append)));

        Assert.Contains(Cure, $"{failure}", StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    private static ActorSystem SystemOf(IHost? host) => host!.Services.GetRequiredService<ActorSystem>();

    private AkkaConfigurationBuilder WithOption(AkkaConfigurationBuilder akka) => Copies.Quiet(akka)
        .WithRaftCluster(all => (all.DataDirectory, all.UseRaftTransport) = (_folder["data"], true));

    private async Task DeployAsync(bool option, string transport)
    {
        for (var number = 0; number < _instances.Length; number++)
        {
            await StopAsync(number);
            await StartAsync(number, option, transport);
            await AddThroughEachInstanceAsync();
        }
    }

    // An entity lives on one instance, so two of its three additions cross the network.
    private async Task AddThroughEachInstanceAsync()
    {
        await Within.Eventually("each instance sees three members up", () => _instances.All(host =>
            Akka.Cluster.Cluster.Get(SystemOf(host)).State.Members
                .Count(member => member.Status == Akka.Cluster.MemberStatus.Up) == 3));
        foreach (var host in _instances)
        {
            var counts = await Task.WhenAll(Entities.Select(id => CountingEntity.AddAsync(host!, id)));
            Assert.Equal([++_additions], counts.Distinct());
        }
    }

    private async Task StartAsync(int number, bool? option, string transport)
    {
        // A rebalance could drop a request to these plain actors.
        _instances[number] = await CountingEntity.StartAsync(akka => akka
            .AddHocon(PatientApplication.Elections, HoconAddMode.Prepend)
            .AddHocon("akka.cluster.sharding.rebalance-interval = 3600 s", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (_folder[$"{number}"], _addresses[number]);
                options.Servers.Add(string.Join(',', _addresses));
                options.UseRaftTransport = option;
            }));

        var tcp = SystemOf(_instances[number]).Settings.Config.GetConfig("akka.remote.dot-netty.tcp");
        Assert.StartsWith(transport, tcp.GetString("transport-class"), StringComparison.Ordinal);
    }

    private async Task StopAsync(int number)
    {
        using var host = Interlocked.Exchange(ref _instances[number], null);
        if (host is not null) await host.StopAsync();
    }
}
