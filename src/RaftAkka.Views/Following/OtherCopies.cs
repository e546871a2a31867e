using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Views.Following;

/// <summary>
/// Tells from the copies' reports to the journal whether another one can answer for a view. A copy of another
/// release counts, too: it serves the same routes. Thread-safe.
/// </summary>
/// <param name="view">The view's name.</param>
/// <param name="maxLag">The lag beyond which a copy cannot answer in time.</param>
/// <param name="clock">This process's clock.</param>
internal sealed class OtherCopies(string view, TimeSpan maxLag, TimeProvider clock)
{
    /// <summary>The journal keeps a dead copy's last report, and a restore brings old ones back.</summary>
    public static readonly TimeSpan ReportLifetime = CopyReport.Lifetime;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private Task _listing = Task.CompletedTask;
    private (long Ticks, long SeenAt) _newest;

    // A copy that has been ready stays so. So it waits until the journal has answered.
    private volatile bool _canAnyAnswer = true;

    /// <summary>Asks the journal. If that takes too long for a probe, the last answer counts.</summary>
    /// <param name="journal">The view's journal.</param>
    /// <param name="ownId">This copy's id; null while it does not own its folder.</param>
    /// <param name="stop">Ends the wait.</param>
    public async Task<bool> CanAnyAnswerAsync(JournalClient journal, byte[]? ownId, CancellationToken stop)
    {
        Task listing;
        lock (_lock)
        {
            if (_listing.IsCompleted) _listing = ListAsync(journal, Encoding.UTF8.GetString(ownId ?? []));
            listing = _listing;
        }

        await listing.WaitAsync(ProbeTimeout, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _canAnyAnswer;
    }

    public bool CanAnyAnswer(IReadOnlyCollection<ListedCopy> copies, string ownId)
    {
        // Reports have the leader's time, and this machine's clock may differ. The newest one, usually this
        // copy's own, tells that time.
        var newest = copies.Select(copy => copy.Report.Time).DefaultIfEmpty().Max();
        if (newest != _newest.Ticks) _newest = (newest, clock.GetTimestamp());
        var now = newest + clock.GetElapsedTime(_newest.SeenAt).Ticks;
        return copies.Any(copy => copy.View == view && copy.Id != ownId
            && copy.Report is { IsBuilt: true, Failure: "" } report
            && report.LagTicks <= maxLag.Ticks && now - report.Time <= ReportLifetime.Ticks);
    }

    private async Task ListAsync(JournalClient journal, string ownId)
    {
        try
        {
            var listing = await journal.ListViewsAsync(CancellationToken.None).ConfigureAwait(false);
            _canAnyAnswer = CanAnyAnswer(listing.Copies, ownId);
        }
        catch (Exception e)
        {
            // A journal that refuses the question refuses it to all copies, and they must not all wait.
            if (e is not RaftClientException { Kind: FailureKind.Unavailable }) _canAnyAnswer = false;
        }
    }
}
