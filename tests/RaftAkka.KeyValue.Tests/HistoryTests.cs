using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

public sealed class HistoryTests
{
    private static readonly KeyValueSettings Short = new() { HistoryAge = TimeSpan.Zero, HistoryRevisions = 3 };

    private readonly Store _store = new();

    [Fact]
    public void Each_revision_can_be_read_until_it_is_compacted()
    {
        _store.Put("a", "1");
        _store.Put("b", "1");
        _store.Put("a", "2");
        _store.Delete("b");
        _store.Delete("a");
        _store.Put("b", "3");

        string[] states = ["", "a=1", "a=1 b=1", "a=2 b=1", "a=2", "", "b=3"];
        Assert.Equal(states[1..], Enumerable.Range(1, 6).Select(revision => _store.StateAt(revision)));
        _store.Apply(Request.Compact(4));
        Assert.Equal(states[4..], Enumerable.Range(4, 3).Select(revision => _store.StateAt(revision)));
        Assert.Equal(ReplyStatus.Compacted, StatusAt(3));
        Assert.Equal(ReplyStatus.FutureRevision, StatusAt(7));
    }

    // Otherwise it would need as much memory as the deleted values, on all servers at once.
    [Fact]
    [Needs(Need.Machine)]
    public void Deleting_a_large_range_keeps_no_more_history_than_the_limit()
    {
        _store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 100_000 }));
        Repeat.Times(1_000, number => _store.Put($"key {number}", new string('x', 30_000)));
        var transaction = Request.Transact(new Transaction { Then = [Operation.Delete(KeyRange.All)] });

        var before = GC.GetAllocatedBytesForCurrentThread();
        _store.Apply(transaction);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000_000);   // The values have 30 MB.
        Assert.Equal((0, 1001, 1001), (_store.Machine.Count, _store.Machine.Revision, _store.Status().CompactedRevision));
        Assert.Equal(0, _store.Status().HistoryBytes);
    }

    [Fact]
    public void An_earlier_revision_has_its_versions()
    {
        _store.Put("a", "1");
        _store.Put("a", "2");
        _store.Put("a", "3");

        var entry = _store.Range(new RangeQuery("a") { Revision = 2 }).Entry!;

        Assert.Equal(("2", new KeyVersion(1, 2, 2)), (entry.ValueText, entry.KeyVersion));
    }

    [Fact]
    public void Compaction_needs_a_revision_that_exists_and_never_goes_back()
    {
        _store.PutEach(["a", "b", "c"]);

        Assert.Equal(ReplyStatus.FutureRevision, _store.StatusOf(Request.Compact(4)));
        Assert.Equal(ReplyStatus.Done, _store.StatusOf(Request.Compact(2)));
        Assert.Equal(ReplyStatus.Done, _store.StatusOf(Request.Compact(1)));
        Assert.Equal(2, _store.Status().CompactedRevision);
    }

    [Fact]
    public void A_change_is_kept_while_it_is_young()
    {
        Configure(Short with { HistoryAge = TimeSpan.FromMinutes(10) });
        _store.PutEach(["a", "b", "c", "d", "e", "f"]);
        _store.Now += TimeSpan.FromMinutes(9);
        _store.Put("g", "1");
        Assert.Equal(0, _store.Status().CompactedRevision);

        _store.Now += TimeSpan.FromMinutes(1);
        _store.Put("h", "1");

        Assert.Equal(5, _store.Status().CompactedRevision);   // The changes at 6, 7 and 8 are the latest three.
    }

    [Fact]
    public void A_clock_that_was_set_back_keeps_changes_only_while_there_is_room()
    {
        Configure(Short with { HistoryAge = TimeSpan.FromMinutes(10), HistoryBytesMax = 10_000 });
        _store.Put("a", "1");
        _store.Now -= TimeSpan.FromDays(365);

        _store.PutEach(Enumerable.Range(0, 1_000).Select(key => $"{key}"));

        Assert.InRange(_store.Status().HistoryBytes, 5_000, 10_000);
    }

    [Fact]
    public void A_full_store_refuses_growth_until_keys_are_deleted()
    {
        Configure(new KeyValueSettings { StoreBytesMax = 1_000 });
        _store.Put("a", new string('a', 499));
        _store.Put("b", new string('b', 499));

        Assert.Equal(ReplyStatus.StoreFull, _store.StatusOf(Request.Put("c"u8, ""u8)));
        Assert.Equal(ReplyStatus.StoreFull, _store.StatusOf(Request.SwapIfAbsent("c"u8, ""u8)));
        Assert.Equal(ReplyStatus.StoreFull, _store.StatusOf(Request.Transact(Puts("c", "d"))));
        _store.Put("a", new string('A', 499));   // Does not grow.
        Assert.Equal((2, 1_000, 0), (_store.Machine.Count, _store.Status().Bytes, _store.Status().HistoryBytes));

        _store.Delete("b");

        Assert.Equal(ReplyStatus.Done, _store.StatusOf(Request.Put("c"u8, ""u8)));
        Assert.InRange(_store.Status().Bytes + _store.Status().HistoryBytes, 501, 1_000);
    }

    [Fact]
    public void Changes_of_any_size_leave_no_trace_once_they_are_compacted()
    {
        var random = new Random(5);
        Configure(new KeyValueSettings { HistoryBytesMax = 400_000 });
        for (var i = 0; i < 2_000; i++)
        {
            _store.Put($"{random.Next(20)}", new string('v', random.Next(100) == 0 ? 200_000 : random.Next(3_000)));
            Assert.InRange(_store.Status().HistoryBytes, 0, 400_000);
        }

        Assert.NotEqual("", _store.StateAt(_store.Status().CompactedRevision));
        _store.Apply(Request.Compact(_store.Machine.Revision));
        Assert.Equal(0, _store.Status().HistoryBytes);
    }

    // The capture has the old segments, so the store must not use them again.
    [Fact]
    public void A_capture_keeps_its_history_while_the_store_drops_it()
    {
        Configure(Short with { HistoryRevisions = 300 });
        _store.PutEach(Enumerable.Range(0, 1_000).Select(key => $"{key % 7}"), new string('v', 1_000));
        using var capture = _store.Machine.CaptureSnapshot();
        var digest = _store.Machine.Digest();
        _store.PutEach(Enumerable.Range(0, 2_000).Select(key => $"{key % 5}"), new string('w', 1_000));

        using var snapshot = new MemoryStream();
        capture.WriteTo(snapshot);
        snapshot.Position = 0;
        var restored = new KeyValueMachine();
        restored.Restore(snapshot);

        Assert.Equal(digest, restored.Digest());
    }

    private static Transaction Puts(params string[] keys) =>
        new() { Then = [.. keys.Select(key => Operation.Put(key, "1"))] };

    private void Configure(KeyValueSettings settings) =>
        Assert.Equal(ReplyStatus.Done, _store.StatusOf(Request.Configure(settings)));

    private ReplyStatus? StatusAt(long revision) =>
        _store.StatusOfQuery(Request.ReadRange(new RangeQuery(KeyRange.All) { Revision = revision }));
}
