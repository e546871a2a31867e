using RaftAkka.Testing.Judging;

namespace RaftAkka.Campaigns.Counting;

internal enum CounterFault { Kill, Pause, Drop, Reject, Deploy }

/// <summary>What the clients have seen of one fault.</summary>
/// <param name="Kind">The class of the counters. Aggregates may fail no request in any fault.</param>
/// <param name="Fault">The fault.</param>
/// <param name="Requests">The requests to the survivors. In a deploy, those are all copies.</param>
/// <param name="Violations">One for each counter with a wrong history.</param>
/// <param name="SurvivorsEnded">The processes that have ended although the fault was not theirs.</param>
internal sealed record CounterVerdict(
    CounterKind Kind, CounterFault Fault, CounterRequest[] Requests, string[] Violations, int SurvivorsEnded)
{
    private const long StepsMax = 50_000_000;

    public bool HasPassed => Violations is [] && SurvivorsEnded == 0
        && ((Kind == CounterKind.Entity && Fault is not (CounterFault.Kill or CounterFault.Deploy))
            || Requests.All(request => request.Failure is null));

    public static string[] ViolationsIn(KeyOperation[] history) =>
    [
        .. history.GroupBy(operation => operation.Key)
            .Select(counter => ViolationOf(counter.Key, [.. counter])).OfType<string>(),
    ];

    public static string Count(params CounterVerdict[] verdicts)
    {
        var requests = verdicts.SelectMany(verdict => verdict.Requests).ToList();
        var longest = requests.Max(request => request.Wait);
        return $"{verdicts.Sum(verdict => verdict.Violations.Length)} violations; "
            + $"{verdicts.Sum(verdict => verdict.SurvivorsEnded)} survivors ended; "
            + $"{requests.Count(request => request.Failure is not null)} of {requests.Count} requests to "
            + $"survivors failed; the longest took {longest.TotalSeconds:0.0} s";
    }

    /// <summary>Names each violation, and gives the operations of the first.</summary>
    public override string ToString()
    {
        var violations = Violations.Select((text, at) => at == 0 ? text : text.Split('\n')[0]);
        return string.Join(
            "\n  ", [$"  {Kind} {(HasPassed ? "passed" : "FAILED")}: {Count(this)}", .. violations]);
    }

    private static string? ViolationOf(string counter, KeyOperation[] history)
    {
        var judgement = Judge.Check(history, Budget.Steps(StepsMax));
        if (judgement.Counterexample is { Window: var window })
        {
            var detail = history.Any(HasMarkTwice) ? "with a doubled addition" : "without a doubled addition";
            return string.Join(
                "\n    ", [$"{counter} is not linearizable, {detail}", .. window.Select(Report.Of)]);
        }

        if (!judgement.IsLinearizable) return $"{counter} is undecided after {StepsMax} steps";

        // The checker does not know that an addition comes before its own answer.
        foreach (var client in history.GroupBy(operation => operation.Process))
        {
            if (client.ToList() is [{ Value: { } mark }, var answer]
                && answer.Value?.Contains(mark, StringComparison.Ordinal) != true)
                return $"{counter} has answered the addition {mark} with a state that lacks it";
        }

        return null;
    }

    private static bool HasMarkTwice(KeyOperation operation) =>
        operation.Value?.Split(')') is { } marks && marks.Distinct().Count() < marks.Length;
}
