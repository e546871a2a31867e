using Akka;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>What Akka expects of the eight queries.</summary>
public abstract class QueryContract(Plugin plugin)
{
    private const long All = long.MaxValue;

    private readonly PluginCalls _calls = new(plugin.System);
    private readonly string _id = PluginCalls.NewName();
    private readonly string _tag = PluginCalls.NewName();

    public enum By
    {
        Id,
        Tag,
        Offset,
    }

    [Fact]
    public void The_current_queries_of_an_empty_journal_complete() => Assert.Empty(plugin.FoundWhenEmpty);

    [Theory, InlineData(By.Id), InlineData(By.Tag), InlineData(By.Offset)]
    public async Task A_current_query_without_events_completes(By by)
    {
        using var query = Events(by, isLive: false, await EndAsync());

        Assert.Empty(await query.RestAsync());
    }

    [Theory, InlineData(By.Id), InlineData(By.Tag), InlineData(By.Offset)]
    public async Task An_envelope_has_the_id_the_number_and_the_time(By by)
    {
        var start = await EndAsync();
        await WriteAsync(1, "a", "b");

        using var query = Events(by, isLive: false, start);

        var envelopes = await query.RestAsync();
        Assert.Equal(
            [(_id, 1, "a"), (_id, 2, "b")], envelopes.Select(e => (e.PersistenceId, e.SequenceNr, e.Event)));
        Assert.All(envelopes, envelope => Assert.InRange(
            envelope.Timestamp, DateTime.UtcNow.AddHours(-1).Ticks, DateTime.UtcNow.AddHours(1).Ticks));
    }

    [Theory, InlineData(By.Id), InlineData(By.Tag), InlineData(By.Offset)]
    public async Task An_envelope_has_all_tags_of_its_event(By by)
    {
        var start = await EndAsync();
        await _calls.WriteAsync(_id, 1, new Tagged("a", [_tag, $"{_tag} too"]));

        using var query = Events(by, isLive: false, start);

        Assert.Equal([_tag, $"{_tag} too"], Assert.Single(await query.RestAsync()).Tags.Order());
    }

    [SkippableTheory]
    [InlineData(By.Id, 3), InlineData(By.Tag, 3), InlineData(By.Offset, 3)]
    [InlineData(By.Id, 600), InlineData(By.Tag, 600), InlineData(By.Offset, 600)]
    public async Task A_current_query_returns_all_earlier_events_and_no_later_one(By by, int count)
    {
        if (count > 500) plugin.SkipIfIt(Differs.InLongQueries);
        var (start, payloads) =
            (await EndAsync(), Enumerable.Range(1, count).Select(n => $"{n,1000}").ToArray());
        await WriteAsync(1, payloads);
        using var query = Events(by, isLive: false, start);
        var first = await query.TakeAsync(1);

        await WriteAsync(count + 1, "later");

        Assert.Equal(payloads, first.Concat(await query.RestAsync()).Select(envelope => envelope.Event));
    }

    [Theory, InlineData(By.Id), InlineData(By.Tag), InlineData(By.Offset)]
    public async Task A_live_query_continues_with_new_events_when_there_is_demand(By by)
    {
        var start = await EndAsync();
        await WriteAsync(1, "a", "b", "c");
        using var query = Events(by, isLive: true, start);
        Assert.Equal("a", Text(await query.TakeAsync(1)));

        await WriteAsync(4, "d");
        Assert.Equal("b c d", Text(await query.TakeAsync(3)));

        var waiting = query.TakeAsync(2);
        await WriteAsync(5, "e");
        await WriteAsync(6, "f");
        Assert.Equal("e f", Text(await waiting));
    }

    [Theory]
    [InlineData(By.Tag, false), InlineData(By.Tag, true), InlineData(By.Offset, false)]
    [InlineData(By.Offset, true)]
    public async Task A_query_resumes_after_an_offset_even_inside_an_atomic_write(By by, bool isLive)
    {
        var start = await EndAsync();
        await WriteAsync(1, "a", "b", "c");
        await _calls.WriteAsync($"{_id}-other", 1, new Tagged("d", [_tag]));
        await WriteAsync(4, "e");
        using var first = Events(by, isLive, start);

        using var resumed = Events(by, isLive, (await first.TakeAsync(2))[^1].Offset);

        Assert.Equal("c d e", Text(await resumed.TakeAsync(3)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_tag_matches_only_itself(bool isLive)
    {
        await _calls.WriteAsync(
            _id, 1, "untagged", new Tagged("longer", [$"{_tag}s"]), new Tagged("both", [$"{_tag}s", _tag]),
            new Tagged("shorter", [_tag[..^1]]), new Tagged("exact", [_tag]));

        using var query = Events(By.Tag, isLive, Offset.NoOffset());

        Assert.Equal("both exact", Text(await query.TakeAsync(2)));
    }

    [Theory]
    [InlineData(0, 2, "a b"), InlineData(2, All, "b c"), InlineData(2, 2, "b"), InlineData(0, 0, "")]
    [InlineData(4, 3, ""), InlineData(4, All, "")]
    public async Task The_sequence_bounds_of_a_query_are_inclusive(long from, long to, string expected)
    {
        await WriteAsync(1, "a", "b", "c");

        using var query =
            Run(As<ICurrentEventsByPersistenceIdQuery>().CurrentEventsByPersistenceId(_id, from, to));

        Assert.Equal(expected, Text(await query.RestAsync()));
    }

    [Fact]
    public async Task A_live_query_of_an_id_completes_at_its_bound()
    {
        await WriteAsync(1, "a");
        using var query = Run(As<IEventsByPersistenceIdQuery>().EventsByPersistenceId(_id, 0, 2));
        await query.TakeAsync(1);

        await WriteAsync(2, "b", "c");

        Assert.Equal("b", Text(await query.RestAsync()));
    }

    [Theory]
    [InlineData(By.Id, 2, "c"), InlineData(By.Tag, 2, "c"), InlineData(By.Offset, 2, "c")]
    [InlineData(By.Id, 3, ""), InlineData(By.Tag, 3, ""), InlineData(By.Offset, 3, "")]
    public async Task A_query_omits_deleted_events(By by, long deletedTo, string expected)
    {
        var start = await EndAsync();
        await WriteAsync(1, "a", "b", "c");
        await _calls.DeleteAsync(_id, deletedTo);

        using var query = Events(by, isLive: false, start);

        Assert.Equal(expected, Text(await query.RestAsync()));
    }

    [SkippableTheory, InlineData(By.Id), InlineData(By.Tag), InlineData(By.Offset)]
    public async Task Event_adapters_tag_and_read_the_events_of_a_query(By by)
    {
        if (by == By.Id) plugin.SkipIfIt(Differs.InAdaptersForQueriesOfAnId);
        var start = await EndAsync();
        await _calls.WriteAsync(_id, 1, new Sentence("one two", _tag));

        using var query = Events(by, isLive: false, start);

        Assert.Equal("one two", Text(await query.RestAsync()));
    }

    [Fact]
    public async Task The_current_ids_have_each_id_once_and_no_later_one()
    {
        await _calls.WriteAsync($"{_id}a", 1, "first", "second");
        await _calls.WriteAsync($"{_id}b", 1, "first");
        await _calls.WriteAsync($"{_id}a", 3, "third");
        await _calls.SaveAsync($"{_id}a", 3, "state");
        using var query = Run(Own(As<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds()));
        var first = await query.TakeAsync(1);

        await _calls.WriteAsync($"{_id}later", 1, "first");

        Assert.Equal(["a", "b"], first.Concat(await query.RestAsync()).Order());
    }

    [Fact]
    public async Task The_live_ids_have_each_id_once_for_each_subscriber()
    {
        await _calls.WriteAsync($"{_id}a", 1, "first");
        var ids = Own(As<IPersistenceIdsQuery>().PersistenceIds());
        using Pulled<string> eager = Run(ids), slow = Run(ids);
        Assert.Equal(["a"], await eager.TakeAsync(1));

        await _calls.WriteAsync($"{_id}a", 2, "second");
        await _calls.WriteAsync($"{_id}b", 1, "first");

        Assert.Equal(["b"], await eager.TakeAsync(1));
        Assert.Equal(["a", "b"], (await slow.TakeAsync(2)).Order());
    }

    [SkippableFact]
    public async Task The_ids_include_those_that_have_only_a_snapshot()
    {
        plugin.SkipIfIt(Differs.InIdsOfSnapshots);
        await _calls.SaveAsync($"{_id}a", 0, "state");

        using var query = Run(Own(As<ICurrentPersistenceIdsQuery>().CurrentPersistenceIds()));

        Assert.Equal(["a"], await query.RestAsync());
    }

    private static string Text(List<EventEnvelope> envelopes) =>
        string.Join(' ', envelopes.Select(envelope => envelope.Event));

    private T As<T>() => Assert.IsType<T>(plugin.Queries, exactMatch: false);

    private Pulled<T> Run<T>(Source<T, NotUsed> source) => new(source, plugin.System);

    // The ids of this test, without their common start.
    private Source<string, NotUsed> Own(Source<string, NotUsed> ids) =>
        ids.Where(id => id.StartsWith(_id, StringComparison.Ordinal)).Select(id => id[_id.Length..]);

    private Task WriteAsync(long first, params string[] texts) =>
        _calls.WriteAsync(_id, first, [.. texts.Select(object (text) => new Tagged(text, [_tag]))]);

    // An offset after the events of all earlier tests.
    private async Task<Offset> EndAsync()
    {
        var marker = PluginCalls.NewName();
        await _calls.WriteAsync(marker, 1, new Tagged("marker", [marker]));
        using var query = Run(As<IEventsByTagQuery>().EventsByTag(marker, Offset.NoOffset()));
        return Assert.Single(await query.TakeAsync(1)).Offset;
    }

    private Pulled<EventEnvelope> Events(By by, bool isLive, Offset after) => Run((by, isLive) switch
    {
        (By.Id, true) => As<IEventsByPersistenceIdQuery>().EventsByPersistenceId(_id, 0, All),
        (By.Id, false) => As<ICurrentEventsByPersistenceIdQuery>().CurrentEventsByPersistenceId(_id, 0, All),
        (By.Tag, true) => As<IEventsByTagQuery>().EventsByTag(_tag, after),
        (By.Tag, false) => As<ICurrentEventsByTagQuery>().CurrentEventsByTag(_tag, after),
        (_, true) => As<IAllEventsQuery>().AllEvents(after),
        (_, false) => As<ICurrentAllEventsQuery>().CurrentAllEvents(after),
    });
}
