using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Remote.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Persistence;

namespace Wallets;

/// <summary>What forms the cluster and stores the events.</summary>
internal interface IBackend
{
    /// <summary>The name of the health check for readiness.</summary>
    string ReadinessCheck { get; }

    void AddTo(AkkaConfigurationBuilder akka);

    ICurrentEventsByPersistenceIdQuery QueriesOf(ActorSystem system);
}

/// <summary>Without servers, the copy is alone, with an embedded node.</summary>
internal class RaftBackend(string data, string? servers, string address) : IBackend
{
    public string ReadinessCheck => "raft-cluster";

    public virtual void AddTo(AkkaConfigurationBuilder akka) =>
        _ = servers is null ? akka.WithRaftCluster(data) : akka.WithRaftCluster(data, servers, address);

    public ICurrentEventsByPersistenceIdQuery QueriesOf(ActorSystem system) =>
        system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
}

/// <summary>The service without storage: Akka.Cluster with seed nodes, and events in memory.</summary>
internal class MemoryBackend(string seeds, string address) : IBackend
{
    public string ReadinessCheck => "akka.cluster.join";

    public virtual void AddTo(AkkaConfigurationBuilder akka)
    {
        var own = System.Net.IPEndPoint.Parse(address);
        akka.WithRemoting($"{own.Address}", own.Port)
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [.. seeds.Split(',').Select(seed => $"akka.tcp://wallets@{seed}")],
            })
            .WithAkkaClusterReadinessCheck();
    }

    public virtual ICurrentEventsByPersistenceIdQuery QueriesOf(ActorSystem system) =>
        throw new NotSupportedException("Without --Data or --Postgres, the service has no queries.");
}

/// <summary>The same cluster with Akka.Persistence.Sql on PostgreSQL.</summary>
internal sealed class StockBackend(string connection, string seeds, string address)
    : MemoryBackend(seeds, address)
{
    public override void AddTo(AkkaConfigurationBuilder akka)
    {
        base.AddTo(akka);
        var database = $$"""{ connection-string = "{{connection}}", provider-name = "PostgreSQL.15" }""";
        akka
            .AddHocon(
                $$"""
                akka.persistence {
                  journal.plugin = akka.persistence.journal.sql
                  journal.sql {{database}}
                  snapshot-store.plugin = akka.persistence.snapshot-store.sql
                  snapshot-store.sql {{database}}
                  query.journal.sql {{database}}
                }
                """,
                HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append);
    }

    public override ICurrentEventsByPersistenceIdQuery QueriesOf(ActorSystem system) =>
        system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
}
