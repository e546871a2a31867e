using RaftAkka.Protocol;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Users;

namespace RaftAkka.TestKit;

/// <summary>
/// Runs your state machine and your client code on the real servers, with simulated time, network and disks, under faults. A
/// seed decides everything, so a failure repeats exactly, as long as your code and the version of RaftAkka stay the same.
/// </summary>
public static class Simulator
{
    /// <summary>Runs seeds until one breaks a promise, or all have ended. A seed takes about 0.3 s of one processor.</summary>
    /// <param name="stateMachine">Creates a new, empty state machine. Several threads call it at the same time.</param>
    /// <param name="setUp">
    /// Adds users and promises. It runs once for each seed, so its local variables belong to one seed and one thread.
    /// </param>
    /// <param name="options">Null for the defaults: 1,000 seeds with all faults.</param>
    /// <param name="cancellationToken">Ends the simulation after the seeds that are running.</param>
    /// <returns>What happened, if every promise held.</returns>
    /// <exception cref="BrokenPromiseException">A promise was broken. The exception describes the lowest seed that breaks one.</exception>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="InvalidOperationException">A seed could not run: the set-up threw, or added no users.</exception>
    /// <exception cref="OperationCanceledException">The simulation was canceled.</exception>
    public static SimulationReport Run<TMachine>(
        Func<TMachine> stateMachine, Action<SimulatedCluster<TMachine>> setUp, SimulationOptions? options = null,
        CancellationToken cancellationToken = default)
        where TMachine : class, IStateMachine
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(setUp);

        var campaign = (options ?? new SimulationOptions()).CreateCampaign(WorkloadOf(stateMachine, setUp));
        using (cancellationToken.Register(campaign.Stop)) campaign.Run();
        if (campaign.Broken is [{ Violations: [{ Promise: RunResult.SimulatorFails } failure, ..] } failed, ..])
            throw new InvalidOperationException($"Seed {failed.Seed} could not run, so its promises are unchecked: {failure.Facts}");
        if (campaign.Broken is [var lowest, ..]) throw new BrokenPromiseException(lowest);

        cancellationToken.ThrowIfCancellationRequested();
        var all = campaign.Summary;
        return new SimulationReport(all.Seeds, all.Answered, all.Unknown, all.Elections, all.Installations);
    }

    internal static Func<IWorkload> WorkloadOf<TMachine>(Func<TMachine> stateMachine, Action<SimulatedCluster<TMachine>> setUp)
        where TMachine : class, IStateMachine =>
        () => new UserWorkload(stateMachine, workload => setUp(new SimulatedCluster<TMachine>(workload)));
}

/// <summary>The totals of a simulation in which every promise held.</summary>
/// <param name="Seeds">The seeds that ran.</param>
/// <param name="AnsweredCalls">The commands and queries that were answered, and judged.</param>
/// <param name="UnknownOutcomes">The commands whose callers never learned whether they were applied.</param>
/// <param name="Elections">The elections that a server won.</param>
/// <param name="SnapshotsInstalled">The snapshots that a server received from another one.</param>
public sealed record SimulationReport(long Seeds, long AnsweredCalls, long UnknownOutcomes, long Elections, long SnapshotsInstalled);

/// <summary>A seed broke a promise. The message has the facts, the last commands, the faults, and how to run the seed again.</summary>
public sealed class BrokenPromiseException : Exception
{
    internal BrokenPromiseException(RunResult result)
        : base(ViolationReport.Of(
            result, events: 0, $"set FirstSeed = {result.Seed}, Seeds = 1 in SimulationOptions, and TraceFile for every event.")) =>
        (Seed, Promise) = ((long)result.Seed, result.Violations[0].Promise);

    /// <summary>The seed, for <see cref="SimulationOptions.FirstSeed"/>.</summary>
    public long Seed { get; }

    /// <summary>The name of the promise: one of yours, or one of the simulator's, such as "linearizability".</summary>
    public string Promise { get; }
}
