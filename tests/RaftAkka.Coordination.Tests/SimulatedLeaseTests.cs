using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.Coordination.Tests.Contract;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Protocol;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Coordination.Tests;

/// <summary>The lease and the lock over simulated servers: the contract, and random faults.</summary>
public sealed class SimulatedLeaseTests
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromMilliseconds(600);

    public static TheoryData<string> Cases => [.. LeaseContract.Cases];

    [Theory, MemberData(nameof(Cases))]
    public Task The_contract_holds(string name) => RunAsync((ann, bob, clock) =>
        new LeaseContract(ann, bob, clock, tolerance: TimeSpan.FromMilliseconds(500)).RunAsync(name));

    [Fact]
    public Task A_lost_lease_is_not_renewed_when_the_network_returns() => RunAsync(async (ann, bob, clock) =>
    {
        var (lost, kept) = (LeaseOf(ann, "older"), LeaseOf(ann, "younger"));
        Assert.True(await lost.Acquire());
        await PassAsync(clock, seconds: 8);
        Assert.True(await kept.Acquire());

        // From second 10 on, one renewal of both leases waits in Ann's client. She loses the older one at 27.
        ann.IsCutOff = true;
        await PassAsync(clock, seconds: 19.1);
        Assert.Equal((false, true), (lost.CheckLease(), kept.CheckLease()));

        ann.IsCutOff = false;
        await PassAsync(clock, seconds: 12);

        Assert.True(await LeaseOf(bob, "older").Acquire());
        Assert.True(kept.CheckLease());
    });

    // Each renewal is confirmed only after the deadline that was valid when it was sent.
    [Fact]
    public Task A_lease_lasts_if_answers_take_two_fifths_of_its_time() => RunAsync(async (ann, _, clock) =>
    {
        var link = new SlowAnswers((IRaftClient)ann, clock, TimeSpan.FromSeconds(4));
        await using var keeper = new LeaseKeeper(new KeyValueClient(link), clock);
        var lease = await keeper.GrantAsync(TimeSpan.FromSeconds(10));

        await PassAsync(clock, seconds: 35);

        Assert.True(lease.IsHeld);
    });

    [Fact]
    public void Holders_never_overlap_under_random_faults() => Assert.True(RunSeeds(4) > 20);

    /// <summary>Three users compete for a lease, and three for a lock. Returns the number of acquisitions.</summary>
    internal static int RunSeeds(int seeds)
    {
        var acquisitions = 0;
        Simulator.Run(
            () => new KeyValueMachine(),
            cluster =>
            {
                Compete(cluster, UseLeaseAsync);
                Compete(cluster, UseLockAsync);
            },
            new SimulationOptions { Seeds = seeds, Workers = 1 });
        return acquisitions;

        void Compete(SimulatedCluster<KeyValueMachine> cluster, Func<SimulatedUser, Func<long, Func<bool>, Task>, Task> use)
        {
            (long Token, Func<bool> IsHeld) last = (0, () => false);
            cluster.AddUsers(3, user => use(user, (token, isHeld) =>
            {
                cluster.Require("one holder at a time", !last.IsHeld(), $"tokens {last.Token} and {token}");
                cluster.Require("tokens grow", token > last.Token, $"token {token} after {last.Token}");
                (last, acquisitions) = ((token, isHeld), acquisitions + 1);
                return user.DelayAsync(TimeToLive * user.Pick(0.01, 0.5, 2));
            }));
        }
    }

    // Without xunit's synchronization context, all continuations stay on the simulation's thread.
    private static Task RunAsync(Func<ILeaseOwner, ILeaseOwner, TimeProvider, Task> tell) => Task.Run(() =>
    {
        var world = new World(
            new MachineKind((_, _) => new KeyValueMachine(), _ => ""),
            new WorldSettings { SnapshotChunkBytes = 1 << 16 });
        var clock = new SimulatedClock(world.Loop);
        world.StartServers();
        world.RunUntil(() => world.Leader is not null, TimeSpan.FromMinutes(1));

        var story = tell(Owner("ann"), Owner("bob"), clock);
        world.RunUntil(() => story.IsCompleted, TimeSpan.FromMinutes(1));

        Assert.Empty(world.Violations.Found);
        Assert.Equal((true, 0), (story.IsCompleted, world.Loop.ForeignCalls));
        return story;

        RaftLeaseOwner Owner(string owner) => new(
            new RecordingClient(world, world.AddClient(owner), new CallHistory()), clock, "leases/",
            isCutOff =>
            {
                if (isCutOff) world.Network.Split([owner], [.. world.Servers.Select(server => server.Name)]);
                else world.Network.MendAll();
            });
    });

    private static Lease LeaseOf(ILeaseOwner owner, string name)
    {
        var second = TimeSpan.FromSeconds(1);
        var timeouts = new TimeoutSettings(second, 30 * second, 5 * second);
        return owner.Create(new LeaseSettings(name, "owner", timeouts, Config.Empty));
    }

    private static async Task PassAsync(TimeProvider clock, double seconds)
    {
        var passed = new TaskCompletionSource();
        using var timer = clock.CreateTimer(
            _ => passed.SetResult(), null, TimeSpan.FromSeconds(seconds), Timeout.InfiniteTimeSpan);
        await passed.Task;
    }

    private static KeyValueClient StoreOf(SimulatedUser user) => new(user.Client) { LeaseIds = user.Random };

    private static async Task UseLeaseAsync(SimulatedUser user, Func<long, Func<bool>, Task> work)
    {
        await user.DelayAsync(TimeToLive / 20);
        await using var store = new LeaseStore(StoreOf(user), "leases/", new FastClock(user.Clock), NoLogger.Instance);
        var timeouts = new TimeoutSettings(TimeToLive / 3, TimeToLive, TimeToLive * 2);
        var lease = new RaftLease(new LeaseSettings("lease", user.Name, timeouts, Config.Empty), store);
        try
        {
            if (await lease.Acquire()) await work(lease.Token!.Value, lease.CheckLease);
            await lease.Release();
        }
        catch (LeaseTimeoutException)
        {
            Assert.False(lease.CheckLease());
        }
    }

    private static async Task UseLockAsync(SimulatedUser user, Func<long, Func<bool>, Task> work)
    {
        await using var coordinator = new Coordinator(StoreOf(user), TimeToLive, new FastClock(user.Clock));
        try
        {
            // Without a cancellation token: a caller that misses its turn would never end.
            var hold = await coordinator.Lock("lock").AcquireAsync();
            await work(hold.Token, () => hold.IsHeld);
        }
        catch (HoldLostException)
        {
            // The next round joins the line again.
        }
    }

    /// <summary>The simulator's servers have clocks that run up to 20 % fast, and a lease allows for a difference of 10 %.</summary>
    private sealed class FastClock(TimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency * 10 / 11;

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class SlowAnswers(IRaftClient client, TimeProvider clock, TimeSpan delay) : IRaftClient
    {
        public async Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
        {
            var result = await client.ExecuteAsync(command, timeout, cancellationToken);
            await PassAsync(clock, (timeout < delay ? timeout.Value : delay).TotalSeconds);
            return timeout < delay ? throw new TimeoutException() : result;
        }

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
