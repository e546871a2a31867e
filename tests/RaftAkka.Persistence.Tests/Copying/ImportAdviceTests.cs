using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Moving;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class ImportAdviceTests : Moving
{
    // SQL Server and MySQL ignore case by default.
    private const string IgnoreCase = """
        alter table journal rename to exact;
        create table journal (
            ordering integer primary key, deleted, persistence_id text collate nocase, sequence_number,
            created, message, identifier, manifest, writer_uuid);
        insert into journal select ordering, deleted, persistence_id, sequence_number, created, message,
            identifier, manifest, writer_uuid from exact;
        """;

    [Fact]
    public async Task An_import_names_the_settings_to_keep_and_the_manifests()
    {
        await using var old = Sql();
        await old.WriteAsync("ann", "one");
        await old.WriteAsync("ANN", "one");
        await old.WriteAsync("Ann", "one");

        Assert.Equal([ImportAdvice.RememberedEntities, ImportAdvice.SqlManifests], await AdviceAsync(old));
    }

    [Fact]
    public async Task Events_in_two_spellings_are_refused_until_they_have_one()
    {
        await using var old = Sql();
        await old.WriteAsync("ann", "one", "two", "three");
        Execute(IgnoreCase + "update journal set persistence_id = 'Ann' where sequence_number = 2;");

        var refusal = await AssertRefusedAsync("\"Ann\" and \"ann\"", ImportAsync(old));
        Assert.EndsWith("Nothing was copied.", refusal);

        Execute("update journal set persistence_id = 'ann' where persistence_id = 'ann';");
        Assert.Contains("takes \"ANN\" and \"ann\" for one", (await AdviceAsync(old))[^1]);
    }

    [Fact]
    public async Task A_snapshot_in_another_spelling_than_its_events_is_named()
    {
        await using var old = Sql();
        await old.WriteAsync("ann", "one", new Diary.Save("state"));
        Execute(IgnoreCase + "update snapshot set persistence_id = 'Ann';");

        Assert.Matches("\"Ann\" and \"ann\".* has a snapshot", (await AdviceAsync(old))[^1]);
    }

    [Fact]
    public async Task Imported_events_keep_the_serializers_manifest_and_new_ones_get_the_adapters()
    {
        var adapters = $$"""
            event-adapters.show = "{{typeof(ShowManifest).AssemblyQualifiedName}}"
            event-adapter-bindings { "System.String" = show }
            """;
        await using (var old = Sql(adapters))
        {
            await old.WriteAsync("a", "old");
            Execute("update journal set manifest = 'System.String';");
            Assert.Equal(["System.String"], await old.RecoverAsync("a"));
            await ImportAsync(old);
        }

        await using var moved = Raft(more: adapters);
        await moved.WriteAsync("a", "new");

        Assert.Equal(["System.String", "own"], await moved.RecoverAsync("a"));
    }

    private static async Task<string[]> AdviceAsync(DiaryApplication copier)
    {
        var listener = copier.System.ActorOf(Props.Create(() => new Listener()));
        copier.System.EventStream.Subscribe(listener, typeof(Warning));
        copier.System.EventStream.SetLogLevel(LogLevel.WarningLevel);
        await ImportAsync(copier);
        return await listener.Ask<string[]>("show", Patience.Limit);
    }

    private sealed class Listener : UntypedActor
    {
        private readonly List<string> _lines = [];

        protected override void OnReceive(object message)
        {
            if (message is not Warning line) Sender.Tell(_lines.ToArray());
            else if (line.LogClass == typeof(JournalImport)) _lines.Add($"{line.Message}");
        }
    }

    private sealed class ShowManifest : IEventAdapter
    {
        public string Manifest(object evt) => "own";

        public object ToJournal(object evt) => evt;

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(manifest);
    }
}
