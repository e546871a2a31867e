using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Links;

/// <summary>Reads and chooses the leaders of the service's two groups, as an operator would.</summary>
internal sealed class GroupLeaders(DeploySetup setup, string ownHost) : IDisposable
{
    public const string Store = "leases";
    public const string Journal = "raft";

    private readonly ActorSystem _system = ActorSystem.Create("admin", ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = {{ownHost}}, port = 0 }
        raft.secret-file = {{(setup.SecretFile is { } file ? HoconPath.Quoted(file) : "off")}}
        """).WithFallback(ReferenceConfig.Default));

    public async Task MoveAsync(string group, int copy)
    {
        await using var raft = Connect(group);
        await Within.Eventually(
            $"copy {copy} leads the group {group}", () => TryMoveAsync(raft, copy), leads => leads);
    }

    /// <summary>Waits for a leader, and returns its term.</summary>
    public async Task<long> TermOfAsync(string group)
    {
        await using var raft = Connect(group);
        var status = await Within.Eventually(
            $"the group {group} has a leader", () => raft.StatusAsync(), seen => seen.Leader is not null);
        return status.Term.Value;
    }

    public void Dispose() => _system.Dispose();

    private RaftClient Connect(string group) => RaftClient.Start(_system, new RaftClientSettings
    {
        Cluster = new ClusterId("wallets"),
        Group = new GroupName(group),
        Seeds = [.. setup.Hosts.Take(DeploySetup.Servers).Select(host => host.Cluster)],
    });

    private async Task<bool> TryMoveAsync(RaftClient raft, int copy)
    {
        var status = await raft.StatusAsync();
        var server = status.Servers.FirstOrDefault(one => one.Address == setup.Hosts[copy].Cluster)?.Server;
        if (server is null) return false;
        if (status.Leader == server) return true;

        Task transfer = new RaftAdminClient(raft).TransferAsync(server);
        await transfer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return false;
    }
}
