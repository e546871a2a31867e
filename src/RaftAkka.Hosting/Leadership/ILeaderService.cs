namespace RaftAkka.Hosting.Leadership;

/// <summary>
/// Work that only one server of the cluster does at a time: the leader. <c>AddLeaderService</c> adds it to a hosted server.
/// </summary>
/// <remarks>
/// The service stops before another server starts it, if it ends within its stop timeout after the token, and if no clock runs
/// more than a tenth faster than another. A process that was suspended does not notice at once that its time is over, so protect
/// data outside the cluster with the fencing token: send it with each write, and let the receiver refuse a smaller one than it
/// has seen.
/// </remarks>
public interface ILeaderService
{
    /// <summary>
    /// Does the work until the token is canceled. Each leadership has a new instance, with a dependency injection scope of its
    /// own. A method that returns is not called again in this leadership. After an exception, it is called again in 5 seconds,
    /// with a greater token.
    /// </summary>
    /// <param name="fencingToken">
    /// A number that is greater than that of every earlier run, on any server. After a restore or a recovery, it jumps
    /// ahead to a number that is derived from the time.
    /// </param>
    /// <param name="stoppingToken">Canceled when this server may no longer lead, or when the application stops.</param>
    Task RunAsync(long fencingToken, CancellationToken stoppingToken);
}
