using RaftAkka.Testing;
using RaftAkka.Testing.Model;

namespace RaftAkka.KeyValue.Tests;

/// <summary>A watch ends only if it has missed a change to its own keys.</summary>
public sealed class WatchEndTests
{
    private static readonly KeyRange Own = KeyRange.Prefix("own/");
    private readonly Store _store = new();
    private readonly KeyValueClient _client;

    public WatchEndTests() => _client = new KeyValueClient(new StoreClient(_store));

    [Theory]
    [InlineData(1), InlineData(500)]
    public async Task A_watch_continues_from_before_the_history_if_only_other_keys_changed(int keys)
    {
        Fill("own/", keys);
        _store.PutEach(["a", "z"]);
        Clear("a");
        Clear("z");
        CompactForGood();
        _store.Put("own/new", "1");

        var first = await _client.WatchAsync(Own, from: keys + 1).FirstAsync();

        Assert.Equal("own/new", first.KeyText);
    }

    [Fact]
    public async Task A_key_that_came_and_went_ends_the_watch()
    {
        _store.Put("own/1", "1");
        _store.Delete("own/1");
        CompactForGood();

        await AssertEnds(Watch(new WatchQuery(Own) { From = 1 }).MoveNextAsync());
    }

    // The memory is that of a heap of 256 MiB, and of 1 GiB.
    [Theory]
    [InlineData(false, 32), InlineData(true, 128)]
    [Needs(Need.LongRun)]
    public async Task A_watcher_gets_a_delete_of_100000_keys(bool withPrevious, int mebibytes)
    {
        StoreMemory.Limit(_store.Machine, mebibytes << 20);
        Fill("own/", 100_000);
        var watch = Watch(new WatchQuery(Own) { From = 100_000, WithPrevious = withPrevious });

        Clear("own/");

        Assert.Equal(0, _store.Status().HistoryBytes);
        await watch.MoveNextAsync();
        Assert.Equal(256, Assert.Single(watch.Current.Changes).Entry.Value.Length);
        await watch.MoveNextAsync();
        Assert.Equal(Keys("own/", 100_000), watch.Current.Changes.Select(change => change.KeyText));
        Assert.Equal(withPrevious ? 256 : null, watch.Current.Changes[^1].Previous?.Value.Length);

        Repeat.Times(35, _ => _store.Sweep(1));
        Assert.False(StoreMemory.StateOf(_store.Machine).History.HasTail);
    }

    [Theory]
    [InlineData(1_000), InlineData(200_000)]
    public async Task A_delete_beyond_the_memory_ends_only_the_watch_that_needs_it(int memory)
    {
        _store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 1_000 }));
        StoreMemory.Limit(_store.Machine, memory);
        Fill("own/", 1_000);
        var other = Watch(new WatchQuery("other"));
        var quiet = other.MoveNextAsync();
        var own = Watch(new WatchQuery(Own) { WithPrevious = true }).MoveNextAsync();

        Clear("own/");

        await AssertEnds(own);
        _store.Put("other", "1");
        await quiet;
        Assert.Equal(1_002, other.Current.Revision);
    }

    [Fact]
    public async Task A_running_watch_outlasts_a_compaction_between_two_polls_but_not_for_long()
    {
        var watch = Watch(new WatchQuery(Own) { WithProgress = true });
        await watch.MoveNextAsync();
        _store.Put("own/1", "fresh");
        _store.Apply(Request.Compact(1));

        await watch.MoveNextAsync();
        Assert.Equal("fresh", Assert.Single(watch.Current.Changes).ValueText);

        _store.Put("own/1", "secret");
        CompactForGood();
        await AssertEnds(watch.MoveNextAsync());
    }

    [Fact]
    public async Task A_store_without_room_for_history_still_serves_its_watches()
    {
        _store.Apply(Request.Configure(new KeyValueSettings { StoreBytesMax = 10 }));
        var watch = Watch(new WatchQuery(Own) { From = 1 });
        var next = watch.MoveNextAsync();

        _store.Put("own/1", "1");

        await next;
        Assert.Equal((1, 1), (watch.Current.Revision, _store.Status().CompactedRevision));
    }

    [Fact]
    public async Task A_waiting_client_hears_its_progress_before_its_cursor_leaves_the_history()
    {
        _store.Apply(Request.Configure(new KeyValueSettings { HistoryAge = default, HistoryRevisions = 10 }));
        Fill("other/", 10);
        var watch = Watch(new WatchQuery(Own) { From = 11, WithProgress = true });
        var next = watch.MoveNextAsync();
        Fill("other/", 7);

        _store.Sweep(1);

        await next;
        Assert.Equal((17, 7), (watch.Current.Revision, _store.Status().CompactedRevision));
    }

    [Fact]
    public async Task A_request_for_progress_is_answered_after_the_earlier_changes()
    {
        var progress = new ProgressRequests();
        var watch = Watch(new WatchQuery(Own) { From = 1, ProgressRequests = progress });
        _store.PutEach(["own/1", "other"]);

        progress.Request();

        await watch.MoveNextAsync();
        Assert.Equal((1, 1), (watch.Current.Revision, watch.Current.Changes.Count));
        await watch.MoveNextAsync();
        Assert.Equal((2, 0), (watch.Current.Revision, watch.Current.Changes.Count));

        var waiting = watch.MoveNextAsync();
        _store.Put("other", "2");
        progress.Request();
        await waiting;
        Assert.Equal((3, 0), (watch.Current.Revision, watch.Current.Changes.Count));

        _store.Put("own/1", "2");
        await watch.MoveNextAsync();
        Assert.Equal((4, 1), (watch.Current.Revision, watch.Current.Changes.Count));
    }

    [Fact]
    public void Deletes_beyond_the_exact_memory_are_remembered_by_their_bounds()
    {
        var dropped = new KeyValue.Storage.DroppedDeletes(knownAfter: 0);
        dropped.Add("a"u8, revision: 1);

        foreach (var key in Keys(new string('x', 1_000), 6_000)) dropped.Add(Store.Bytes(key), revision: 2);

        Assert.True(dropped.MayHave(new string('x', 1_000) + "000100", after: 1));
        Assert.False(dropped.MayHave(KeyRange.All, after: 2));
        Assert.False(dropped.MayHave(Own, after: 0));
    }

    private static async Task AssertEnds(ValueTask<bool> next) => Assert.Equal(
        KeyValueRefusal.Compacted, (await Assert.ThrowsAsync<KeyValueRefusedException>(next.AsTask)).Reason);

    private static IEnumerable<string> Keys(string prefix, int count) =>
        Enumerable.Range(0, count).Select(number => $"{prefix}{number:D6}");

    private IAsyncEnumerator<RevisionChanges> Watch(WatchQuery query) =>
        _client.WatchAsync(query).GetAsyncEnumerator();

    private void Fill(string prefix, int count) => _store.PutEach(Keys(prefix, count), new string('v', 256));

    private void Clear(string prefix) =>
        _store.Run(new() { Then = [Operation.Delete(KeyRange.Prefix(prefix))] });

    private void CompactForGood()
    {
        _store.Apply(Request.Compact(_store.Machine.Revision));
        _store.Sweep(2);
    }
}
