using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Etcd;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;

namespace Manual;

/// <summary>The example of docs/building/etcd.md.</summary>
internal static class EtcdInApplication
{
    public static void Configure(IServiceCollection services)
    {
        services.AddRaft(raft => raft.StateMachine = () => new KeyValueMachine())
            .AddEtcdEndpoint(etcd => etcd.Listen = "127.0.0.1:2379");
    }
}
