using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// What one round returns. A request or message that has no outcome here waits for the next round, which
/// decides it again.
/// </summary>
internal sealed class RoundOutcomes
{
    private readonly Dictionary<Work, Outcome> _all = [];

    public Outcome? Of(Work work) => _all.GetValueOrDefault(work);

    public bool Has(Work work) => _all.ContainsKey(work);

    /// <summary>The first outcome of a request or message stays.</summary>
    public RoundOutcomes Add(Work work, Outcome outcome)
    {
        _all.TryAdd(work, outcome);
        return this;
    }

    /// <inheritdoc cref="Add(Work, Outcome)"/>
    public RoundOutcomes Add(IEnumerable<Work> works, Outcome outcome)
    {
        foreach (var work in works) Add(work, outcome);
        return this;
    }

    /// <inheritdoc cref="Add(Work, Outcome)"/>
    public RoundOutcomes Add(IEnumerable<(Work Work, Outcome Outcome)> outcomes)
    {
        foreach (var (work, outcome) in outcomes) Add(work, outcome);
        return this;
    }
}
