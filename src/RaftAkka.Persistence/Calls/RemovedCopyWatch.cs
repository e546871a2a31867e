using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Tells during one purge which copies of removed servers have stopped. The application of a removed server
/// may go on to answer queries, as after a spare has taken its place, and then it has to confirm the purge.
/// </summary>
/// <param name="removed">Those copies, with their last reports before the purge.</param>
/// <param name="clock">This process's clock.</param>
internal sealed class RemovedCopyWatch(IReadOnlyList<RemovedCopy> removed, TimeProvider clock)
{
    private readonly long _began = clock.GetTimestamp();

    /// <summary>Whether it is of a removed server, and has not reported since the purge began.</summary>
    public bool MayHaveStopped(ListedCopy copy) => removed.Any(
        one => (one.Copy.View, one.Copy.Id, one.Copy.Report.Time) == (copy.View, copy.Id, copy.Report.Time));

    /// <param name="copy">A copy.</param>
    /// <param name="all">All copies. Their reports tell the leader's time.</param>
    public bool HasStopped(ListedCopy copy, IEnumerable<ListedCopy> all) => MayHaveStopped(copy)
        && (clock.GetElapsedTime(_began) > CopyReport.Lifetime
            || all.Any(other => other.Report.Time - copy.Report.Time > CopyReport.Lifetime.Ticks));
}
