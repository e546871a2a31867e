using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Plugins.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

public sealed class JournalImportTests : IDisposable
{
    private static readonly string Adapters =
        $$"""
        event-adapters.words = "{{typeof(EmbeddedJournalTests.Words).AssemblyQualifiedName}}"
        event-adapter-bindings { "System.String" = words }
        """;

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_SQL_journal_is_copied_with_its_order_tags_numbers_and_snapshots()
    {
        EventEnvelope[] before;
        await using (var old = WithSql(Adapters))
        {
            IActorRef a = old.Open("a"), b = old.Open("b");
            await SendAsync(a, "red apple");
            await SendAsync(b, "gone", "red car");
            await SendAsync(a, "pear", new Diary.Save(7), "plum");
            await SendAsync(b, new Diary.Forget(1));
            await old.WriteAsync("emptied", "one", "two", new Diary.Save(8), "three", new Diary.Forget(3));
            before = await old.AllAsync(SqlQueries(old).CurrentAllEvents(Offset.NoOffset()));
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync(old));
            Assert.Contains("has event adapters", refusal.Message, StringComparison.Ordinal);
        }

        await using (var copier = WithSql(""))
        {
            Assert.Equal(new JournalImportResult(4, 3, 2), await ImportAsync(copier));
            await copier.WriteAsync("b", 5);
            Assert.Equal(1, (await ImportAsync(copier)).Events);
        }

        await using var application = Start(At(_folder["raft"]) + Adapters);
        var after = await application.AllAsync(application.Queries.CurrentAllEvents());
        Assert.Equal(before.Select(Facts), after[..^1].Select(Facts));
        Assert.Equal([7, ":plum"], await application.RecoverAsync("a"));
        Assert.Equal([8], await application.RecoverAsync("emptied"));
        Assert.Equal(4L, await application.WriteAsync("emptied", "four"));

        static string Facts(EventEnvelope found) =>
            $"{found.PersistenceId} {found.SequenceNr} {found.Event} {found.Timestamp} "
            + $"{string.Join(',', found.Tags.Order())}";
    }

    // Akka.Persistence.Sql does not store them.
    [Fact]
    public async Task The_manifests_of_adapters_are_copied()
    {
        await using (var old = Start(At(_folder["old"]) + Adapters)) await old.WriteAsync("a", "plum");
        await using (var copier = Start(At(_folder["old"]), $"new {{ {At(_folder["new"])} }}"))
            await new JournalImport(
                copier.Queries, RaftPersistence.JournalPluginId, null)
            { TargetPluginId = "new" }
                .RunAsync(copier.System).WaitAsync(Within.Deadline);

        await using var application = Start(At(_folder["new"]) + Adapters);

        Assert.Equal(["v1:plum"], await application.RecoverAsync("a"));
    }

    [Fact]
    public async Task A_target_with_events_of_its_own_is_refused()
    {
        await using (var early = Start(At(_folder["new"]))) await early.WriteAsync("a", "new");
        await using var copier = Start(At(_folder["old"]), $"new {{ {At(_folder["new"])} }}");
        await copier.WriteAsync("a", "one", "two");
        var import = new JournalImport(copier.Queries, RaftPersistence.JournalPluginId, null)
        {
            TargetPluginId = "new",
        };

        var refusal =
            await Assert.ThrowsAsync<InvalidOperationException>(() => import.RunAsync(copier.System));

        Assert.Contains("not from the source", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static SqlReadJournal SqlQueries(DiaryApplication application) =>
        application.System.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);

    private static Task<JournalImportResult> ImportAsync(DiaryApplication application) =>
        new JournalImport(
            SqlQueries(application), "akka.persistence.journal.sql", "akka.persistence.snapshot-store.sql")
        {
            MoreIds = ["emptied"],
        }.RunAsync(application.System).WaitAsync(Within.Deadline);

    private DiaryApplication WithSql(string journal)
    {
        var database = $"""
            connection-string = {HoconPath.Quoted($"Data Source={_folder["old.db"]};Pooling=False")}
            provider-name = "SQLite.MS"
            auto-initialize = on
            """;
        Config config = $$"""
            akka.loglevel = OFF
            akka.persistence {
              journal.plugin = "akka.persistence.journal.sql"
              snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
              journal.sql {
                {{database}}
                {{journal}}
              }
              snapshot-store.sql { {{database}} }
              query.journal.sql {
                {{database}}
                journal-sequence-retrieval.query-delay = 20ms
              }
              journal.raft { {{At(_folder["raft"])}} }
            }
            """;
        return new(ActorSystem.Create("old", config.WithFallback(SqlPersistence.DefaultConfiguration)));
    }
}
