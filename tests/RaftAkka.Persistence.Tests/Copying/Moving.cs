using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Microsoft.Data.Sqlite;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Tests.Plugins;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Copying;

/// <summary>Databases, journals and files to move between.</summary>
public abstract class Moving : IDisposable
{
    private protected const string SqlJournal = "akka.persistence.journal.sql";
    private protected const string SqlSnapshots = "akka.persistence.snapshot-store.sql";

    private protected static readonly string Adapters =
        $$"""
        event-adapters.words = "{{typeof(EmbeddedJournalTests.Words).AssemblyQualifiedName}}"
        event-adapter-bindings { "System.String" = words }
        """;

    private protected TempFolder Folder { get; } = new();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static Tagged Tag(object payload, params string[] tags) => new(payload, tags);

    private protected static SqlReadJournal SqlQueries(DiaryApplication application) =>
        application.System.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);

    private protected static string Facts(EventEnvelope found) =>
        $"{((Sequence)found.Offset).Value} {found.PersistenceId} {found.SequenceNr} {found.Event} "
        + $"{found.Timestamp} {string.Join(',', found.Tags.Order())}";

    private protected static async Task<string> AssertRefusedAsync(string reason, Task copy)
    {
        var e = await Assert.ThrowsAsync<InvalidOperationException>(() => copy.WaitAsync(Patience.Limit));
        Assert.Contains(reason, e.Message, StringComparison.Ordinal);
        return e.Message;
    }

    private protected static Task<JournalImportResult> ImportAsync(DiaryApplication copier) =>
        new JournalImport(SqlQueries(copier), SqlJournal, SqlSnapshots).RunAsync(copier.System);

    /// <summary>Writes ids with a part of their events, with none left, and with only a snapshot.</summary>
    private protected static async Task FillAsync(DiaryApplication application)
    {
        IActorRef a = application.Open("a"), b = application.Open("b");
        await SendAsync(a, Tag("apple", "red", "fruit"), new Diary.Save("first"));
        await SendAsync(b, "gone", Tag("car", "red"), new Diary.Forget(1));
        await SendAsync(a, "pear", new Diary.Save("second"), "plum");
        await application.WriteAsync("snapshot only", new Diary.Save("alone"));
        await application.WriteAsync("emptied", "one", "two", new Diary.Save("both"), new Diary.Forget(2));
    }

    private protected static async Task AssertFilledAsync(DiaryApplication application)
    {
        Assert.Equal(["second", "plum"], await application.RecoverAsync("a"));
        Assert.Equal(["car"], await application.RecoverAsync("b"));
        Assert.Equal(["alone"], await application.RecoverAsync("snapshot only"));
        Assert.Equal(["both"], await application.RecoverAsync("emptied"));
        Assert.Equal(3L, await application.WriteAsync("emptied", Tag("three", "red")));
    }

    private protected DiaryApplication Raft(string name = "raft", string more = "") =>
        Start(At(Folder[name]) + more);

    /// <summary>An application on Akka.Persistence.Sql, with an embedded journal beside it.</summary>
    private protected DiaryApplication Sql(
        string settings = "", string name = "old.db", Setup? options = null)
    {
        var database = $"""
            connection-string = {HoconPath.Quoted(Address(name))}
            provider-name = "SQLite.MS"
            circuit-breaker.call-timeout = {Patience.Limit.TotalSeconds} s
            {settings}
            """;
        Config config = $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.persistence {
              journal.plugin = "{{SqlJournal}}"
              snapshot-store.plugin = "{{SqlSnapshots}}"
              journal.sql {
                {{database}}
              }
              snapshot-store.sql {
                {{database}}
              }
              query.journal.sql {
                {{database}}
                journal-sequence-retrieval.query-delay = 10ms
                refresh-interval = 10ms
              }
              journal.raft { {{At(Folder["raft"])}} }
            }
            """;
        config = config.WithFallback(Limits).WithFallback(SqlPersistence.DefaultConfiguration);
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        if (options is not null) setup = setup.And(options);
        return new(ActorSystem.Create("old", setup));
    }

    private protected string Address(string name = "old.db") => $"Data Source={Folder[name]};Pooling=False";

    private protected void Execute(string statements, string name = "old.db")
    {
        using var connection = new SqliteConnection(Address(name));
        connection.Open();
#pragma warning disable CA2100   // The tests' own statements.
        using var command = new SqliteCommand(statements, connection);
#pragma warning restore CA2100
        command.ExecuteNonQuery();
    }

    private protected async Task<string[]> LinesAsync(DiaryApplication application)
    {
        var path = Folder[$"{Guid.NewGuid()}.jsonl"];
        await new JournalExport(application.System).ToFileAsync(path);
        return await File.ReadAllLinesAsync(path);
    }
}
