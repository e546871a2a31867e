using System.Globalization;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>What a run of <c>application-sql</c> measures, and for how long.</summary>
internal sealed record RivalPlan
{
    /// <summary>The name of the first reads of ids that have left the memory.</summary>
    public const string ColdReads = "cold-reads";

    private static readonly string[] AllLoads = [.. CounterLoad.All.Select(load => load.Name), ColdReads];

    public int Rounds { get; private init; } = 9;

    public TimeSpan Turn { get; private init; } = TimeSpan.FromSeconds(3);

    public int WarmUpsMax { get; private init; } = 30;

    public string[] Contenders { get; private init; } = ["aggregates", "npgsql"];

    public CounterLoad[] Loads => [.. CounterLoad.All.Where(load => LoadNames.Contains(load.Name))];

    public bool HasColdReads => LoadNames.Contains(ColdReads);

    private string[] LoadNames { get; init; } = AllLoads;

    /// <returns>Null if the arguments do not fit the usage.</returns>
    public static RivalPlan? Parse(string[] args) => args is [var first, .. var rest] && Count(first) is { } n
        ? new RivalPlan { Rounds = n }.With(rest)
        : new RivalPlan().With(args);

    private static int? Count(string text) => int.TryParse(text, out var count) && count > 0 ? count : null;

    private RivalPlan? With(string[] args) => args switch
    {
        [] => this,
        ["--loads", var names, .. var rest] when names.Split(',').All(AllLoads.Contains) =>
            (this with { LoadNames = names.Split(',') }).With(rest),
        ["--turn", var text, .. var rest]
            when double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) && seconds > 0 =>
            (this with { Turn = TimeSpan.FromSeconds(seconds) }).With(rest),
        ["--warm-ups", var text, .. var rest] when Count(text) is { } count =>
            (this with { WarmUpsMax = count }).With(rest),
        [_, _, ..] when args.All(name => name is [var first, ..] && char.IsLetter(first)) =>
            this with { Contenders = args },
        _ => null,
    };
}
