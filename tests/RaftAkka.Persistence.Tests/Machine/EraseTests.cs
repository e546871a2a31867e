using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;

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
        _journal.Apply(new JournalCall(CallKind.DeleteEvents, "a"u8) { To = 10 }.Encode());
        for (var number = 1; number <= 7000; number++)
            _journal.Apply(
                new JournalCall(CallKind.SaveSnapshot, "a"u8) { To = number }.Encode(), endsBatch: false);
        _journal.Apply(
            new JournalCall(CallKind.SaveSnapshot, "a"u8) { From = 1, Upload = Stage("a") }.Encode());
        Stage("a");

        Assert.Equal(1, (await _journal.Client.EraseAsync(Name("a"), default)).Count);

        Assert.Equal(others, _journal.Dump().Skip(1).Where(pair => pair[0] != 'Y'));
        Assert.Equal(Status.Done, (await _journal.Client.EraseAsync(Name("a"), default)).Status);
    }

    [Fact]
    public async Task An_interrupted_erase_hides_the_whole_id_and_later_steps_spare_its_successor()
    {
        WriteMany("a", 5000);

        _journal.Apply(new JournalCall(CallKind.Erase, "a"u8).Encode());
        _journal.Reopen();

        Assert.Contains('O', _journal.KindsOfKeys());
        var page = await _journal.Client.ReadAsync(Source.Id, Name("a"), 0, long.MaxValue, default);
        Assert.Equal((0, 0), (page.Head, page.Items.Length));

        Assert.Equal(default, _journal.Apply(WriteOf("a", 0, (1, 1, ["t"]))));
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

        await Assert.ThrowsAsync<InvalidOperationException>(() => next.WaitAsync(Within.Deadline));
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
    public void An_erase_keeps_the_buffers_of_the_live_queries()
    {
        var query = new JournalCall(CallKind.Poll, []) { Source = Source.All }.Encode();
        using var poll = _journal.Machine.BeginPoll(query, () => { });
        WriteMany("a", 1);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _journal.Apply(new JournalCall(CallKind.Erase, "a"u8).Encode());

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Theory, InlineData(2), InlineData(3), InlineData(4)]
    public async Task A_late_snapshot_does_not_bring_an_erased_id_back(long number)
    {
        WriteMany("a", 3);
        await _journal.Client.EraseAsync(Name("a"), default);

        var saved = _journal.Apply(new JournalCall(CallKind.SaveSnapshot, "a"u8) { To = number }.Encode());

        Assert.Equal((Status.Gone, "#Y"), (saved.Status, _journal.KindsOfKeys()));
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

    private long Stage(string id) => _journal.Apply(
        new JournalCall(CallKind.Stage, Name(id)) { Data = new byte[JournalLimits.ChunkBytesMax] }.Encode())
            .Value;
}
