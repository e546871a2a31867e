using System.Runtime.CompilerServices;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit;

/// <summary>The cluster of one seed, to which you add users and promises.</summary>
/// <typeparam name="TMachine">Your state machine.</typeparam>
public sealed class SimulatedCluster<TMachine>
    where TMachine : class, IStateMachine
{
    private readonly UserWorkload _workload;

    internal SimulatedCluster(UserWorkload workload) => _workload = workload;

    internal World World => _workload.World;

    /// <summary>Adds users that repeat a round of calls, with short pauses, until the faults end.</summary>
    /// <param name="count">The number of users, at least 1. Each has a client of its own.</param>
    /// <param name="round">
    /// One round. A call that is not applied, not answered, or has an unknown outcome throws as in production; if the round does
    /// not catch that, the next round begins. Any other exception breaks a promise, so assertions work here. The round must
    /// not wait for real time, I/O or the thread pool.
    /// </param>
    public void AddUsers(int count, Func<SimulatedUser, Task> round)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(round);
        for (var added = 0; added < count; added++)
        {
            _workload.AddUser((name, client) =>
            {
                var user = new SimulatedUser(World.Loop, name, client, _workload.Stopping);
                return () => round(user);
            });
        }
    }

    /// <summary>Promises a condition on every server, after each command, each tick and each restored snapshot.</summary>
    /// <param name="promise">The name in the report, such as "no account is overdrawn".</param>
    /// <param name="holds">Reads the machine, which may be behind what users have seen. An exception counts as false.</param>
    public void Always(string promise, Func<TMachine, bool> holds) => Add(_workload.Always, promise, holds);

    /// <summary>Promises a condition on the final state, when all rounds have ended and all servers have caught up.</summary>
    /// <param name="promise">The name in the report, such as "no deposit is lost".</param>
    /// <param name="holds">Reads the machine. An exception counts as false.</param>
    public void AtEnd(string promise, Func<TMachine, bool> holds) => Add(_workload.AtEnd, promise, holds);

    /// <summary>Checks a promise now, in a round.</summary>
    /// <param name="promise">The name in the report, such as "no seat is sold twice".</param>
    /// <param name="holds">If false, the seed ends.</param>
    /// <param name="facts">What the user saw, for the report. Default: the source text of the condition.</param>
    public void Require(string promise, bool holds, [CallerArgumentExpression(nameof(holds))] string facts = "")
    {
        ArgumentException.ThrowIfNullOrEmpty(promise);
        if (World.Loop.Enter() && !holds) World.Violations.Report(promise, facts);
    }

    private static void Add(StatePromises promises, string promise, Func<TMachine, bool> holds)
    {
        ArgumentException.ThrowIfNullOrEmpty(promise);
        ArgumentNullException.ThrowIfNull(holds);
        promises.Add(promise, machine => holds((TMachine)machine));
    }
}
