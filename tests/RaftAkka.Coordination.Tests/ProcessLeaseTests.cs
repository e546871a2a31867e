using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Coordination.Tests.Contract;
using RaftAkka.Coordination.Tests.Nodes;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Coordination.Tests;

/// <summary>The contract over a server process, with real time and TCP. The owners are clients in this process.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class ProcessLeaseTests
{
    // The cases run side by side, because six of them last as long as a lease.
    [Fact]
    public Task The_contract_holds() => Task.Run(async () =>
    {
        using var network = new ProxyNetwork(() => FreePorts.Find(1)[0]);
        using var servers = new ExternalServers(network, count: 1);
        await servers.WaitUntilReadyAsync();
        var settings = Patience.ForClient(new RaftClientSettings
        {
            Cluster = new ClusterId(ExternalServers.ClusterName), Seeds = [.. servers.Ports.Select(port => port.Address)],
        });
        var cleanUp = new List<Func<Task>>();
        try
        {
            var cases = new List<Func<Task>>();
            foreach (var name in LeaseContract.Cases)
            {
                var contract = new LeaseContract(
                    await OwnerAsync(name), await OwnerAsync(name), TimeProvider.System, tolerance: TimeSpan.FromSeconds(5));
                cases.Add(() => contract.RunAsync(name).WaitAsync(Patience.Limit));
            }

            await Task.WhenAll(cases.Select(run => run()));
        }
        finally
        {
            await Task.WhenAll(cleanUp.Select(stop => stop()));
        }

        async Task<RaftLeaseOwner> OwnerAsync(string prefix)
        {
            var host = network.AddHost();
            var system = ActorSystem.Create("raftakka-client", ConfigurationFactory.ParseString(Patience.Akka + "akka.loggers = []")
                .WithFallback(ClientSystem.ConfigOf(host, Config.Empty)));
            var client = RaftClient.Start(system, settings);
            var owner = new RaftLeaseOwner(client, TimeProvider.System, prefix, isCut => network.Cut([host], servers.Hosts, isCut));
            cleanUp.Add(async () =>
            {
                await client.StopAsync();
                await owner.Store.DisposeAsync();
                await system.Terminate();
            });
            await new KeyValueClient(client).PutAsync("connected", host);
            return owner;
        }
    });
}
