using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Checks;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>Real servers give a journal's events their column family only after a whole rollout.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EventFamilyRolloutTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly IHost[] _hosts = new IHost[2];
    private readonly string[] _addresses = [.. FreePorts.Find(2).Select(port => $"127.0.0.1:{port}")];
    private long _events;

    private RaftClient Client => _hosts[0].Services.GetRequiredService<RaftClient>();

    public Task InitializeAsync() => Task.WhenAll(
        StartAsync(0, () => new JournalMachine()), StartAsync(1, () => new JournalOfLevel2()));

    [Fact]
    public async Task No_server_has_the_family_before_the_last_is_upgraded_and_then_all_get_it()
    {
        Assert.DoesNotContain(true, await WriteAndSeeFamiliesAsync());

        await _hosts[1].StopAsync();
        _hosts[1].Dispose();
        await StartAsync(1, () => new JournalMachine());

        await Within.Eventually("both have it", WriteAndSeeFamiliesAsync, have => have is [true, true]);
        await Within.Eventually(
            "both are equal", () => new RaftAdminClient(Client).VerifyAsync(), all => all.AreEqual);
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        foreach (var host in _hosts) host.Dispose();
    }

    public void Dispose() => _folder.Dispose();

    private async Task<bool[]> WriteAndSeeFamiliesAsync()
    {
        await Client.ExecuteAsync(
            DirectJournal.WriteOf("a", known: _events, (++_events, 10, [])).Encode(), Patience.Limit);
        await Within.Eventually(
            "both have applied the event", () => Client.StatusAsync(),
            all => all.Servers.Select(one => one.Status?.AppliedIndex).Distinct().ToArray() is [not null]);
        return await Task.WhenAll(_addresses.Select(async (address, server) =>
        {
            await Client.TakeSnapshotAsync(address, Patience.Limit);
            var checkpoints = Directory.GetDirectories(_folder[$"n{server}/state"], "checkpoint-*");
            return CheckpointContents.ReadAndCheck(checkpoints.Max(StringComparer.Ordinal)!).HasTwoFamilies;
        }));
    }

    private Task StartAsync(int server, Func<IStateMachine> machine)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddRaft(raft =>
        {
            (raft.Cluster, raft.Server) = ("rollout", $"n{server}");
            raft.DataDirectory = _folder[$"n{server}"];
            foreach (var (member, address) in _addresses.Index()) raft.Members[$"n{member}"] = address;
            raft.StateMachine = machine;
            raft.Tune = Patience.ForServer;
        });
        return (_hosts[server] = builder.Build()).StartAsync();
    }

    /// <summary>Reports the level of release 0.4.0.</summary>
    private sealed class JournalOfLevel2() : MachineDecorator(new JournalMachine()), IFeatureLevels
    {
        public byte FeatureLevelMax => 2;

        public byte FeatureLevelOf(ReadOnlySpan<byte> command) => RequestFrame.FeatureLevelOf(command);
    }
}
