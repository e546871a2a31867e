using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Decides whether a load of one class may read the local replica, and when. Thread-safe.</summary>
internal sealed class ReplicaAccess(StoringServices services, ReplicaViews views, ReadRounds rounds)
{
    /// <summary>
    /// A load that is confirmed later needs no read round of its own if a successful round started within
    /// this time. So a lagging replica causes conflicts only briefly.
    /// </summary>
    public static readonly TimeSpan LagMax = TimeSpan.FromSeconds(1);

    private readonly ReadPermission _permission = new(services);
    private volatile PassedRound? _lastRound;

    /// <summary>
    /// If it returns a reader, the caller continues on a thread where the application's code may run.
    /// </summary>
    /// <param name="name">The persistence id.</param>
    /// <param name="mustBeCurrent">False if a write or a lookup will confirm the state.</param>
    /// <returns>Null if the load must ask the leader.</returns>
    public async ValueTask<ReplicaReader?> TryOpenAsync(byte[] name, bool mustBeCurrent)
    {
        if (!await _permission.IsGivenAsync().ConfigureAwait(false)) return null;

        var (epoch, began) = (views.Epoch, services.Scheduler.Now);
        if (!mustBeCurrent && !rounds.Lags && _lastRound is { } last && last.Epoch == epoch
            && began - last.Began < LagMax)
        {
            await services.Scheduler.Switch();
            if (views.TryReadStart(epoch, name) is not { } early) return null;
            if (NeedsNoRound(early)) return new(views, epoch, services.Journal, early, isConfirmed: false);
        }

        if (!await rounds.PassAsync()) return null;

        _lastRound = new(epoch, began);
        return views.TryReadStart(epoch, name) is { } start
            ? new(views, epoch, services.Journal, start, isConfirmed: true)
            : null;
    }

    // A later write or lookup confirms the events, but would not notice that the replica lacks a snapshot
    // from an actor or an import. For an id without events, such a snapshot may be its whole state.
    private static bool NeedsNoRound(HistoryStart start) =>
        start.HasOnlyDecisions && start.Status.Highest > 0;

    private sealed record PassedRound(long Epoch, TimeSpan Began);
}
