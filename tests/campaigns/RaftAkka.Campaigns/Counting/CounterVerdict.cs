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

    /// <summary>Null for actors.</summary>
    public FaultCost? Cost { get; init; }

    public bool HasPassed => Violations is [] && SurvivorsEnded == 0
        && ((Kind == CounterKind.Actor && Fault is not (CounterFault.Kill or CounterFault.Deploy))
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

    /// <summary>Counts the verdicts of one class, and gives their highest cost.</summary>
    public static string Sum(IReadOnlyList<CounterVerdict> verdicts) =>
        verdicts.Select(verdict => verdict.Cost).OfType<FaultCost>().ToList() is [_, ..] costs
            ? $"{Count([.. verdicts])}\n    {FaultCost.Sum(costs).Describe(verdicts[0].Kind)}"
            : Count([.. verdicts]);

    /// <summary>Makes each wait above its bound a violation.</summary>
    public CounterVerdict JudgeWaits() =>
        this with { Violations = [.. Violations, .. Cost?.Excesses(Kind, Fault) ?? []] };

    /// <summary>Makes each repeated handler a violation.</summary>
    public CounterVerdict JudgeRepeats()
    {
        var repeats = (Cost?.Repeats ?? []).Select(runs =>
            $"{runs[0].Id} has handled {runs[0].Input} at copy {runs[0].Copy}, and again at {runs[1].Copy}");
        return this with { Violations = [.. Violations, .. repeats] };
    }

    public string DescribeWithCost() => Cost is null ? $"{this}" : $"{this}\n    {Cost.Describe(Kind)}";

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
