using Akka.Actor;
using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The events that come with a snapshot. The tests send an actor's two requests for it.</summary>
public sealed class ReadAheadTests : IAsyncLifetime, IDisposable
{
    private readonly DiaryApplication _application =
        new(TimerlessSystem.Create("ahead", "akka.loglevel = OFF"));
    private readonly DirectJournal _journal = new();
    private readonly EventReplays _replays;
    private readonly SnapshotCalls _snapshots;

    public ReadAheadTests()
    {
        var payloads = new Payloads((ExtendedActorSystem)_application.System, null);
        var writer = new EventWriter(() => _journal.Client, new EventEncoder(payloads, () => _journal.Now));
        _replays = new EventReplays(() => _journal.Client, payloads, writer);
        _snapshots = new SnapshotCalls(() => _journal.Client, payloads);
        _journal.Apply(WriteOf("a", 0, (1, 1, []), (2, 1, [])));
    }

    private static WriteEvents Third => WriteOf("a", 2, (3, 1, []));

    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public async Task A_short_recovery_has_one_query(long snapshot)
    {
        if (snapshot > 0) await _snapshots.SaveAsync(new("a", snapshot, DateTime.UnixEpoch), "s", default);
        var actor = _application.Open("a");

        Assert.Equal(snapshot, (await LoadAsync(actor))?.Metadata.SequenceNr ?? 0);

        Assert.Equal(2, await HighestAsync(actor, snapshot));
        Assert.Equal(1, _journal.Queries);
    }

    [Fact]
    public async Task A_recovery_sees_a_write_of_this_process_that_ends_after_its_snapshot_query()
    {
        var actor = _application.Open("a");
        await LoadAsync(actor);

        await _journal.Client.ExecuteAsync(Third, default);

        Assert.Equal(3, await HighestAsync(actor));
    }

    [Fact]
    public async Task An_actor_that_misses_a_write_of_another_node_cannot_write_behind_it()
    {
        var actor = _application.Open("a");
        await LoadAsync(actor);

        _journal.Apply(Third);

        var highest = await HighestAsync(actor);
        var result = await _journal.Client.ExecuteAsync(WriteOf("a", highest, (highest + 1, 1, [])), default);
        Assert.Equal((2, typeof(WriterConflict)), (highest, result.GetType()));
    }

    [Fact]
    public async Task A_restart_before_the_replay_gets_no_page_of_the_failed_recovery()
    {
        var actor = _application.Open("a");
        await LoadAsync(actor);

        _journal.Apply(Third);

        await LoadAsync(actor);
        Assert.Equal(3, await HighestAsync(actor));
    }

    [Fact]
    public async Task An_actor_may_stop_before_its_request_is_handled()
    {
        var actor = _application.System.ActorOf(Props.Empty);
        await actor.GracefulStop(Patience.Limit);

        Assert.Null(await LoadAsync(actor));
    }

    [Theory, InlineData(1, 1), InlineData(700, 700), InlineData(10, 40_000), InlineData(70_000, 10)]
    public async Task Pages_have_each_event_once_whatever_the_sizes(int most, int everySeventh)
    {
        var numbers = Enumerable.Range(1, most > Page.BytesMax ? 8 : 150).ToList();
        _journal.Apply(WriteOf(
            "b", 0, [.. numbers.Select(at => ((long)at, at % 7 == 0 ? everySeventh : most, (string[])[]))]));

        var found = new List<int>();
        for (var after = 0L; after < numbers.Count;)
        {
            var page = await _journal.Client.ReadAsync(Source.Id, Name("b"), after, long.MaxValue, default);
            found.AddRange(page.ReadItems().Select(item => (int)EventDecoder.SequenceNrOf(item.Bytes.Span)));
            Assert.Equal((found[^1], numbers.Count), (after = page.Reached, page.Head));
        }

        Assert.Equal(numbers, found);
    }

    [Fact]
    public async Task A_page_serves_no_other_actor()
    {
        await LoadAsync(_application.Open("a"));

        _journal.Apply(Third);

        Assert.Equal(3, await HighestAsync(_application.Open("a")));
    }

    [Fact]
    public async Task A_snapshot_that_a_running_actor_loads_brings_no_page_for_its_restart()
    {
        var actor = _application.Open("a");
        await LoadAsync(actor);
        await HighestAsync(actor);
        await LoadAsync(actor);

        _journal.Apply(Third);

        Assert.Equal(3, await HighestAsync(actor));
    }

    [Fact]
    public async Task An_actor_that_ignores_its_snapshot_reads_from_the_start()
    {
        await _snapshots.SaveAsync(new("a", 1, DateTime.UnixEpoch), "s", default);
        var actor = _application.Open("a");
        await LoadAsync(actor);

        await HighestAsync(actor, after: 0);

        Assert.Equal(2, _journal.Queries);
    }

    [Fact]
    public void A_page_is_dropped_if_a_write_ends_before_it_arrives_or_if_the_pages_are_too_large()
    {
        var (pages, a, b) = (new ReadAhead(), new ActorHistory("a"), new ActorHistory("b"));
        pages.Expect("a"u8, a);
        pages.Drop("a"u8);
        pages.Keep("a"u8, a, 0, PageOf(4));
        Assert.Null(pages.Take("a"u8, a, 0));

        pages.Expect("a"u8, a);
        pages.Keep("a"u8, a, 0, PageOf(ReadAhead.BytesMax));
        pages.Expect("b"u8, b);
        pages.Keep("b"u8, b, 0, PageOf(4));
        Assert.Null(pages.Take("a"u8, a, 0));

        static Page PageOf(int bytes) => new(0, 0, 0, 0, new byte[bytes]);
    }

    [Fact]
    public async Task The_answer_of_a_server_that_ignores_the_request_for_events_is_only_the_snapshot()
    {
        await _snapshots.SaveAsync(new("a", 0, DateTime.UnixEpoch), "s", default);
        var asked = new FindSnapshot("a"u8.ToArray(), new(0, 0), SnapshotExtras.LastOffsetAndEvents);
        var plain = asked with { Extras = SnapshotExtras.None };
        var record = await _journal.QueryAsync(plain.Encode(), Protocol.ReadConsistency.Stale);

        Assert.True(
            AnswerCodec.Decode(asked, record) is { Header: not null, LastOffset: null, Events: null });
        Assert.Equal(FoundSnapshot.None, AnswerCodec.Decode(asked, default));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _application.DisposeAsync();

    public void Dispose() => _journal.Dispose();

    private static Task<T> As<T>(IActorRef actor, object message, Func<Task<T>> call)
    {
        Task<T>? result = null;
        ActorHistory.Receive(message, actor, () => (result = call()) is not null);
        return result!;
    }

    private Task<SelectedSnapshot?> LoadAsync(IActorRef actor) => As(
        actor, new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, 9),
        () => _snapshots.LoadAsync("a", SnapshotSelectionCriteria.Latest, default));

    private Task<long> HighestAsync(IActorRef actor, long after = 0) => As(
        actor, new ReplayMessages(after + 1, 9, 9, "a", actor),
        () => _replays.ReadHighestAsync("a", after, default));
}
