using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates;

/// <summary>For the seeds without faults, in which a judge measures delays.</summary>
internal static class CalmSeed
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(150);

    /// <summary>
    /// Some seeds' servers drop a connection that is idle for a second, which the client's keep-alives do not
    /// prevent. The next query would be lost, and that is a fault.
    /// </summary>
    public static ITimer KeepConnections(SimulatedUser user)
    {
        var journal = new JournalClient(user.Client);
        return user.Clock.CreateTimer(
            _ => journal.QueryAsync(new PingJournal(), default), null, Interval, Interval);
    }
}
