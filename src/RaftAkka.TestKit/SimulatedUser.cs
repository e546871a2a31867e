using RaftAkka.Client;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit;

/// <summary>A caller in a simulation. Take time and random numbers only from here, so that a seed repeats.</summary>
public sealed class SimulatedUser
{
    private readonly SimulatedClock _clock;

    internal SimulatedUser(EventLoop loop, string name, IRaftClient client, CancellationToken stopping)
    {
        (Name, Client, Stopping, _clock) = (name, client, stopping, new SimulatedClock(loop));
        Random = new Random(loop.Dice.Fork($"choices {name}").Below(int.MaxValue));
    }

    /// <summary>The name in reports and traces: user1, user2 and so on.</summary>
    public string Name { get; }

    /// <summary>The user's client, for a typed client or your own code. Its default timeout is 5 simulated seconds.</summary>
    public IRaftClient Client { get; }

    /// <summary>Random numbers that depend on the seed.</summary>
    public Random Random { get; }

    /// <summary>The simulated time, with timers. All users have the same time; the clocks of servers may differ from it.</summary>
    public TimeProvider Clock => _clock;

    /// <summary>Is canceled when the faults end. Pass it to waits that have no other end, such as watches.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Picks one of the choices at random.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no choice.</exception>
    public T Pick<T>(params IReadOnlyList<T> choices)
    {
        ArgumentNullException.ThrowIfNull(choices);
        ArgumentOutOfRangeException.ThrowIfZero(choices.Count);
        return choices[Random.Next(choices.Count)];
    }

    /// <summary>Waits in simulated time.</summary>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken = default) => _clock.DelayAsync(delay, cancellationToken);
}
