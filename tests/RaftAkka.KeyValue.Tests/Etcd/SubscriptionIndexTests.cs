using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.KeyValue.Tests.Etcd;

public sealed class SubscriptionIndexTests
{
    [Theory]
    [InlineData(1), InlineData(2), InlineData(3)]
    public void It_finds_what_a_search_of_all_subscriptions_finds(int seed)
    {
        var (random, index) = (new Random(seed), new SubscriptionIndex());
        var feed = new ChangeFeed(_ => throw new InvalidOperationException("Nobody polls."), new());
        var open = new List<(Subscription Subscription, SubscriptionIndex.Place Place)>();
        for (var step = 0; step < 2000; step++)
        {
            if (random.Next(40) < open.Count)
            {
                var at = random.Next(open.Count);
                index.Remove(open[at].Place);
                open.RemoveAt(at);
            }
            else
            {
                var keys = random.Next(4) > 0 ? KeyRange.Key(Key()) : KeyRange.Prefix(Key());
                var subscription = new Subscription(feed, new WatchQuery(keys));
                open.Add((subscription, index.Add(keys, subscription)));
            }

            var (key, found) = (Key(), new List<Subscription>());
            index.Find(key, found);
            var concerned = open.Where(one => one.Place.Keys.Contains(key));
            AssertSame(concerned.Select(one => one.Subscription), found);
            AssertSame(open.Select(one => one.Subscription), index.All());
        }

        // Odd and even lengths, and keys that differ only in a last zero.
        byte[] Key() => random.GetItems<byte>([0, 1], 1 + random.Next(3));
    }

    private static void AssertSame(IEnumerable<Subscription> expected, List<Subscription> found)
    {
        Assert.Equal(expected.Count(), found.Count);
        Assert.True(found.ToHashSet().SetEquals(expected));
    }
}
