using RaftAkka.Machine;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests.Storage;

/// <summary>Every kind of reader keeps its state while puts reuse the memory of replaced entries.</summary>
public sealed class RecycledEntriesTests
{
    private const int Keys = 100;

    private readonly Store _store = new();
    private readonly Random _random = new(1);

    public RecycledEntriesTests() => _store.PutEach(Enumerable.Range(0, Keys).Select(key => $"k/{key:D2}"));

    [Theory]
    [InlineData("snapshot"), InlineData("digest"), InlineData("list"), InlineData("range")]
    [InlineData("transaction"), InlineData("hash"), InlineData("watch")]
    public void A_late_reader_sees_the_state_of_its_capture(string kind) => Repeat.Times(20, _ =>
    {
        Write();
        var (early, late) = (Capture(kind), Capture(kind));
        var expected = early();

        Write();

        Assert.Equal(expected, late());
    });

    [Fact]
    public void A_page_is_right_although_its_list_has_ended_meanwhile() => Repeat.Times(20, _ =>
    {
        Write();
        var pages = new RangeQuery(KeyRange.All) { Limit = Keys - 1, Revision = _store.Machine.Revision };
        var expected = _store.Machine.Query(Request.ReadRange(pages)).ToArray();
        var late = View(Request.ReadRange(pages));
        _store.Sweep(seconds: 1_000);

        Write();

        Assert.Equal(expected, late());
    });

    [Fact]
    public void A_list_keeps_its_entries_between_its_pages() => Repeat.Times(20, _ =>
    {
        Write();
        var pages = new RangeQuery(KeyRange.All) { Limit = Keys - 1, Revision = _store.Machine.Revision };
        var expected = Page();

        Write();

        Assert.Equal(expected, Page());
        _store.Sweep(seconds: 1_000);

        string[] Page() =>
            [.. _store.Range(pages).Entries.Select(entry => $"{entry.KeyText}={entry.ValueText}")];
    });

    [Fact]
    public void A_disposed_snapshot_is_refused()
    {
        var snapshot = _store.Machine.CaptureSnapshot();
        snapshot.Dispose();

        Assert.Throws<ObjectDisposedException>(() => snapshot.WriteTo(Stream.Null));
    }

    private Func<byte[]> Capture(string kind) => kind switch
    {
        "snapshot" => Reader(_store.Machine.CaptureSnapshot()),
        "digest" => Reader(_store.Machine.CaptureDigest()),
        "list" => View(Request.List([], [], Keys)),
        "range" => View(Request.ReadRange(new RangeQuery(KeyRange.All) { SortBy = RangeSort.Value })),
        "transaction" => View(Request.Transact(new() { Then = [Operation.Range(new(KeyRange.All))] })),
        "hash" => View(Request.Hash(revision: 0)),
        _ => View(Request.Watching(
            new WatchRequest(new WatchQuery(KeyRange.All), new WatchCursor(_store.Machine.Revision - 20)))),
    };

    private static Func<byte[]> Reader(ISnapshotSource source) => () =>
    {
        using var bytes = new MemoryStream();
        using (source) source.WriteTo(bytes);
        return bytes.ToArray();
    };

    private Func<byte[]> View(byte[] query)
    {
        var read = ((IReadViews)_store.Machine).Capture(query);
        return () => read().ToArray();
    }

    // Values of two lengths, so that many puts replace an entry instead of overwriting it.
    private void Write() => Repeat.Times(Keys, _ =>
        _store.Put($"k/{_random.Next(Keys):D2}", $"{_random.Next(50, 150)}"));
}
