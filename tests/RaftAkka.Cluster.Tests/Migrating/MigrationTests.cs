using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Remote.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Manual;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Migrating;

/// <summary>Follows docs/building/migrating.md with that page's own code.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class MigrationTests : IAsyncLifetime, IDisposable
{
    // The page's code reads it from the working directory.
    private const string SecretFile = "cluster.secret";

    private static readonly string[] Ids = ["ann", "bob", "eve"];

    private readonly TempFolder _folder = new();
    private readonly string[] _servers = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
    private readonly ConcurrentDictionary<string, int> _recovered = new();
    private readonly List<HostedNode> _instances = [];

    public Task InitializeAsync() => File.WriteAllTextAsync(SecretFile, ClusterSecret.NewText());

    public Task DisposeAsync() => Task.WhenAll(_instances.Select(node => node.DisposeAsync().AsTask()));

    public void Dispose()
    {
        File.Delete(SecretFile);
        _folder.Dispose();
    }

    [Fact]
    public async Task Remembered_entities_a_tagger_and_a_query_move_from_SQL_to_three_instances()
    {
        var offsetOfBob = await RunOnSqlAsync();
        _recovered.Clear();

        await using (var importer =
            await HostedNode.StartAsync(akka => Migration.AddTarget(AddSql(akka), _folder["0"])))
        {
            await Migration.ImportAsync(importer.System, SqlQueries(importer));
            Assert.Contains("remember-entities-store = ddata", await importer.ReadLogAsync());
        }

        var first = await StartMigratedAsync(0);
        await StartMigratedAsync(1);
        var third = await StartMigratedAsync(2);

        await Within.Eventually("all entities run without a message", () => _recovered.Count == Ids.Length);
        Assert.Equal([5, 5, 5], _recovered.Values);
        Assert.Equal(10, await DepositAsync(third, "ann"));
        var deposits = await ReadAsync(third, Migration.QueriesOf(third.System), offsetOfBob);
        Assert.Equal(["eve", "ann"], deposits.Select(deposit => deposit.PersistenceId));
        Assert.DoesNotContain("adapter", await first.ReadLogAsync(), StringComparison.OrdinalIgnoreCase);
    }

    private static IEventsByTagQuery SqlQueries(HostedNode node) =>
        node.System.ReadJournalFor<IEventsByTagQuery>("akka.persistence.query.journal.sql");

    private static Task<int> DepositAsync(HostedNode node, string id) =>
        node.Actor<Account>().Ask<int>(id, Patience.Limit);

    /// <summary>Reads the next two deposits.</summary>
    private static async Task<IReadOnlyList<EventEnvelope>> ReadAsync(
        HostedNode node, IEventsByTagQuery queries, Offset after) =>
        await queries.EventsByTag("deposit", after).Take(2)
            .RunWith(Sink.Seq<EventEnvelope>(), node.System.Materializer()).WaitAsync(Patience.Limit);

    private async Task<Offset> RunOnSqlAsync()
    {
        await using var old = await HostedNode.StartAsync(
            akka => AddAccounts(AddSql(akka).WithRemoting("127.0.0.1", 0).WithClustering()));
        var cluster = Akka.Cluster.Cluster.Get(old.System);
        cluster.Join(cluster.SelfAddress);
        foreach (var id in Ids) await DepositAsync(old, id);
        return (await ReadAsync(old, SqlQueries(old), Offset.NoOffset()))[1].Offset;
    }

    private async Task<HostedNode> StartMigratedAsync(int instance)
    {
        _instances.Add(await HostedNode.StartAsync(akka =>
        {
            akka.AddHocon($"akka.raft-cluster.address = \"{_servers[instance]}\"", HoconAddMode.Prepend)
                .AddHocon(PatientApplication.Elections, HoconAddMode.Prepend);
            Migration.AddCluster(akka, _folder[$"{instance}"], string.Join(',', _servers));
            AddAccounts(akka);
        }));
        return _instances[^1];
    }

    private void AddAccounts(AkkaConfigurationBuilder akka) => akka
        .AddHocon(
            $$"""
            akka.cluster.sharding {
              waiting-for-state-timeout = {{Patience.Limit.TotalSeconds}} s
              updating-state-timeout = {{Patience.Limit.TotalSeconds}} s
            }
            """,
            HoconAddMode.Prepend)
        .WithShardRegion<Account>(
            "accounts", id => Props.Create(() => new Account(id, _recovered)),
            HashCodeMessageExtractor.Create(4, message => message as string),
            new ShardOptions { RememberEntities = true });

    private AkkaConfigurationBuilder AddSql(AkkaConfigurationBuilder akka)
    {
        var database = $"""
            connection-string = {HoconPath.Quoted($"Data Source={_folder["old.db"]};Pooling=False")}
            provider-name = "SQLite.MS"
            circuit-breaker.call-timeout = {Patience.Limit.TotalSeconds} s
            """;
        var settings = $$"""
            akka.persistence {
              journal.plugin = akka.persistence.journal.sql
              snapshot-store.plugin = akka.persistence.snapshot-store.sql
              journal.sql {
                {{database}}
                event-adapters.tagger = "{{typeof(Migration.Tagger).AssemblyQualifiedName}}"
                event-adapter-bindings { "{{typeof(Migration.Deposited).AssemblyQualifiedName}}" = tagger }
              }
              snapshot-store.sql { {{database}} }
              query.journal.sql { {{database}} }
            }
            """;
        var defaults = (Config)Type.GetType("Akka.Persistence.Sql.SqlPersistence, Akka.Persistence.Sql")!
            .GetField("DefaultConfiguration")!.GetValue(null)!;
        return akka.AddHocon(settings, HoconAddMode.Prepend).AddHocon(defaults, HoconAddMode.Append);
    }

    private sealed class Account : ReceivePersistentActor
    {
        private int _total;

        public Account(string id, ConcurrentDictionary<string, int> recovered)
        {
            PersistenceId = id;
            Recover<Migration.Deposited>(deposit => _total += deposit.Amount);
            Recover<RecoveryCompleted>(_ => { recovered.TryAdd(id, _total); });
            Command<string>(_ =>
                Persist(new Migration.Deposited(5), deposit => Sender.Tell(_total += deposit.Amount)));
        }

        public override string PersistenceId { get; }
    }
}
