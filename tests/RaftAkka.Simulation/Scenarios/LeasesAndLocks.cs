using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Ann's client admits eight calls at a time.</summary>
public sealed class LeasesAndLocks
{
    private Story _story = null!;
    private KeyValueClient _store = null!;
    private SimulatedClock _clock = null!;

    [Fact]
    public Task A_lease_of_a_day_ages_although_no_leader_lasts_three_seconds() => Tell(() =>
    {
        var lease = Awaits(_store.GrantLeaseAsync(TimeSpan.FromDays(1)));

        Repeat.Times(10, _ =>
        {
            var leader = _story.Leader;
            _story.RunFor(2 * Story.Second);
            leader.Kill("its two seconds are over");
            leader.Start();
        });

        var left = Awaits(_store.GetLeaseAsync(lease))!.Lease.Remaining;
        Assert.InRange((TimeSpan.FromDays(1) - left).TotalSeconds, 18.5, 21);
    });

    [Fact]
    public Task A_client_that_has_no_room_for_calls_keeps_its_lock() => Tell(() =>
    {
        var hold = Awaits(new Coordinator(_store, Story.Second, _clock).Lock("a").AcquireAsync());
        using var end = new CancellationTokenSource(3 * Story.Second, _clock);

        var writers = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            while (!end.IsCancellationRequested) await _store.PutAsync("k", "v");
        }));
        Assert.Throws<CommandNotAppliedException>(() => Awaits(_store.PutAsync("k", "one too many")));
        _story.RunUntil(() => writers.IsCompleted, "the writers end");

        Assert.Equal((true, true), (writers.IsCompletedSuccessfully, hold.IsHeld));
    });

    [Fact]
    public Task More_waiters_than_the_client_admits_are_all_served_across_an_outage() => Tell(() =>
    {
        var wanted = new Coordinator(_store, Story.Second, _clock).Lock("a");
        var (holder, tokens) = (Awaits(wanted.AcquireAsync()), new List<long>());
        var waiters = Task.WhenAll(Enumerable.Range(0, 100).Select(async _ =>
        {
            await using var hold = await wanted.AcquireAsync();
            tokens.Add(hold.Token);
        }));
        _story.RunFor(3 * Story.Second);

        _story.LosesAllPower("an outage");
        _story.RunFor(12 * Story.Second);
        Assert.Equal((false, 0), (holder.IsHeld, tokens.Count));
        Story.Starts(_story.World.Servers);

        _story.RunUntil(() => waiters.IsCompleted, "all are served", within: TimeSpan.FromMinutes(1));
        Assert.Equal((100, 0), (tokens.Count, _story.World.Loop.ForeignCalls));
        Assert.Equal(tokens.Order(), tokens);
    });

    // Without xunit's synchronization context, all calls continue on the simulation's thread.
    private Task Tell(Action story) => Task.Run(() =>
    {
        var defaults = new WorldSettings();
        _story = new Story(
            servers: 3,
            node: defaults.Node with { SessionTimeout = TimeSpan.FromMinutes(5) },
            client: defaults.Client with { CallsInFlightMax = 8 });
        _story.World.StartServers();
        _clock = new SimulatedClock(_story.World.Loop);
        var client = new RecordingClient(_story.World, _story.World.AddClient("ann"), new CallHistory());
        _store = new KeyValueClient(client) { LeaseIds = new Random(1) };
        story();
    });

    private T Awaits<T>(Task<T> call)
    {
        _story.RunUntil(() => call.IsCompleted, "the call ends");
        return call.GetAwaiter().GetResult();
    }
}
