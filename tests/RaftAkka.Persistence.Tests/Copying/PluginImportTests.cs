using Akka;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using RaftAkka.JournalTesting;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Copying;

/// <summary>Sources other than Akka.Persistence.Sql.</summary>
[Needs(Need.RealTime)]
public sealed class PluginImportTests : Moving
{
    private const string Memory = "akka.persistence.journal.inmem";
    private const string MemorySnapshots = "akka.persistence.snapshot-store.inmem";

    private static readonly EventEnvelope[] Found = [Envelope(10, "a", 2), Envelope(20, "a", 1)];

    [Fact]
    public async Task Another_journal_of_ours_is_copied_with_the_manifests_of_adapters()
    {
        await using (var old = Raft("old", Adapters)) await old.WriteAsync("a", new Diary.Save(1), "plum");
        await using (var copier = Start(At(Folder["old"]), $"new {{ {At(Folder["raft"])} }}"))
        {
            var import = new JournalImport(
                copier.Queries, RaftPersistence.JournalPluginId, RaftPersistence.SnapshotPluginId)
            {
                TargetPluginId = "new",
            };
            await import.RunAsync(copier.System);
        }

        await using var moved = Raft(more: Adapters);

        Assert.Equal([1, "v1:plum"], await moved.RecoverAsync("a"));
    }

    [Fact]
    public async Task Each_thing_that_a_plugin_cannot_show_needs_its_option()
    {
        await using (var old = await InMemoryAsync())
        {
            await NeedsAsync("Set MoreIds", new(new Queries(Found), Memory, MemorySnapshots));
            await NeedsAsync("Set TagsOf", Import(Found, tags: false));
            await NeedsAsync("Set LastOffset", Import(Found, last: null));
            await NeedsAsync("other events of \"a\"", Import(Found[..1]));
            await NeedsAsync("Set Renumber", Import([new(Offset.NoOffset(), "a", 1, "", 0, [])]));

            Assert.Equal(new JournalImportResult(2, 2, 3), await Import(Found).RunAsync(old.System));

            Task NeedsAsync(string cure, JournalImport import) =>
                AssertRefusedAsync(cure, import.RunAsync(old.System));
        }

        await using var moved = Raft();
        Assert.Equal(["first", "two"], await moved.RecoverAsync("a"));
        Assert.Equal(["all"], await moved.RecoverAsync("emptied"));
        Assert.Equal(2L, await moved.WriteAsync("emptied", Tag("new", "red")));
        var red = await moved.AllAsync(moved.Queries.CurrentEventsByTag("red"));
        Assert.Equal([10, 20, 31], red.Select(found => ((Sequence)found.Offset).Value));
    }

    [Fact]
    public async Task A_source_whose_ids_account_for_all_its_offsets_needs_no_option()
    {
        await using (var old = await InMemoryAsync())
        {
            var queries = new Queries([Envelope(1, "a", 1), Envelope(2, "a", 2)]);
            await new JournalImport(queries, Memory, MemorySnapshots).RunAsync(old.System);
        }

        await using var moved = Raft();

        Assert.Equal(["first", "two"], await moved.RecoverAsync("a"));
    }

    [Fact]
    public async Task Offsets_that_are_no_sequence_are_replaced_on_request()
    {
        await using var old = await InMemoryAsync();
        EventEnvelope[] found = [.. Found.Select(next => Envelope(long.MaxValue, "a", next.SequenceNr))];

        await Import(found, last: null, renumber: true).RunAsync(old.System);

        var all = await old.AllAsync(old.Queries.CurrentAllEvents());
        Assert.Equal([1, 2], all.Select(next => ((Sequence)next.Offset).Value));
    }

    [Fact]
    public async Task The_wrapper_of_tags_that_a_plugin_replays_is_no_part_of_the_event()
    {
        await using (var old = await InMemoryAsync(Tag(Tag("two", "inner"), "outer")))
            await Import(Found, tags: false).RunAsync(old.System);

        await using var moved = Raft();

        Assert.Equal(["first", "two"], await moved.RecoverAsync("a"));
        Assert.Single(await moved.AllAsync(moved.Queries.CurrentEventsByTag("inner")));
    }

    private static EventEnvelope Envelope(long offset, string id, long sequenceNr) =>
        new(Offset.Sequence(offset), id, sequenceNr, "", 1, []);

    private static JournalImport Import(
        EventEnvelope[] found, bool tags = true, long? last = 30, bool renumber = false) =>
        new(new QueriesWithTags(found), Memory, MemorySnapshots)
        {
            MoreIds = ["emptied"],
            TagsOf = tags ? _ => ["red"] : null,
            LastOffset = last,
            Renumber = renumber,
        };

    private async Task<DiaryApplication> InMemoryAsync(object? last = null)
    {
        var old = Start(
            At(Folder["raft"]),
            $"akka.persistence {{ journal.plugin = {Memory}, snapshot-store.plugin = {MemorySnapshots} }}");
        await old.WriteAsync("a", new Diary.Save("none"), "one", new Diary.Save("first"), last ?? "two");
        await old.WriteAsync("emptied", "gone", new Diary.Save("all"), new Diary.Forget(1));
        return old;
    }

    private class Queries(EventEnvelope[] found) : ICurrentAllEventsQuery, ICurrentPersistenceIdsQuery
    {
        public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) => Source.From(found);

        public Source<string, NotUsed> CurrentPersistenceIds() => Source.Single("a");
    }

    private sealed class QueriesWithTags(EventEnvelope[] found) : Queries(found), ICurrentEventsByTagQuery
    {
        public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset offset) =>
            CurrentAllEvents(offset);
    }
}
