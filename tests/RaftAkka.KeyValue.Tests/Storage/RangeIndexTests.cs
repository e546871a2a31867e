using System.Text;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Tests.Storage;

public sealed class RangeIndexTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void It_finds_the_same_ranges_as_a_linear_scan(int seed)
    {
        var random = new Random(seed);
        var index = new RangeIndex<int>();
        var ranges = new Dictionary<int, RangeIndex<int>.Node>();
        for (var step = 0; step < 1_000; step++)
        {
            if (random.Next(3) > 0)
            {
                ranges.Add(step, index.Add(RangeOf(random), step));
            }
            else if (ranges.Count > 0)
            {
                var removed = ranges.Keys.ElementAt(random.Next(ranges.Count));
                index.Remove(ranges[removed]);
                ranges.Remove(removed);
            }

            var key = KeyOf(random);
            var found = new List<int>();
            index.Find(key, found);

            var expected = ranges.Where(range =>
                key.AsSpan().SequenceCompareTo(range.Value.Keys.First.Span) >= 0 && range.Value.Keys.EndsAfter(key));
            Assert.Equal(expected.Select(range => range.Key).Order(), found.Order());
        }

        foreach (var range in ranges.Values) index.Remove(range);
        Assert.True(index.IsEmpty);
    }

    [Fact]
    public void A_range_that_is_not_there_cannot_be_removed()
    {
        var index = new RangeIndex<int>();
        var node = index.Add(KeyRange.All, 1);
        index.Remove(node);

        Assert.Throws<InvalidOperationException>(() => index.Remove(node));
    }

    private static KeyRange RangeOf(Random random) => random.Next(5) switch
    {
        0 => KeyRange.From(KeyOf(random)),
        1 => KeyRange.Prefix(KeyOf(random)),
        2 => KeyRange.Between(KeyOf(random), KeyOf(random)),
        _ => KeyRange.Key(KeyOf(random)),
    };

    private static byte[] KeyOf(Random random) => Encoding.ASCII.GetBytes($"{random.Next(300)}");
}
