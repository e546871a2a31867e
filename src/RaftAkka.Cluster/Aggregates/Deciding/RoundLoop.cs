using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Runs rounds, one at a time, while requests wait. Call its members under the shard's lock; the rounds run
/// outside it. A handler cannot be aborted, so the loop abandons an overdue round and continues.
/// </summary>
internal abstract class RoundLoop(StateCache cache, EngineServices services, Lock gate, Action onIdle)
{
    public static readonly Postponed Moving = new("The aggregate moves to another instance.");

    private static readonly Postponed BesideHang = new("A handler of the same round has hung.");
    private static readonly InDoubt Stopped = new("The aggregate has stopped during its write.");

    private Progress _progress = new(gate);
    private bool _isDraining;

    public bool IsIdle => _progress.Phase == Phase.Idle;

    public HandlerRun? Handler => _progress.Handler;

    protected StateCache Cache => cache;

    protected EngineServices Services => services;

    protected RequestQueue Requests { get; } = new(cache.Id, services);

    protected virtual bool HasWork => !Requests.IsEmpty;

    public void Add(AggregateRequest request, TypedBytes body, Action<AggregateReply> reply)
    {
        Requests.Add(request, body, reply);
        StartIfIdle();
    }

    /// <summary>Drops the requests whose callers are gone, and gives up on an overdue handler.</summary>
    public void Tick()
    {
        Requests.DropExpired();
        if (Handler is not { IsOverdue: true } overdue) return;

        // The abandoned round still references its other requests, so tell their callers to resend them.
        var failure = overdue.TimeOut();
        Abandon();
        Settle(new RoundOutcomes().Add(overdue.Work, failure).Add(Requests.Taken, BesideHang));
        StartIfIdle();
    }

    /// <summary>
    /// Lets the running round finish, and tells the callers of all other requests to retry.
    /// </summary>
    public void Drain()
    {
        _isDraining = true;
        Requests.Finish(static request => request.IsTaken ? null : Moving);
    }

    /// <summary>Replies to the open round's requests now. Call it after <see cref="Drain"/>.</summary>
    public void Stop()
    {
        Outcome outcome = _progress.Phase == Phase.Writing ? Stopped : Moving;
        Handler?.Cancel();
        Abandon();
        OnStopped();
        Requests.Finish(_ => outcome);
    }

    /// <returns>
    /// A function that runs the round and never throws; null if all waiting work has expired.
    /// </returns>
    protected abstract Func<ValueTask<RoundOutcomes>>? TakeRound(Progress progress);

    protected virtual void SettleMessages(RoundOutcomes outcomes)
    {
    }

    protected virtual void OnAbandoned(Progress next)
    {
    }

    protected virtual void OnStopped()
    {
    }

    protected void StartIfIdle()
    {
        if (!IsIdle) return;

        if (HasWork && !_isDraining)
        {
            var progress = _progress;
            progress.Enter(Phase.Reading);
            services.Scheduler.Post(() => _ = RunRoundAsync(progress));
        }
        else
        {
            Requests.Finish(static _ => Moving);
            onIdle();
        }
    }

    private void Abandon()
    {
        _progress.Enter(Phase.Abandoned);
        _progress = new Progress(gate);
        OnAbandoned(_progress);
    }

    private async Task RunRoundAsync(Progress progress)
    {
        RoundOutcomes? outcomes = null;
        try
        {
            Func<ValueTask<RoundOutcomes>>? round;
            lock (gate) round = _isDraining ? null : TakeRound(progress);
            if (round is not null) outcomes = await round().ConfigureAwait(false);
        }
        finally
        {
            EndAndReply(progress, outcomes);
        }
    }

    // Replies to other instances are sent on this thread, after the lock is released.
    private void EndAndReply(Progress progress, RoundOutcomes? outcomes)
    {
        var actors = RunQueue.IsPoolIdle ? RunQueue.TryEnter() : null;
        try
        {
            lock (gate)
                if (progress.Phase != Phase.Abandoned) EndRound(outcomes ?? new());
        }
        finally
        {
            actors?.Drain();
        }
    }

    // This is the retry after a conflict: work with the verdict DecideAgain starts the next round.
    private void EndRound(RoundOutcomes outcomes)
    {
        _progress.Enter(Phase.Idle);
        Settle(outcomes);
        StartIfIdle();
    }

    private void Settle(RoundOutcomes outcomes)
    {
        Requests.Settle(outcomes);
        SettleMessages(outcomes);
    }
}
