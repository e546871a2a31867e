namespace RaftAkka.Campaigns.Overload;

/// <summary>What the callers have seen of one overload. All rates are calls a second.</summary>
/// <param name="Capacity">The rate that succeeded in a closed loop.</param>
/// <param name="Offered">The rate of new callers during the overload.</param>
/// <param name="Succeeded">The rate of successes meanwhile.</param>
/// <param name="LastFailure">The time from its end to the last failed attempt, if one has failed.</param>
internal sealed record BurstVerdict(double Capacity, double Offered, double Succeeded, TimeSpan? LastFailure)
{
    public const int Factor = 3;

    private const double FactorMin = 0.9 * Factor;

    private static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(5);

    public IEnumerable<string> Violations()
    {
        if (Offered <= FactorMin * Capacity) yield return "the generator has not reached its rate";
        if (LastFailure >= RecoveryMax)
            yield return $"a request has failed {LastFailure.Value.TotalSeconds:0.0} s after the overload";
    }

    public override string ToString() =>
        $"offered {Offered / Capacity:0.0} times the capacity; {Succeeded:0} a second succeeded, which is "
        + $"{Succeeded / Capacity:0.00} of it (aim: 0.7); "
        + (LastFailure is { } last ? $"last failure {last.TotalSeconds:0.0} s after the end" : "no failure");
}
