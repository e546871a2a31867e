using Etcdserverpb;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

[Collection(nameof(SharedEndpoint))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdWatchTests(EndpointCluster cluster)
{
    private static readonly WatchRequest Progress = new() { ProgressRequest = new() };

    private readonly EtcdCaller _etcd = cluster.Connect();

    [Fact]
    public async Task A_watcher_gets_history_and_new_events_with_previous_values()
    {
        var first = await _etcd.PutAsync("w1/a", "1");
        using var watch = _etcd.Watch();

        var created = await watch.CreateAsync("w1/", new() { StartRevision = first, PrevKv = true });
        await _etcd.PutAsync("w1/a", "2");
        await _etcd.Keys.DeleteRangeAsync(new() { Key = Bytes("w1/a") });

        Assert.Equal((true, first), (created.Created, created.Header.Revision));
        Assert.Equal(
            ["Put 1 ", "Put 2 1", "Delete  2"],
            (await watch.EventsAsync(3)).Select(
                one => $"{one.Type} {one.Kv.Value.ToStringUtf8()} {one.PrevKv?.Value.ToStringUtf8()}"));
    }

    [Fact]
    public async Task A_filter_drops_events_and_a_canceled_watcher_gets_none()
    {
        using var watch = _etcd.Watch();
        await watch.CreateAsync("w2/");
        await watch.CreateAsync(
            "w2/", new() { WatchId = 7, Filters = { WatchCreateRequest.Types.FilterType.Noput } });

        await watch.SendAsync(new() { CancelRequest = new() { WatchId = 0 } });
        Assert.True(await watch.NextAsync() is { Canceled: true, WatchId: 0 });
        await _etcd.PutAsync("w2/a");
        await _etcd.Keys.DeleteRangeAsync(new() { Key = Bytes("w2/a") });

        var next = await watch.NextAsync();
        Assert.Equal((7, Mvccpb.Event.Types.EventType.Delete), (next.WatchId, next.Events.Single().Type));
    }

    [Fact]
    public async Task A_refused_watcher_does_not_end_its_stream()
    {
        using var watch = _etcd.Watch();
        await watch.CreateAsync("w3/", new() { WatchId = 3 });

        var twice = await watch.CreateAsync("w3/", new() { WatchId = 3 });
        var empty = await watch.CreateAsync("w3/", new() { RangeEnd = Bytes("a") });
        await _etcd.PutAsync("w3/a");

        Assert.Equal("mvcc: duplicate watch ID provided on the WatchStream", twice.CancelReason);
        Assert.Equal((true, true, -1), (empty.Created, empty.Canceled, empty.WatchId));
        Assert.Equal(3, (await watch.NextAsync()).WatchId);
    }

    [Fact]
    public async Task A_watcher_from_before_a_compaction_learns_its_revision()
    {
        var (old, kept) = (await _etcd.PutAsync("w4/a"), await _etcd.PutAsync("w4/a"));
        await _etcd.Keys.CompactAsync(new() { Revision = kept });
        using var watch = _etcd.Watch();

        Assert.True((await watch.CreateAsync("w4/", new() { StartRevision = old })).Created);

        var end = await watch.NextAsync();
        Assert.Equal((true, kept), (end.Canceled, end.CompactRevision));
    }

    [Fact]
    public async Task Progress_neither_overtakes_an_event_nor_falls_behind_one()
    {
        using var watch = _etcd.Watch();
        foreach (var prefix in (string[])["w5/a", "w5/b", "w5/idle"]) await watch.CreateAsync(prefix);
        var writes = Task.WhenAll(Enumerable.Range(0, 4).Select(async writer =>
        {
            for (var round = 0; round < 50; round++) await _etcd.PutAsync(writer % 2 == 0 ? "w5/a" : "w5/b");
        }));

        var (events, latestEvent, progress) = (0, 0L, 0L);
        await watch.SendAsync(Progress);
        while (events < 200 || progress < latestEvent)
        {
            var response = await watch.NextAsync();
            Assert.All(response.Events, one => Assert.True(one.Kv.ModRevision > progress));
            events += response.Events.Count;
            latestEvent = response.Events.Select(one => one.Kv.ModRevision).Append(latestEvent).Max();
            if (response.WatchId != -1) continue;

            Assert.InRange(progress = response.Header.Revision, latestEvent, long.MaxValue);
            await watch.SendAsync(Progress);
        }

        await writes;
        Assert.Equal(200, events);
    }

    [Fact]
    public async Task Progress_includes_writes_to_other_keys()
    {
        using var watch = _etcd.Watch();
        await watch.CreateAsync("w6/");
        var elsewhere = await _etcd.PutAsync("elsewhere");

        await watch.SendAsync(Progress);

        Assert.InRange((await watch.NextAsync()).Header.Revision, elsewhere, long.MaxValue);
    }

    [Theory, InlineData(false, "5"), InlineData(true, "2+ 2+ 1")]
    public async Task A_large_revision_is_only_split_on_request(bool fragment, string sizes)
    {
        var prefix = $"w7/{fragment}/";
        for (var key = 0; key < 5; key++) await _etcd.PutAsync($"{prefix}{key}", new string('v', 600_000));
        using var watch = _etcd.Watch();
        await watch.CreateAsync(prefix, new() { PrevKv = true, Fragment = fragment });

        await _etcd.Keys.DeleteRangeAsync(new() { Key = Bytes(prefix), RangeEnd = EndOf(prefix) });

        var responses = new List<WatchResponse> { await watch.NextAsync() };
        while (responses[^1].Fragment) responses.Add(await watch.NextAsync());
        Assert.Equal(
            sizes,
            string.Join(' ', responses.Select(one => $"{one.Events.Count}{(one.Fragment ? "+" : "")}")));
    }
}
