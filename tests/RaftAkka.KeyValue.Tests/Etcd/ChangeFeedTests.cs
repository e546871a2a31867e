using RaftAkka.Client;
using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

/// <summary>One poll serves all watchers. The test decides when the store answers that poll.</summary>
public sealed class ChangeFeedTests : EtcdStory
{
    private readonly RevisionFloor _floor = new();
    private readonly ChangeFeed _feed;
    private (ReadOnlyMemory<byte> Query, TaskCompletionSource<ReadOnlyMemory<byte>> Answer)? _poll;

    public ChangeFeedTests()
    {
        _floor.Raise(1);
        _feed = new ChangeFeed(PollAsync, _floor);
    }

    [Fact]
    public void Watchers_share_a_value_and_others_are_not_woken()
    {
        var (one, two, other) = (Watch("k"), Watch("k"), Watch("other"));

        Store.Put("k", Text(1_000_000));
        AnswerPoll();

        Assert.False(other.Place.Woken.IsCompleted);
        Assert.Same(one.Take().Single().Entry, two.Take().Single().Entry);
        Assert.Equal(0, Client.Queries);
    }

    [Fact]
    public void A_watcher_waits_for_a_future_revision()
    {
        var watcher = Watch("k", from: 4);

        Store.PutEach(["k", "k", "k", "k"]);
        AnswerPoll();

        Assert.Equal([4, 5], watcher.Take().Select(change => change.Revision));
    }

    [Fact]
    public void A_watcher_reaches_a_revision_that_the_feed_has_not()
    {
        var watcher = Watch("k");
        Store.PutEach(["k", "other"]);

        watcher.Place.Reach(3);

        Assert.Equal(2, watcher.Take().Single().Revision);
        Assert.Equal(3, watcher.Through);
    }

    [Fact]
    public async Task Watchers_outlive_a_large_delete_and_a_compaction()
    {
        Store.PutEach(Enumerable.Range(0, 18).Select(i => $"large/{i}"), Text(1_000_000));
        _floor.Raise(19);
        var unrelated = Watch("k");
        var related = Add(new WatchQuery(KeyRange.Prefix("large/")) { From = 20, WithPrevious = true });

        await Etcd.DeleteAsync(new Operation.DeleteOperation(KeyRange.Prefix("large/")), default);
        for (var page = 0; page < 40; page++) AnswerPoll();
        Assert.Equal(18_000_000, related.Take().Sum(change => change.Previous!.Value.Length));
        Assert.False(unrelated.Place.Woken.IsCompleted);
        await Etcd.CompactAsync(Store.Put("other", "v").ModRevision, default);
        Store.Put("k", "v");
        AnswerPoll();

        Assert.Equal(22, unrelated.Take().Single().Revision);
    }

    [Fact]
    public async Task When_the_feed_has_lost_changes_only_their_watchers_end()
    {
        var (related, unrelated) = (Watch("k"), Watch("idle"));
        Store.PutEach(["k", "k"]);
        await Etcd.CompactAsync(Store.Put("other", "v").ModRevision, default);
        ((Machine.IReadViews)Store.Machine).Sweep(TimeSpan.FromMinutes(1));

        AnswerPoll();
        AnswerPoll();

        Assert.Equal(EtcdError.Compacted, Assert.Throws<EtcdStoreException>(related.Take).Error);
        Assert.Empty(unrelated.Take());
        Assert.Equal(4, unrelated.Through);
    }

    [Fact]
    public void The_feed_ends_without_watchers_and_fails_them_with_its_client()
    {
        Watch("k").Place.Dispose();
        AnswerPoll();
        Assert.Null(_poll);

        var watcher = Watch("k");
        Inline(() => _poll!.Value.Answer.SetException(new QueryFailedException("The client was stopped.")));

        Assert.Throws<QueryFailedException>(watcher.Take);
    }

    [Theory]
    [Testing.Numbers(1, 4, Part = 1)]
    public void Every_watcher_gets_the_changes_of_the_history_however_it_lags(int seed)
    {
        Store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 1 << 30 }));
        var (random, watchers) = (new Random(seed), new List<Watcher>());
        string Key() => $"{random.Next(3)}/{random.Next(3)}";
        KeyRange Keys() => random.Next(2) == 0 ? Key() : KeyRange.Prefix(Key()[..random.Next(2)]);
        for (var step = 0; step < 400; step++)
        {
            var watcher = watchers.ElementAtOrDefault(random.Next(watchers.Count));
            switch (random.Next(12))
            {
                case 0: watchers.Add(Add(RandomQuery(random, Keys()))); break;
                case 1: Store.Apply(Request.Transact(new() { Then = [Operation.Delete(Keys())] })); break;
                case 2: _floor.Raise(Store.Machine.Revision); watcher?.Place.Reach(_floor.Revision); break;
                case < 6: Store.Put(Key(), Text(random.Next(3) == 0 ? 400_000 : 10)); break;
                case < 10: AnswerPoll(); break;
                default: watcher?.Take(hasMemory: random.Next(4) > 0); break;
            }
        }

        while (_poll is { } last && !IsIdle(last.Query)) AnswerPoll();
        Assert.All(watchers, watcher => watcher.HasAllOfHistory(Store.Machine.Revision));
    }

    private Task<ReadOnlyMemory<byte>> PollAsync(byte[] query)
    {
        Assert.Null(_poll);
        _poll = (query, new TaskCompletionSource<ReadOnlyMemory<byte>>());
        return _poll.Value.Answer.Task;
    }

    // Without xunit's context, the feed continues on the test's thread.
    private static void Inline(Action complete)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        complete();
        SynchronizationContext.SetSynchronizationContext(context);
    }

    private WatchQuery RandomQuery(Random random, KeyRange keys) => new(keys)
    {
        From = Math.Max(1, Store.Machine.Revision + random.Next(-5, 5)),
        Only = random.Next(4) is < 2 and var kind ? (ChangeKind)kind : null,
        WithPrevious = random.Next(2) == 0,
    };

    private bool IsIdle(ReadOnlyMemory<byte> poll) =>
        Request.TryDecode(poll.Span, out var request) && request.Watch.Cursor.After == Store.Machine.Revision;

    private void AnswerPoll()
    {
        if (_poll is not var (query, answer)) return;

        _poll = null;
        Inline(() => answer.SetResult(Store.Machine.Query(query)));
    }

    private Watcher Watch(string key, long? from = null) =>
        Add(new WatchQuery(key) { From = from ?? _floor.Revision + 1 });

    private Watcher Add(WatchQuery query) => new(query, _feed.Subscribe(query), Etcd);

    private sealed class Watcher(WatchQuery query, Subscription place, EtcdStore store)
    {
        private readonly Queue<KeyValueChange> _all = new();

        public Subscription Place => place;

        public long Through { get; private set; }

        public List<KeyValueChange> Take() => Take(hasMemory: true);

        /// <summary>Does what one wake-up asks for.</summary>
        public List<KeyValueChange> Take(bool hasMemory)
        {
            var (before, promised) = (_all.Count, Through);
            if (!place.Woken.IsCompleted) return [];
            if (place.MissingFrom is { } from) place.OnRead(Read(from, _all));
            Through = place.Take(_all, _ => hasMemory);

            Assert.All(_all.Skip(before), change => Assert.InRange(change.Revision, promised + 1, Through));
            return [.. _all.Skip(before)];
        }

        public void HasAllOfHistory(long revision)
        {
            while (place.Woken.IsCompleted) Take();
            var expected = new Queue<KeyValueChange>();
            for (var from = query.From; from <= revision;) from = Read(from, expected) + 1;

            Assert.Equal(expected.Select(Describe), _all.Select(Describe));
        }

        private static string Describe(KeyValueChange change) =>
            $"{change.Revision} {change.Kind} {change.KeyText} {change.Previous?.ModRevision}";

        private long Read(long from, Queue<KeyValueChange> changes) => store
            .ReadChangesAsync(query with { From = from }, isRunning: true, changes, _ => true, default)
            .GetAwaiter().GetResult()!.Value;
    }
}
