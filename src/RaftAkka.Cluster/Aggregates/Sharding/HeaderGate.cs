using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>What a server or an instance has shown of its release.</summary>
/// <param name="Name">How messages call it.</param>
/// <param name="ReadsHeaders">Null if it has not answered.</param>
internal sealed record PeerRelease(string Name, bool? ReadsHeaders);

/// <summary>
/// Keeps an instance with headers unready, and its commands with headers waiting, while an older server or
/// instance could not read them. The journal's first use of headers opens it for good: nothing can help an
/// older one from then on, and its start must not take the others out of service. So it is only reported.
/// </summary>
/// <remarks>One thread at a time changes it, and any may read it.</remarks>
internal sealed class HeaderGate(ILoggingAdapter log)
{
    private const string Waiting =
        "This instance has AddEventHeaders, and the journal has no headers yet. It is not ready, and its "
        + "commands with headers wait, because ";

    private const string Unknown =
        "This instance has AddEventHeaders, and does not know yet whether all others can read headers.";

    private static readonly ProblemCode Code = new("headers");

    private volatile Problem? _problem = new(Code, ProblemSeverity.DelaysStart, Unknown);

    private HashSet<string> _older = [];
    private bool _wasOpen;

    /// <summary>What the health check shows; null if all is well.</summary>
    public Problem? Problem => _problem;

    /// <summary>Why a command with headers must wait; null while the gate is open.</summary>
    public string? Obstacle => _problem is { Severity: > ProblemSeverity.Degraded } shut ? shut.Text : null;

    /// <summary>Once it is true, only instances are checked.</summary>
    public bool AreHeadersInUse { get; private set; }

    public void OnHeadersInUse() => (AreHeadersInUse, _wasOpen, _problem) = (true, true, null);

    /// <summary>A check without a result neither opens nor closes the gate.</summary>
    public void OnCheckFailed(string reason)
    {
        if (_problem is { Severity: ProblemSeverity.DelaysStart } waiting)
            _problem = waiting with { Text = $"{Unknown} Its last check has failed: {reason}" };
    }

    /// <param name="peers">All members of the Akka cluster, and the journal's servers if they count.</param>
    public void OnChecked(IReadOnlyList<PeerRelease> peers)
    {
        // Silence does not clear one that was older. Nor does it close the gate, as for each crashed peer.
        _older = [.. peers.Where(peer => !(peer.ReadsHeaders ?? !_older.Contains(peer.Name))).Select(NameOf)];
        var silent = peers.Where(peer => peer.ReadsHeaders is null && !_wasOpen).Select(NameOf).ToList();
        var problem = _older.Count > 0 ? OfOlder() : silent.Count > 0 ? OfSilent(silent) : null;
        if (_older.Count > 0 && problem != _problem)
            log.Warning(LogId.HeadersWaitForUpgrade, "{0}", problem!.Text);

        _problem = problem;
        _wasOpen |= problem is null;
    }

    private static string NameOf(PeerRelease peer) => peer.Name;

    private static string List(IEnumerable<string> names) =>
        string.Join(", ", names.Order(StringComparer.Ordinal));

    private static Problem OfSilent(List<string> names) => new(
        Code, ProblemSeverity.DelaysStart,
        $"{Waiting}these have not told their release: {List(names)}. Start them, or remove them.");

    private Problem OfOlder() => AreHeadersInUse
        ? Code.Degraded(
            $"The journal has headers, but these run a release before 0.8.0: {List(_older)}. They store "
            + "their own commands without headers, and fail what has any. Stop or upgrade them.")
        : Code.NotReady(
            $"{Waiting}these run a release before 0.8.0, which cannot read headers: {List(_older)}. Deploy "
            + "0.8.0 without AddEventHeaders first, and add that call in a second deploy.");
}
