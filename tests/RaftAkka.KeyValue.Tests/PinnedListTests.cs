using RaftAkka.Machine;
using RaftAkka.Testing;
using RaftAkka.Testing.Model;

namespace RaftAkka.KeyValue.Tests;

/// <summary>A list keeps its revision while writes push it out of the history.</summary>
public sealed class PinnedListTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(100, 200).Select(number => $"k/{number}")];
    private static readonly RangeQuery Pages = new(KeyRange.Prefix("k/")) { Limit = 1 };
    private readonly Store _store = new();

    public PinnedListTests()
    {
        _store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 1_000 }));
        _store.PutEach(Keys, "old");
    }

    private ReplyStatus? NextPage => _store.StatusOfQuery(Request.ReadRange(Pages with { Revision = 200 }));

    [Theory]
    [InlineData(0, false), InlineData(0, true), InlineData(198, false)]
    public async Task A_list_finishes_at_its_revision(int revision, bool descending)
    {
        var (client, listed) = (new KeyValueClient(new StoreClient(_store)), new List<string>());
        var query = Pages with { Revision = revision, Descending = descending };

        await foreach (var entry in client.ListAsync(query))
        {
            listed.Add($"{entry.KeyText}={entry.ValueText}");
            _store.PutEach([.. Keys, $"k/{listed.Count}x"], "new");
            _store.Delete(Keys[^listed.Count]);
        }

        Assert.Equal(Keys.Take(revision == 0 ? 200 : revision).Select(key => $"{key}=old"), listed.Order());
        _store.Sweep(6);
        Assert.Equal(0, StoreMemory.StateOf(_store.Machine).Pins.Count);
    }

    [Theory]
    [InlineData(1, 61), InlineData(10, 1)]
    public void A_list_may_pause_for_a_minute_and_take_ten(int minutes, int secondsTooMany)
    {
        Begin();
        Repeat.Times(minutes, _ =>
        {
            _store.Sweep(60);
            Assert.Equal(ReplyStatus.Done, NextPage);
        });

        _store.Sweep(secondsTooMany);

        Assert.Equal(ReplyStatus.Compacted, NextPage);
    }

    [Fact]
    public void Only_the_first_change_of_each_key_costs_memory_which_is_limited()
    {
        StoreMemory.Limit(_store.Machine, 10_000);
        Begin();

        Repeat.Times(100, _ => _store.PutEach(Keys[..20]));
        Assert.Equal(ReplyStatus.Done, NextPage);

        _store.PutEach(Keys);
        Assert.Equal(ReplyStatus.Compacted, NextPage);
    }

    [Fact]
    public void Clients_that_read_only_first_pages_do_not_displace_a_running_list()
    {
        Begin();
        Assert.Equal(ReplyStatus.Done, NextPage);

        Repeat.Times(1_000, _ => Begin());

        Assert.Equal(ReplyStatus.Done, NextPage);
    }

    [Fact]
    public void A_compaction_removes_old_values_from_lists_too()
    {
        Begin();

        _store.Apply(Request.Compact(201));

        Assert.Equal(ReplyStatus.Compacted, NextPage);
    }

    [Fact]
    public void A_view_answers_as_the_store_did_when_it_was_captured()
    {
        var requests = new RandomRequests(new Random(1));
        var open = new List<(byte[] Expected, Func<ReadOnlyMemory<byte>> Read)>();
        StoreMemory.Limit(_store.Machine, 2_000);
        Repeat.Times(3_000, step =>
        {
            _store.Apply(requests.Command(_store.Machine.Revision));
            var revision = _store.Machine.Revision - (step % 7);
            var query = (step % 4) switch
            {
                0 => Request.ReadRange(requests.Query() with { Revision = revision }),
                1 => Request.Watching(new WatchRequest(requests.Watch(0), new WatchCursor(revision))),
                2 => Request.Transact(new Transaction { Then = [Operation.Range(requests.Query())] }),
                _ => Request.List([], [], 5),
            };
            open.Add((_store.Machine.Query(query).ToArray(), ((IReadViews)_store.Machine).Capture(query)));
        });

        Assert.All(open, read => Assert.Equal(read.Expected, read.Read().ToArray()));
    }

    [Fact]
    public void Ranges_and_transactions_of_single_keys_are_short()
    {
        var features = new MachineFeatures(_store.Machine);
        var swap = new Transaction { If = [Condition.HasValue("a", "1")], Then = [Operation.Put("a", "2")] };

        Assert.Equal(RequestCost.Short, features.CostOf(Request.Transact(swap)));
        Assert.Equal(RequestCost.Short, features.CostOf(Request.ReadRange(new RangeQuery("a"))));
        Assert.Equal(RequestCost.LongOnView, features.CostOf(Request.ReadRange(new(KeyRange.All))));
    }

    private void Begin()
    {
        _store.Range(Pages);
        _store.PutEach(Keys[..20]);
    }
}
