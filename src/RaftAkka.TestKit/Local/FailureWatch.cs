using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Local;

/// <summary>
/// Ends the calls that failed servers leave without an answer, and gives them the server's exception. A test
/// would otherwise show only a timeout.
/// </summary>
internal sealed class FailureWatch : IDisposable
{
    // A test that expects the failure has this long to start the servers again, and still gets its result.
    // A probe waits 3 s by default.
    private static readonly TimeSpan StuckMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    private readonly RaftClient _client;
    private readonly Func<ServerRun?[]> _runs;
    private readonly Timer _timer;
    private Dictionary<ClientCall, long> _stuckSince = [];

    /// <param name="client">The cluster's client.</param>
    /// <param name="runs">The present run of each server; null for one that was killed.</param>
    public FailureWatch(RaftClient client, Func<ServerRun?[]> runs)
    {
        _client = client;
        _runs = runs;
        _timer = new Timer(_ => Look(), state: null, LookInterval, LookInterval);
    }

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        Dictionary<ClientCall, long> stuck = [];
        var stuckBefore = Interlocked.Exchange(ref _stuckSince, stuck);
        if (!_runs().Any(run => run?.Failure is not null)) return;

        // Only the client's actor runs this function, so the dictionaries need no lock.
        _client.EndCalls(call =>
        {
            if (FailureThatBlocks(call) is not { } failure) return null;

            stuck[call] = stuckBefore.GetValueOrDefault(call, TimeProvider.System.GetTimestamp());
            return TimeProvider.System.GetElapsedTime(stuck[call]) >= StuckMax ? failure : null;
        });
    }

    // If Apply throws everywhere, the last server may still run: without a majority, it applies nothing more.
    private ServerFailure? FailureThatBlocks(ClientCall call)
    {
        var runs = _runs();
        var isStaleRead = call is { Kind: ClientCallKind.Query, Consistency: ReadConsistency.Stale };
        var needed = isStaleRead ? 1 : (runs.Length / 2) + 1;
        if (runs.Count(run => run is { Failure: null }) >= needed) return null;

        return runs.Select(run => run?.Failure).FirstOrDefault(failure => failure is not null);
    }
}
