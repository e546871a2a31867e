using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests;

[Needs(Need.RealTime)]
public sealed class LargeValueTests
{
    [Fact]
    public async Task Values_of_two_mebibytes_are_replicated_listed_and_watched()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new KeyValueMachine(), PatientCluster.ForFailover);
        var store = new KeyValueClient(cluster.Client);
        string[] values = [.. "abc".Select(letter => new string(letter, 2 * 1024 * 1024))];

        foreach (var value in values) await store.PutAsync(value[..KeyValueLimits.KeyBytesMax], value);
        (await cluster.WaitForLeaderAsync(Patience.Limit)).Kill();

        Assert.Equal(values, await store.ListAsync(new RangeQuery(KeyRange.All)).Select(entry => entry.ValueText).ToArrayAsync());
        Assert.Equal(values, await store.WatchAsync(KeyRange.All, from: 1).Take(3).Select(change => change.ValueText).ToArrayAsync());
    }
}
