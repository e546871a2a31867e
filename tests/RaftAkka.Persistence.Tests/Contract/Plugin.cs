using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using RaftAkka.JournalTesting;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>
/// Where Akka.Persistence.Sql differs from the contract. This project's plugin skips no test.
/// </summary>
public enum Differs
{
    InWriters,
    InManifestsOfAdapters,
    InLowerBounds,
    InIdsOfSnapshots,
    InAdaptersForQueriesOfAnId,
    InLongQueries,
}

/// <summary>
/// An actor system with one persistence plugin. The tests of a plugin share it and run one at a time, each
/// with ids and tags of its own.
/// </summary>
public abstract class Plugin : IAsyncLifetime
{
    private const string Types = "RaftAkka.Persistence.Tests.Contract";
    private const string Assembly = "RaftAkka.Persistence.Tests";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("raftakka-test-");

    public ActorSystem System { get; private set; } = null!;

    public IReadJournal Queries { get; private set; } = null!;

    /// <summary>What the current queries have returned before the first write.</summary>
    public IReadOnlyList<object> FoundWhenEmpty { get; private set; } = [];

    /// <summary>The last part of the plugin's paths in the configuration.</summary>
    protected abstract string Name { get; }

    public async Task InitializeAsync()
    {
        Config common = $$"""
            akka.loglevel = OFF
            akka.stdout-loglevel = OFF
            akka.actor.serializers {
              by-type = "{{Types}}.ByTypeSerializer, {{Assembly}}"
              by-manifest = "{{Types}}.ByManifestSerializer, {{Assembly}}"
            }
            akka.actor.serialization-bindings {
              "{{Types}}.ByType, {{Assembly}}" = by-type
              "{{Types}}.Unserializable, {{Assembly}}" = by-type
              "{{Types}}.ByManifest, {{Assembly}}" = by-manifest
              "{{Types}}.WithActor, {{Assembly}}" = by-manifest
            }
            akka.persistence {
              publish-plugin-commands = on
              journal.plugin = akka.persistence.journal.{{Name}}
              snapshot-store.plugin = akka.persistence.snapshot-store.{{Name}}
              journal.{{Name}} {
                event-adapters.splitting = "{{Types}}.SplittingAdapter, {{Assembly}}"
                event-adapter-bindings { "{{Types}}.Sentence, {{Assembly}}" = splitting }
              }
            }
            """;
        var own = Configure(_data.FullName.Replace('\\', '/'));
        System = ActorSystem.Create(
            "contract", common.WithFallback(own).WithFallback(DiaryApplication.Limits));

        // The first call of a plugin creates its tables, or starts its server.
        var calls = new PluginCalls(System);
        await calls.ReplayAsync("nobody");
        await calls.LoadAsync("nobody", SnapshotSelectionCriteria.Latest);
        Queries = ReadJournalOf(System);
        FoundWhenEmpty = await ((ICurrentAllEventsQuery)Queries).CurrentAllEvents(Offset.NoOffset())
            .Select(object (envelope) => envelope)
            .Concat(((ICurrentPersistenceIdsQuery)Queries).CurrentPersistenceIds().Select(object (id) => id))
            .RunWith(Sink.Seq<object>(), System.Materializer()).WaitAsync(Patience.Limit);
    }

    public async Task DisposeAsync()
    {
        await System.Terminate();
        SqliteConnection.ClearAllPools();
        _data.Delete(recursive: true);
    }

    /// <summary>Skips a test that this plugin is known to fail.</summary>
    public virtual void SkipIfIt(Differs difference)
    {
    }

    protected abstract Config Configure(string directory);

    protected abstract IReadJournal ReadJournalOf(ActorSystem system);
}

/// <summary>This project's plugin, with an embedded server.</summary>
public sealed class RaftPlugin : Plugin
{
    protected override string Name => "raft";

    protected override Config Configure(string directory) => ConfigurationFactory
        .ParseString($"akka.persistence.journal.raft.data-directory = \"{directory}\"")
        .WithFallback(RaftPersistence.DefaultConfiguration());

    protected override IReadJournal ReadJournalOf(ActorSystem system) =>
        system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
}

/// <summary>Akka.Persistence.Sql on SQLite, which shows that the tests ask for Akka's contract.</summary>
public sealed class SqlPlugin : Plugin
{
    protected override string Name => "sql";

    public override void SkipIfIt(Differs difference) =>
        throw new SkipException($"Akka.Persistence.Sql {Describe(difference)}");

    private static string Describe(Differs difference) => difference switch
    {
        Differs.InWriters => "stores an id of the journal in place of the writer's.",
        Differs.InManifestsOfAdapters => "gives an event adapter an empty manifest.",
        Differs.InLowerBounds => "ignores the lower bounds of a snapshot's criteria.",
        Differs.InIdsOfSnapshots => "lists only the ids that have events.",
        Differs.InAdaptersForQueriesOfAnId => "applies no event adapter in the query of an id.",
        Differs.InLongQueries => "may also return later events if a current query has several pages.",
        _ => throw new ArgumentOutOfRangeException(nameof(difference)),
    };

    protected override Config Configure(string directory)
    {
        // In this mode a reader does not make a writer wait for SQLite's next attempt.
        using var setup = new SqliteConnection($"Data Source={directory}/journal.db");
        setup.Open();
        using var command = new SqliteCommand("pragma journal_mode = wal", setup);
        command.ExecuteNonQuery();

        var database = $"""
            connection-string = "{setup.ConnectionString}"
            provider-name = "SQLite.MS"
            circuit-breaker.max-failures = 1000
            circuit-breaker.call-timeout = {Patience.Limit.TotalSeconds} s
            """;
        return ConfigurationFactory.ParseString($$"""
            akka.persistence {
              journal.sql {
                {{database}}
                parallelism = 1
              }
              snapshot-store.sql {
                {{database}}
              }
              query.journal.sql {
                {{database}}
                write-plugin = akka.persistence.journal.sql
                refresh-interval = 50ms
                journal-sequence-retrieval.query-delay = 50ms
              }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
    }

    protected override IReadJournal ReadJournalOf(ActorSystem system) =>
        system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
}
