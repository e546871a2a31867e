using RaftAkka.Machine;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests.Storage;

/// <summary>Queries of a long line of leased keys, as the waiters for a lock send them.</summary>
public sealed class CreationIndexTests
{
    private static readonly KeyRange Line = KeyRange.Prefix("line/");

    private readonly Store _store = new();

    [Fact]
    public void A_waiter_in_a_long_line_finds_its_predecessor_without_a_long_read()
    {
        var lease = _store.Grant(1, seconds: 10);
        Repeat.Times(1000, at => _store.Put($"line/{at * 7919 % 1000}", "", lease));
        var before = new RangeQuery(Line)
        {
            MaxCreateRevision = 499,
            SortBy = RangeSort.CreateRevision,
            Descending = true,
            Limit = 1,
        };
        var read = new Transaction { If = [Condition.Exists("line/0")], Then = [Operation.Range(before)] };

        Assert.Equal(RequestCost.Short, ((IReadViews)_store.Machine).CostOf(Request.Transact(read)));
        Assert.Equal(499, _store.Range(before).Entry!.CreateRevision);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void An_index_gives_the_bytes_that_a_view_without_one_gives(int seed)
    {
        var (random, lease) = (new Random(seed), _store.Grant(1, seconds: 10));
        Repeat.Times(2000, step =>
        {
            // The line grows and shrinks, so that indexes begin and end. Keys share revisions.
            var keys = Enumerable.Range(0, 3).Select(_ => $"line/{random.Next(200)}").Distinct();
            var deletes = random.Next(100) < (step / 500 % 2 == 0 ? 20 : 95);
            _store.Run(new Transaction
            {
                Then = [.. keys.Select(key => deletes ? Operation.Delete(key) : Put(key))],
            });

            var query = Request.ReadRange(new RangeQuery(Line)
            {
                SortBy = RangeSort.CreateRevision,
                Descending = random.Next(2) == 0,
                Limit = random.Next(1, 6),
                MinCreateRevision = random.Next(2) * random.Next(step + 2),
                MaxCreateRevision = random.Next(2) == 0 ? long.MaxValue : random.Next(step + 2),
            });
            var fromView = ((IReadViews)_store.Machine).Capture(query)();
            Assert.Equal(fromView.ToArray(), _store.Machine.Query(query).ToArray());
        });

        Operation Put(string key) => Operation.Put(key, "", lease);
    }
}
