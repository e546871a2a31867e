using Akka.Actor;
using RaftAkka.Hosting.Systems;
using RaftAkka.Tls;

namespace RaftAkka.Tool.Http;

/// <summary>The health of the server in this process, with the meaning of the health checks for applications.</summary>
/// <param name="server">The server's actor.</param>
/// <param name="failure">Completes when the server has failed.</param>
/// <param name="certificates">The server's certificates.</param>
internal sealed class NodeHealth(ICanTell server, Task<Exception> failure, SystemCertificates certificates)
{
    // Long enough for an election, and short enough for callers that poll.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly LocalServer _local = new(server);

    /// <summary>Why only a restart helps the server; null if it has not failed.</summary>
    public string? Failure => failure.IsCompletedSuccessfully ? $"it has failed: {failure.Result.Message}" : null;

    /// <summary>What needs an operator soon, although the server is ready.</summary>
    public async Task<IEnumerable<string>> WarningsAsync(CancellationToken stop) =>
        certificates.ExpiryWarnings.Concat(await _local.ProblemsAsync(Timeout, stop));

    /// <summary>Waits until the server has applied everything that the cluster had committed before the call.</summary>
    /// <returns>Why the server is not ready, with a line for each of its problems; null if it is.</returns>
    public async Task<string?> FindObstacleAsync(CancellationToken stop) =>
        Failure ?? certificates.Fault ?? (await _local.CatchUpAsync(Timeout, stop) is { } obstacle
            ? string.Join('\n', (await _local.ProblemsAsync(Timeout, stop)).Prepend(obstacle))
            : null);
}
