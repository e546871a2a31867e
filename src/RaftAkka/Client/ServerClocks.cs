using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>
/// Compares the clocks in the answers to one status call. Any server may lead next, and then dates the
/// backups. The caller's own calendar has no say.
/// </summary>
/// <param name="began">The caller's monotonic time before its first question.</param>
internal sealed class ServerClocks(TimeSpan began)
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    // What each clock has shown at the call's start. An answer may have been on its way ever since.
    private readonly Dictionary<ServerId, (DateTimeOffset Earliest, DateTimeOffset Latest)> _atStart = [];

    public void Add(ServerStatus status, TimeSpan now)
    {
        if (status.Clock is { } clock) _atStart.TryAdd(status.Server, (clock - (now - began), clock));
    }

    /// <summary>Says that a server's clock differs from the leader's; null if that is not proven.</summary>
    public string? NoteOn(ServerId server, ServerId leader)
    {
        if (!_atStart.TryGetValue(server, out var own) || !_atStart.TryGetValue(leader, out var leaders))
            return null;

        var (ahead, behind) = (own.Earliest - leaders.Latest, leaders.Earliest - own.Latest);
        if (ahead <= Tolerance && behind <= Tolerance) return null;

        var difference =
            ahead > behind ? $"{ahead.TotalSeconds:F0} s ahead of" : $"{behind.TotalSeconds:F0} s behind";
        return $"Its clock is {difference} that of the leader {leader}. A wrong clock shifts the times of "
            + "the backups. Synchronize the clocks.";
    }
}
