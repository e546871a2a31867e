using Etcdserverpb;
using Grpc.Core;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>An endpoint with the least memory that it accepts.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdMemoryTests : IAsyncLifetime
{
    private readonly EndpointCluster _cluster = new(1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    // Their results together count as 50 MiB. A call may be refused, but only before it has written.
    [Fact]
    public async Task A_write_with_a_large_result_is_answered_or_has_no_effect()
    {
        var etcd = _cluster.Connect();
        await etcd.PutAsync("large", new string('v', 200_000));
        var write = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = Put("count") }, new RequestOp { RequestRange = Prefix("large") },
            },
        };

        var calls = Enumerable.Range(0, 64).Select(_ => etcd.Keys.TxnAsync(write).ResponseAsync).ToList();
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        foreach (var failed in calls.Where(call => !call.IsCompletedSuccessfully))
            Assert.Equal("ResourceExhausted: etcdserver: too many requests", await ErrorOf(failed));
        var answers = await Task.WhenAll(calls.Where(call => call.IsCompletedSuccessfully));
        Assert.All(answers, one => Assert.Equal(200_000, one.Responses[1].ResponseRange.Kvs[0].Value.Length));
        Assert.Equal(answers.Length, (await etcd.Keys.RangeAsync(Prefix("count"))).Kvs[0].Version);
    }

    // The revision counts as 32 MiB for each watcher, and all events of a stream may take 12.
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_revision_beyond_the_memory_reaches_each_watcher_whole_and_in_order(bool fragment)
    {
        var (etcd, keys) = (_cluster.Connect(), Enumerable.Range(10, 20).Select(key => $"a/{key}").ToList());
        var lease = await etcd.GrantAsync();
        foreach (var key in keys) await etcd.PutAsync(key, key.PadRight(420_000), lease);
        using var watch = etcd.Watch();
        for (var watcher = 0; watcher < 2; watcher++)
            await watch.CreateAsync("a/", new() { PrevKv = true, Fragment = fragment });

        var revision = (await etcd.Leases.LeaseRevokeAsync(new() { ID = lease })).Header.Revision;
        await etcd.PutAsync("a/next");

        var seen = new List<string>[] { [], [] };
        while (seen.Any(events => events is not [.., "a/next "]))
        {
            var response = await watch.NextAsync();
            var events = seen[response.WatchId];
            events.AddRange(response.Events.Select(
                one => $"{one.Kv.Key.ToStringUtf8()} {one.PrevKv?.Value.ToStringUtf8().TrimEnd()}"));
            Assert.InRange(response.Header.Revision, revision, revision + 1);
            Assert.Equal(events.Count < keys.Count, response.Fragment);
            if (fragment) Assert.InRange(response.CalculateSize(), 0, 2 << 20);
        }

        Assert.All(seen, events => Assert.Equal([.. keys.Select(key => $"{key} {key}"), "a/next "], events));
    }

    [Fact]
    public async Task A_watcher_that_is_canceled_while_it_sends_returns_only_its_own_memory()
    {
        var etcd = _cluster.Connect();
        for (var round = 0; round < 8; round++) await etcd.PutAsync("large", new string('v', 1_000_000));
        await MemoryBecomesAsync(0);
        using var watch = etcd.Watch();
        await watch.CreateAsync("idle");
        var ofOthers = _cluster.MemoryUsed;
        var sender = await watch.CreateAsync("large", new() { StartRevision = 1 });
        var response = await watch.NextAsync();

        await watch.SendAsync(new() { CancelRequest = new() { WatchId = sender.WatchId } });
        while (!response.Canceled) response = await watch.NextAsync();

        await MemoryBecomesAsync(ofOthers);
        watch.Dispose();
        await MemoryBecomesAsync(0);

        Task MemoryBecomesAsync(long bytes) => Within.Eventually(
            $"{bytes} bytes in use", () => Task.FromResult(_cluster.MemoryUsed), used => used == bytes);
    }

    // Each counts its leader's key as about 240 KB, and open streams may take 12 MiB.
    [Fact]
    public async Task An_observer_counts_the_key_of_its_leader_until_that_is_gone()
    {
        var (etcd, key) = (_cluster.Connect(), "vote/".PadRight(60_000, 'k'));
        await etcd.PutAsync(key);
        var observers = new List<IAsyncStreamReader<V3Electionpb.LeaderResponse>>();

        var refusal = await ErrorOf(ObserveAsync(100));

        Assert.Equal("ResourceExhausted: etcdserver: too many requests", refusal);
        Assert.InRange(observers.Count, 10, 52);
        await etcd.PutAsync("vote/short");
        await etcd.Keys.DeleteRangeAsync(new() { Key = Bytes(key) });
        foreach (var observer in observers)
            Assert.Equal(Bytes("vote/short"), (await NextAsync(observer)).Kv.Key);
        await ObserveAsync(100);

        async Task ObserveAsync(int count)
        {
            for (var started = 0; started < count; started++)
            {
                var responses = etcd.Elections.Observe(new() { Name = Bytes("vote") }).ResponseStream;
                await NextAsync(responses);
                observers.Add(responses);
            }
        }
    }

    [Fact]
    public async Task Watchers_up_to_their_limit_leave_room_for_events_observers_renewals_and_other_calls()
    {
        var etcd = _cluster.Connect();
        var lease = await etcd.GrantAsync();
        using var watch = etcd.Watch();
        await watch.CreateAsync("news");
        var election = Bytes("".PadRight(2000, 'e'));
        var first = await etcd.Elections.CampaignAsync(new() { Name = election, Lease = lease });
        using var observer = etcd.Elections.Observe(new() { Name = election });
        await NextAsync(observer.ResponseStream);
        await etcd.Elections.ResignAsync(new() { Leader = first.Leader });

        var refusal = await watch.CreateAsync("idle");
        while (!refusal.Canceled) refusal = await watch.CreateAsync("idle");

        Assert.Contains("etcdserver: too many requests", refusal.CancelReason);
        await etcd.PutAsync("news", new string('v', 100_000));
        Assert.Equal(100_000, Assert.Single(await watch.EventsAsync(1)).Kv.Value.Length);
        await etcd.PutAsync($"{election.ToStringUtf8()}/{lease:x}", "next", lease);
        Assert.Equal(Bytes("next"), (await NextAsync(observer.ResponseStream)).Kv.Value);
        using var renewals = etcd.Leases.LeaseKeepAlive();
        await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease });
        Assert.Equal(600, (await NextAsync(renewals.ResponseStream)).TTL);
    }
}
