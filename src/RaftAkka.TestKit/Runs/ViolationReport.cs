namespace RaftAkka.TestKit.Runs;

/// <summary>A broken promise, for the person who has to find out why.</summary>
internal static class ViolationReport
{
    /// <param name="result">The seed that broke the promise.</param>
    /// <param name="events">How many of the last events to show.</param>
    /// <param name="replay">How to run the seed again.</param>
    public static string Of(RunResult result, int events, string replay) => string.Join('\n', [
        .. Section($"Seed {result.Seed}{Size(result)} broke a promise.", [.. result.Violations]),
        .. Section("The last commands:", result.Clients.LastCommands),
        $"Faults: {result.Plan}",
        .. Section(
            $"The last events, of {result.Steps} steps in {result.Simulated.TotalSeconds:F3} s:", [.. result.LastEvents.TakeLast(events)]),
        $"Run it again: {replay}"]);

    private static string Size(RunResult result) => result.Servers > 0 ? $" with {result.Servers} servers" : "";

    private static IEnumerable<string> Section(string title, IReadOnlyList<object> lines) =>
        lines.Count == 0 ? [] : lines.Select(line => $"  {line}").Prepend(title);
}
