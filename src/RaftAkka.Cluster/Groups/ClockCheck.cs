using RaftAkka.Client;
using RaftAkka.Hosting.Health;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Names a wrong clock in the health of a node. Other checks compare this node's clock with times from other
/// nodes, and so take a wrong clock for a lag of views, projections, reminders or backups.
/// </summary>
/// <param name="own">This node's server of the journal.</param>
/// <param name="ask">Asks the journal's servers for their status.</param>
internal sealed class ClockCheck(ServerId own, Func<StatusCall, CancellationToken, Task<ClusterStatus>> ask)
{
    private static readonly ProblemCode Clock = new("clock");

    /// <summary>A follower only names its own clock. The leader names each that differs.</summary>
    public async Task<IEnumerable<Problem>> FindProblemsAsync(CancellationToken stop)
    {
        try
        {
            var call = new StatusCall(GroupHealth.ShortTimeout) { Until = HaveAllRunningAnswered };
            var status = await ask(call, stop).ConfigureAwait(false);
            return
                from server in status.Servers
                where server.ClockNote is not null && (IsOwn(server.Server) || IsOwn(status.Leader))
                select Clock.Degraded($"The server {server.Server}: {server.ClockNote}");
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            return [];   // The checks of the servers name an outage.
        }
    }

    // After a repair, the server has a later generation of the id in its settings.
    private bool IsOwn(ServerId? server) => server is { } id && Generations.AreOfOneServer(id, own);

    private static bool HaveAllRunningAnswered(ClusterStatus status) =>
        status.Servers.All(server => server.IsReachable || server.DialFailure is not null);
}
