namespace RaftAkka.Hosting.Systems;

/// <summary>
/// A server in this process. It starts and stops with the application. In between, it can be stopped and
/// started again, for example to copy its directory. Other groups on the same port keep running.
/// </summary>
public interface IRaftServer
{
    /// <summary>
    /// Hands over the leadership if the server leads, stops it, and closes its files. Clients use the other
    /// servers, or wait for this one within their timeouts. Does nothing if the server is stopped.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait, not the stop.</param>
    /// <exception cref="InvalidOperationException">The application does not run.</exception>
    Task StopAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Starts a stopped server with a new state machine. The task ends when the server has read its log and
    /// takes part in its cluster. Does nothing else if the server runs.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait, not the start.</param>
    /// <exception cref="InvalidOperationException">
    /// The server has failed, now or earlier, or the application does not run.
    /// </exception>
    Task StartAsync(CancellationToken cancellationToken = default);
}
