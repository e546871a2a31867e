using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>The request or message stays at the head of its queue, and the next round decides it.</summary>
internal sealed record DecideAgain
{
    public static readonly DecideAgain Instance = new();
}

/// <summary>A round's result for one request or message.</summary>
internal readonly union Verdict(Outcome, DecideAgain);

/// <summary>The results of one round. The first verdict for each request or message wins.</summary>
internal sealed class RoundOutcomes
{
    private readonly Dictionary<Work, Verdict> _all = [];

    /// <summary>A round may end before it reaches all its work. The next round decides the rest.</summary>
    public Verdict Of(Work work) => _all.TryGetValue(work, out var verdict) ? verdict : DecideAgain.Instance;

    public bool Has(Work work) => _all.ContainsKey(work);

    public RoundOutcomes Add(Work work, Verdict verdict)
    {
        _all.TryAdd(work, verdict);
        return this;
    }

    public RoundOutcomes Add(IEnumerable<Work> works, Verdict verdict)
    {
        foreach (var work in works) Add(work, verdict);
        return this;
    }

    public RoundOutcomes Add(IEnumerable<(Work Work, Outcome Outcome)> outcomes)
    {
        foreach (var (work, outcome) in outcomes) Add(work, outcome);
        return this;
    }
}
