namespace RaftAkka.Campaigns.Deploys;

/// <summary>A step of the campaign.</summary>
/// <param name="Name">The name in the report.</param>
/// <param name="Kind">Whether it may fail requests.</param>
/// <param name="RunAsync">Does it, and returns what it has measured.</param>
internal sealed record DeployStep(string Name, DeployStepKind Kind, Func<Task<string>> RunAsync);

internal enum DeployStepKind
{
    /// <summary>An operator's doing, which must fail no request, and end each process cleanly.</summary>
    Planned,

    /// <summary>An accident, which may fail requests, but must be safe.</summary>
    Fault,
}

/// <summary>What happened in a step.</summary>
/// <param name="Step">The step.</param>
/// <param name="Measured">What the step itself has measured.</param>
/// <param name="Requests">The requests of its load.</param>
/// <param name="Exits">The processes that have ended.</param>
/// <param name="Violations">The failed checks that no earlier step has reported.</param>
internal sealed record StepReport(
    DeployStep Step, string Measured, DepositOutcome[] Requests, CopyExit[] Exits, string[] Violations)
{
    private const int ViolationsShown = 10;

    public DepositOutcome[] Failed => [.. Requests.Where(request => request.Failure is not null)];

    public bool HasPassed => Violations.Length == 0
        && (Step.Kind == DeployStepKind.Fault || (Failed.Length == 0 && Exits.All(exit => exit.Status == 0)));

    public static string Count(IReadOnlyCollection<DepositOutcome> requests)
    {
        var failed = requests.Count(request => request.Failure is not null);
        var longest = requests.Select(request => request.Wait).DefaultIfEmpty().Max();
        return $"{requests.Count} requests, {failed} failed, longest wait {longest.TotalSeconds:0.0} s";
    }

    public override string ToString()
    {
        var verdict = HasPassed ? "passed" : "FAILED";
        List<string> lines = [$"{Step.Name}: {Count(Requests)}; {verdict}", Measured];
        if (Requests.MaxBy(request => request.Wait) is { } slowest)
            lines.Add($"the longest wait: {slowest.Wallet} through copy {slowest.Copy}, {Sent([slowest])}");
        var exits = Exits.Select(exit => $"copy {exit.Copy} with {exit.Status}");
        if (Exits.Length > 0) lines.Add($"exits: {string.Join(", ", exits)}");
        foreach (var same in Failed.GroupBy(request => (request.Failure, request.Copy)))
        {
            var through = same.Key.Copy is { } copy ? $" through copy {copy}" : "";
            lines.Add($"{same.Count()} x {same.Key.Failure}{through}, {Sent([.. same])}");
        }

        lines.AddRange(Violations.Take(ViolationsShown).Select(violation => $"VIOLATION: {violation}"));
        if (Violations.Length > ViolationsShown) lines.Add($"{Violations.Length} violations in all");
        return string.Join($"{Environment.NewLine}    ", lines);
    }

    private static string Sent(DepositOutcome[] requests) => requests.Length == 1
        ? $"sent at {DeployClock.Show(requests[0].Began)}"
        : $"sent from {DeployClock.Show(requests[0].Began)} to {DeployClock.Show(requests[^1].Began)}";
}
