using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// Takes the place of sharding, at its worst: two copies have the same shard all the time, and any message
/// goes to either, late or never.
/// </summary>
internal sealed class RivalCopies(VirtualInstance instance)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private static readonly AggregateType Type = new(
        typeof(Diary), "diary",
        new AggregateOptions("diary")
        {
            CallTimeout = 40 * Tick,
            HandlerTimeout = 3 * Tick,
            AnswerRetention = TimeSpan.FromMinutes(15),
        },
        new ServiceCollection().BuildServiceProvider());

    private readonly List<AggregateShard> _running = [];
    private readonly HashSet<AggregateShard> _crashed = [];

    /// <summary>One life of a copy, until it crashes or hands its shard over.</summary>
    /// <param name="user">Its clock and client.</param>
    /// <param name="addReplica">Three of four lives have a server in their process.</param>
    public async Task RunAsync(SimulatedUser user, Func<EngineServices, SimulatedReplica> addReplica)
    {
        var services = ServicesOf(user);
        var replica = user.Random.Next(4) > 0 ? addReplica(services) : null;
        var shard = new AggregateShard(services);
        _running.Add(shard);
        for (var ticks = user.Random.Next(1, 40); ticks > 0; ticks--)
        {
            await user.DelayAsync(Tick);
            shard.Tick(isShortOfMemory: user.Random.Next(replica is null ? 8 : 2) == 0);
            replica?.Tick();
        }

        if (user.Random.Next(2) == 0) _crashed.Add(shard);
        shard.Stop();
        _running.Remove(shard);
    }

    /// <summary>Claims the due messages, as the reminders of an instance do.</summary>
    public async Task DeliverAsync(SimulatedUser user)
    {
        await user.DelayAsync(Tick);
        var (journal, queue) = (new JournalClient(user.Client), "diary/"u8.ToArray());
        var claim =
            new ClaimReminders(queue, user.Clock.GetUtcNow().UtcTicks, 20, Tick.Ticks, 4 * Tick.Ticks);
        var claimed = (RemindersClaimed)await journal.ExecuteAsync(claim, default);
        if (claimed.Positions is []) return;

        foreach (var due in await journal.QueryAsync(new ReadClaimed(queue, claimed.Positions), default))
            ToEither(user, shard => shard.Receive(new(due.Recipient[^1..], due.Key, due.Token, due.Due)));
    }

    public AggregateCaller NewCaller(SimulatedUser user, Action? onSend = null)
    {
        var services = ServicesOf(user);
        var calls = new CallTable(services.Scheduler);
        return new AggregateCaller(services, calls, new DirectRouter(request =>
        {
            onSend?.Invoke();

            // The remaining time does not shrink on the wire, so an attempt can run after its call's end.
            var (sent, left) = (request with { }, request.Deadline - services.Scheduler.Now);
            ToEither(user, shard => shard.Receive(
                sent with { Deadline = services.Scheduler.Now + left },
                reply => Carry(user, () => calls.OnReply(reply), isLost: _crashed.Contains(shard))));
        }))
        {
            MayHost = () => true,
        };
    }

    public EngineServices ServicesOf(SimulatedUser user) =>
        instance.ServicesOf(Type, user.Client, user.Clock, user.Random);

    private static void After(SimulatedUser user, TimeSpan delay, Action action) =>
        user.Clock.CreateTimer(_ => action(), null, delay, Timeout.InfiniteTimeSpan);

    private static void Carry(SimulatedUser user, Action arrive, bool isLost = false)
    {
        var luck = user.Random.Next(40);
        if (luck > 0 && !isLost)
            After(user, (luck == 1 ? 30 : 0.02) * user.Random.NextDouble() * Tick, arrive);
    }

    private void ToEither(SimulatedUser user, Action<AggregateShard> arrive) => Carry(user, () =>
    {
        if (_running.Count > 0) arrive(user.Pick(_running));
    });
}
