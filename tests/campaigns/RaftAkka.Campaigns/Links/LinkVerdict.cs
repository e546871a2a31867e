using RaftAkka.Campaigns.Counting;

namespace RaftAkka.Campaigns.Links;

/// <summary>What one broken link has cost.</summary>
/// <param name="Kind">The class of the counters. Aggregates may fail no request in a short fault.</param>
/// <param name="Cut">The fault.</param>
/// <param name="Length">The time until the link was back.</param>
/// <param name="Ended">The copy of each process that has ended.</param>
/// <param name="Requests">All requests, each with its time since the fault began.</param>
/// <param name="Violations">One for each counter with a wrong history, and for each lost watch.</param>
internal sealed record LinkVerdict(
    CounterKind Kind, LinkCut Cut, TimeSpan Length, int[] Ended, CounterRequest[] Requests,
    string[] Violations)
{
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(1);

    public bool HasPassed => Violations is [] && !HasReconnectedLate && Ended.Length <= Cut.Fault.ExitsMax
        && (Kind == CounterKind.Actor || Cut.Fault.Lasts || !Failed.Any())
        && Ended.All(copy => copy == Cut.Sender || (copy == Cut.Receiver && !Cut.Fault.IsFromClient));

    private IEnumerable<CounterRequest> Failed => Requests.Where(request => request.Failure is not null);

    private bool HasReconnectedLate => Cut.Fault is { Damage: LinkDamage.Reset, Lasts: false }
        && Failed.Any(request => request.Began > Length + ReconnectTime);

    public static string Count(params LinkVerdict[] verdicts)
    {
        var times = verdicts.Select(verdict =>
            verdict.Failed.Any() ? $"{verdict.Failed.Max(request => request.Began).TotalSeconds:0.0}" : "-");
        return $"{verdicts.Sum(verdict => verdict.Ended.Length)} processes ended; "
            + $"{verdicts.Sum(verdict => verdict.Failed.Count())} of "
            + $"{verdicts.Sum(verdict => verdict.Requests.Length)} requests failed; "
            + $"seconds until the last of those was sent: {string.Join(", ", times)}";
    }

    public override string ToString() =>
        string.Join("\n  ", [$"  {Kind} {(HasPassed ? "passed" : "FAILED")}: {Count(this)}", .. Violations]);
}
