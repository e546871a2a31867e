using System.Globalization;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>What a run of <c>application-sql</c> measures, and for how long.</summary>
internal sealed record RivalPlan
{
    private static readonly string[] AllLoads =
        [.. CounterLoad.All.Concat(CounterLoad.Cold).Select(load => load.Name)];

    public int Rounds { get; private init; } = 9;

    public TimeSpan Turn { get; private init; } = TimeSpan.FromSeconds(3);

    public int WarmUpsMax { get; private init; } = 30;

    public string[] Contenders { get; private init; } = ["aggregates", "npgsql"];

    public CounterLoad[] Loads => [.. CounterLoad.All.Where(load => LoadNames.Contains(load.Name))];

    public CounterLoad[] ColdLoads => [.. CounterLoad.Cold.Where(load => LoadNames.Contains(load.Name))];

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
