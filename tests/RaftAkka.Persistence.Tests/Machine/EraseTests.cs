using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

public sealed class EraseTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    [Fact]
    public async Task An_erase_leaves_no_key_of_the_id_and_every_key_of_the_others()
    {
        _journal.Apply(WriteOf("other", 0, (1, 1, ["t"])));
        Stage("other");
        var others = _journal.Dump().Skip(1).ToList();
        WriteMany("a", 5000);
        _journal.Apply(new DeleteEvents(Name("a"), 10));
        for (var number = 1; number <= 7000; number++)
            _journal.Apply(new StoreSnapshot(Name("a"), number, 0, default), endsBatch: false);
        _journal.Apply(new StoreSnapshot(Name("a"), 0, 0, default) { Chunks = 1, Upload = Stage("a") });
        Stage("a");

        Assert.True((await _journal.Client.EraseAsync(Name("a"), default))!.HasRemovedId);

        Assert.Equal(others, _journal.Dump().Skip(1).Where(pair => pair[0] != 'Y'));
        Assert.Null(await _journal.Client.EraseAsync(Name("a"), default));
    }

    // Its actor has its events in another journal, and may have saved a snapshot before the first one.
    [Theory]
    [InlineData(0, false), InlineData(7, false), InlineData(0, true), InlineData(7, true)]
    public async Task An_erased_id_without_events_may_store_a_snapshot_with_any_number(
        long newest, bool hasCatalog)
    {
        if (hasCatalog) _journal.Apply(new AdoptCatalog());
        _journal.Apply(new StoreSnapshot(Name("a"), newest, 0, default));

        Assert.True((await _journal.Client.EraseAsync(Name("a"), default))!.HasRemovedId);

        Assert.IsType<Done>(_journal.Apply(new StoreSnapshot(Name("a"), 9, 0, default)));
    }

    [Fact]
    public async Task An_interrupted_erase_hides_the_whole_id_and_later_steps_spare_its_successor()
    {
        WriteMany("a", 5000);

        _journal.Apply(new EraseId(Name("a")));
        _journal.Reopen();

        Assert.Contains('O', _journal.KindsOfKeys());
        var page = await _journal.Client.ReadAsync(Source.Id, Name("a"), 0, long.MaxValue, default);
        Assert.Equal((0, 0), (page.Head, page.Items.Length));

        Assert.IsType<Done>(_journal.Apply(WriteOf("a", 0, (1, 1, ["t"]))));
        await _journal.Client.FinishErasesAsync(Name("a"), default);

        Assert.Equal("#EINOTY", _journal.KindsOfKeys());
    }

    [Fact]
    public async Task A_live_query_of_an_id_fails_instead_of_skipping_the_events_of_its_successor()
    {
        WriteMany("a", 1);
        await using var events = new Feed(_journal.Client, Source.Id, Name("a"), isLive: true)
            .ReadAsync(0, long.MaxValue, default).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        var next = events.MoveNextAsync().AsTask();

        await _journal.Client.EraseAsync(Name("a"), default);
        WriteMany("a", 2);

        await Assert.ThrowsAsync<InvalidOperationException>(() => next.WaitAsync(Patience.Limit));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_pages_of_a_query_are_not_from_an_erased_id_and_its_successor(bool isLive)
    {
        var write = WriteOf("a", 0, (1, Page.BytesMax, []), (2, 1, []));
        _journal.Apply(write);
        await using var events = new Feed(_journal.Client, Source.Id, Name("a"), isLive)
            .ReadAsync(0, long.MaxValue, default).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());

        await _journal.Client.EraseAsync(Name("a"), default);
        _journal.Apply(write);

        await Assert.ThrowsAsync<InvalidOperationException>(() => events.MoveNextAsync().AsTask());
    }

    [Fact]
    [Needs(Need.Machine)]
    public void An_erase_keeps_the_buffers_of_the_live_queries()
    {
        var query = new PollPage(Source.All, default, 0).Encode();
        using var poll = _journal.Machine.BeginPoll(query, () => { });
        WriteMany("a", 1);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _journal.Apply(new EraseId(Name("a")));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Theory, InlineData(2), InlineData(3), InlineData(4)]
    public async Task A_late_snapshot_does_not_bring_an_erased_id_back(long number)
    {
        WriteMany("a", 3);
        await _journal.Client.EraseAsync(Name("a"), default);

        var saved = _journal.Apply(new StoreSnapshot(Name("a"), number, 0, default));

        Assert.Equal((new UploadGone(), "#Y"), (saved, _journal.KindsOfKeys()));
    }

    [Fact]
    public async Task A_live_query_that_lags_gets_no_erased_event()
    {
        await using var events = new Feed(_journal.Client, Source.Tag, Name("t"), isLive: true)
            .ReadAsync(0, long.MaxValue, default).GetAsyncEnumerator();
        var first = events.MoveNextAsync();
        WriteMany("before", 1);
        Assert.True(await first);

        WriteMany("a", 2);
        await _journal.Client.EraseAsync(Name("a"), default);
        WriteMany("after", 1);

        Assert.True(await events.MoveNextAsync());
        Assert.Equal(5, events.Current.Position);
    }

    public void Dispose() => _journal.Dispose();

    private void WriteMany(string id, int count) => _journal.Apply(
        WriteOf(id, 0, [.. Enumerable.Range(1, count).Select(number => ((long)number, 1, new[] { "t" }))]));

    private long Stage(string id)
    {
        var chunk = new StageChunk(Name(id), Upload: 0, Index: 0, new byte[JournalLimits.ChunkBytesMax]);
        return ((ChunkStaged)_journal.Apply(chunk)).Upload;
    }
}
