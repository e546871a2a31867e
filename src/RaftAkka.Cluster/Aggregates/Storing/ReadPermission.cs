using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Events;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Caches whether the journal's client may read all ids of one class. No server authorizes a read of the
/// local replica, so this class sends the servers a query for the ids' prefix. The client's query also waits
/// until this release is admitted. Thread-safe.
/// </summary>
internal sealed class ReadPermission(StoringServices services)
{
    /// <summary>The cached answer expires, because a renewed certificate may have a different role.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromMinutes(1);

    private readonly ReadGaps _probe = new(Encoding.UTF8.GetBytes(services.Type.Options.IdPrefix));

    // A task shared by all waiters would continue on the thread pool, which the simulator does not control.
    private readonly List<TaskCompletionSource<bool>> _waiting = [];
    private bool _isPermitted;
    private TimeSpan _knownUntil = TimeSpan.MinValue;

    /// <exception cref="InvalidOperationException">The client refuses all queries.</exception>
    public ValueTask<bool> IsGivenAsync()
    {
        services.Journal.RefuseUnlessAllowed(_probe);
        lock (_waiting)
        {
            if (services.Scheduler.Now < _knownUntil) return new(_isPermitted);

            _waiting.Add(new());
            if (_waiting.Count == 1) services.Scheduler.Post(() => _ = AskAsync());
            return new(_waiting[^1].Task);
        }
    }

    private async Task AskAsync()
    {
        var (isPermitted, until) = (false, services.Scheduler.Now);
        try
        {
            await services.Journal.QueryAsync(_probe, default).ConfigureAwait(false);
            (isPermitted, until) = (true, until + Life);
        }
        catch (NotPermittedException)
        {
            until = TimeSpan.MaxValue;   // The servers would count each further refusal.
        }
        catch (Exception)
        {
            // The load falls back to the leader, which reports the failure if it persists.
        }

        lock (_waiting)
        {
            (_isPermitted, _knownUntil) = (isPermitted, until);
            foreach (var load in _waiting) services.Scheduler.Post(() => load.SetResult(isPermitted));
            _waiting.Clear();
        }
    }
}
