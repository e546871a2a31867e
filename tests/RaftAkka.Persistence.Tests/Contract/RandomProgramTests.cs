using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>The same random actors run on this plugin and on Akka.Persistence.Sql.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class RandomProgramTests
{
    private const int Seeds = 16;
    private const int StepsPerPhase = 25;

    [Fact]
    public async Task Random_actors_recover_and_query_the_same_on_both_plugins()
    {
        var (raft, sql) = (new RemoteRaftPlugin(), new SqlPlugin());

        var traces = await Task.WhenAll(
            RunAsync(sql, isDown => RenameTablesAsync(sql, isDown)), RunAsync(raft, raft.SetDownAsync));

        Assert.Equal(traces[0].Count, traces[1].Count);
        Assert.All(traces[0].Zip(traces[1]), line => Assert.True(
            line.Item1 == line.Item2, $"SQL:  {line.Item1}\nRaft: {line.Item2}"));
        Assert.All(
            (string[])["rejected", "write failed", "save failed", "delete failed", "snapshot", "by tag: ("],
            outcome => Assert.Contains(traces[1], line => line.Contains(outcome, StringComparison.Ordinal)));
    }

    private static async Task<List<string>> RunAsync(Plugin plugin, Func<bool, Task> setDown)
    {
        await plugin.InitializeAsync();
        try
        {
            var programs = Enumerable.Range(0, Seeds)
                .Select(seed => new RandomProgram(plugin.System, seed, isSql: plugin is SqlPlugin)).ToList();
            foreach (var program in programs) await program.RunAsync(StepsPerPhase);
            await setDown(true);
            await Task.WhenAll(programs.Select(program => program.RunInOutageAsync()));
            await setDown(false);
            foreach (var program in programs) await program.RunAsync(StepsPerPhase);

            return [.. programs.SelectMany(program => program.Trace), .. await QueryAsync(plugin, programs)];
        }
        finally
        {
            await plugin.System.Terminate();
            if (plugin is RemoteRaftPlugin) await setDown(true);
            await plugin.DisposeAsync();
        }
    }

    private static async Task<string[]> QueryAsync(Plugin plugin, List<RandomProgram> programs)
    {
        var (queries, start) = (plugin.Queries, Offset.NoOffset());
        var (byTag, byId) = ((ICurrentEventsByTagQuery)queries, (ICurrentEventsByPersistenceIdQuery)queries);
        return await Task.WhenAll([
            ShowAsync("all", ((ICurrentAllEventsQuery)queries).CurrentAllEvents(start)),
            .. RandomProgram.Tags.Select(tag => ShowAsync("by tag", byTag.CurrentEventsByTag(tag, start))),
            .. programs.Select(one => ShowAsync("by id", byId.CurrentEventsByPersistenceId(one.Id, 2, 30))),
        ]);

        async Task<string> ShowAsync(string name, Source<EventEnvelope, Akka.NotUsed> source) =>
            $"{name}: " + string.Join(' ', await source
                .Select(found => (found.PersistenceId, found.SequenceNr, found.Event))
                .RunWith(Sink.Seq<(string, long, object)>(), plugin.System.Materializer())
                .WaitAsync(Patience.Limit));
    }

    private static async Task RenameTablesAsync(SqlPlugin plugin, bool isDown)
    {
        await using var database = new SqliteConnection(
            plugin.System.Settings.Config.GetString("akka.persistence.journal.sql.connection-string"));
        await database.OpenAsync();
        await using var command = database.CreateCommand();
        if (isDown) command.CommandText = "alter table journal rename to j; alter table snapshot rename to s";
        else command.CommandText = "alter table j rename to journal; alter table s rename to snapshot";
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>A client, with a server in another actor system.</summary>
    private sealed class RemoteRaftPlugin : Plugin
    {
        private readonly string _members =
            $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";

        private string _directory = "";
        private DiaryApplication? _server;

        protected override string Name => "raft";

        public async Task SetDownAsync(bool isDown)
        {
            if (_server is not null) await _server.DisposeAsync();
            _server = null;
            if (isDown) return;

            StartServer();
            await Within.Eventually(
                "the client writes again",
                () => Akka.Persistence.Persistence.Instance.Apply(System).CheckJournalHealthAsync(""),
                health => health.Status == PersistenceHealthStatus.Healthy);
        }

        protected override Config Configure(string directory)
        {
            _directory = directory;
            StartServer();
            return ConfigurationFactory
                .ParseString($"akka.persistence.journal.raft {{ {_members}, client.timeout = 5s }}")
                .WithFallback(RaftPersistence.DefaultConfiguration());
        }

        protected override IReadJournal ReadJournalOf(ActorSystem system) =>
            system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

        private void StartServer()
        {
            _server = DiaryApplication.Start($"{DiaryApplication.At(_directory)}id = n1, {_members}");
            _server.RecoverAsync("nobody").GetAwaiter().GetResult();
        }
    }
}
