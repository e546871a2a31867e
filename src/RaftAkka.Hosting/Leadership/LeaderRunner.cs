namespace RaftAkka.Hosting.Leadership;

/// <summary>Asks the server in this process to prove its leadership.</summary>
internal interface ILeadershipProof
{
    /// <summary>Commits an entry as leader and returns its fencing token; null if this server
    /// cannot.</summary>
    Task<long?> ClaimAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Whether a majority still followed this server at some time after the call began.</summary>
    Task<bool> ConfirmAsync(TimeSpan timeout, CancellationToken cancellationToken);
}

/// <summary>
/// Runs a leader service while this server leads. A lease ends the run if the leader loses its majority, because such a leader
/// may not learn that another one was elected.
/// </summary>
/// <param name="feed">The changes of leader.</param>
/// <param name="proof">Proves this server's leadership.</param>
/// <param name="times">The lease, and the time to stop.</param>
/// <param name="clock">The clock.</param>
/// <param name="run">Runs the service once.</param>
/// <param name="events">The log.</param>
internal sealed class LeaderRunner(
    LeaderFeed feed, ILeadershipProof proof, LeaderTimes times, TimeProvider clock, Func<long, CancellationToken, Task> run,
    LeaderServiceLog events)
{
    // A leader replies to a claim once the claim commits or the leadership ends, so this timeout only matters
    // if the server hangs.
    private static readonly TimeSpan ClaimTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Follows the changes of leader until the application stops. Ends after the service.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        // Once a leadership has ended, skip to the latest change of leader.
        for (var item = feed.Last; !stopping.IsCancellationRequested; item = feed.Last)
        {
            Task deposed = item.Next;
            if (item.Change.IsLeader) await LeadAsync(deposed, stopping).ConfigureAwait(false);
            await deposed.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LeadAsync(Task deposed, CancellationToken stopping)
    {
        var delay = times.StartDelay;
        while (await WaitAsync(delay, deposed, stopping).ConfigureAwait(false))
        {
            delay = times.RenewalInterval;
            var asked = clock.GetTimestamp();
            var claim = proof.ClaimAsync(ClaimTimeout, stopping);
            if (await Task.WhenAny(claim, deposed).ConfigureAwait(false) == deposed) return;
            if (await claim.ConfigureAwait(false) is not { } token)
                continue;   // No majority at the moment, or another leader whose name is on its way.

            // If a slow disk sync has used up much of the lease, renew it by a confirmation, which needs no
            // disk.
            if (clock.GetElapsedTime(asked) > times.RenewalInterval)
            {
                asked = clock.GetTimestamp();
                if (!await proof.ConfirmAsync(times.Lease, stopping).ConfigureAwait(false)) continue;
            }

            using var lease = new RunLease(times, clock, asked, deposed, stopping);
            if (await RunOnceAsync(token, lease).ConfigureAwait(false) is not { } pause) return;
            delay = pause;
        }
    }

    /// <returns>The time until the next run; null if the service has done its work for this leadership.</returns>
    private async Task<TimeSpan?> RunOnceAsync(long token, RunLease lease)
    {
        events.Starts(token);
        var renewing = lease.RenewAsync(proof);
        var running = RunServiceAsync(token, lease.Token);
        var watching = WarnIfLateAsync(running, lease);
        var failure = await running.ConfigureAwait(false);

        var wasStopped = lease.IsOver;
        lease.End();
        await Task.WhenAll(renewing, watching).ConfigureAwait(false);
        if (!wasStopped && failure is not null)
        {
            events.Failed(failure, LeaderTimes.RestartDelay);
            return LeaderTimes.RestartDelay;
        }

        if (!wasStopped)
        {
            events.Done(token);
            return null;
        }

        if (failure is not null and not OperationCanceledException) events.FailedToStop(failure);
        events.Stopped(token);
        return times.RenewalInterval;
    }

    /// <returns>The exception with which the service ended; null if there was none.</returns>
    private Task<Exception?> RunServiceAsync(long token, CancellationToken stopping) => Task.Run<Exception?>(
        async () =>
        {
            try
            {
                await run(token, stopping).ConfigureAwait(false);
                return null;
            }
            catch (Exception e)
            {
                return e;
            }
        },
        CancellationToken.None);

    private async Task WarnIfLateAsync(Task running, RunLease lease)
    {
        await lease.Over.ConfigureAwait(false);
        await running.WaitAsync(times.StopTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted) events.StopsLate(times.StopTimeout);
    }

    /// <returns>False if the leadership or the application ends meanwhile.</returns>
    private async Task<bool> WaitAsync(TimeSpan delay, Task deposed, CancellationToken stopping)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        await Task.WhenAny(deposed, Task.Delay(delay, clock, waiting.Token)).ConfigureAwait(false);
        await waiting.CancelAsync().ConfigureAwait(false);
        return !deposed.IsCompleted && !stopping.IsCancellationRequested;
    }
}
