using System.Text;
using RaftAkka.Settings;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>One call of <c>AddAggregate</c>.</summary>
internal sealed record AggregateRegistration(Type Class, string Name, AggregateOptions Options)
{
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(10);

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public void Check(IEnumerable<AggregateRegistration> earlier) => SettingRules.Require(
        $"The options of the aggregate {Class.Display()}",
        FindMistakes().ToList() is [_, ..] own ? own : [.. earlier.SelectMany(FindClashes)]);

    private static bool Fits(string? text) =>
        text is not null && Encoding.UTF8.GetByteCount(text) <= AggregateType.NameBytesMax;

    private IEnumerable<string> FindMistakes()
    {
        if (Name is "" || !Fits(Name)
            || !Name.All(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_'))
            yield return $"The name is '{Name}'; expected 1 to 64 ASCII letters, digits, '-' or '_'.";
        if (Options.Region is "" || !Fits(Options.Region) || Options.Region.Contains('/'))
            yield return $"Region is '{Options.Region}'; expected 1 to 64 bytes without a slash.";
        if (!Fits(Options.IdPrefix))
            yield return $"IdPrefix is '{Options.IdPrefix}'; expected up to 64 bytes.";
        if (Options.Shards is < 1 or > 1000)
            yield return $"Shards is {Options.Shards}; expected 1 to 1000.";
        if (Options.OnSnapshotConflict is null)
            yield return "OnSnapshotConflict is null; expected a function.";
        if (Options.CallTimeout < TimeoutMin || Options.CallTimeout > TimeoutMax)
            yield return $"CallTimeout is {Options.CallTimeout}; expected 1 ms to 10 minutes.";
        if (Options.HandlerTimeout < TimeoutMin || Options.HandlerTimeout > TimeoutMax)
            yield return $"HandlerTimeout is {Options.HandlerTimeout}; expected 1 ms to 10 minutes.";

        // A stored refusal must outlast all attempts of its call, or a late attempt could still succeed. A
        // jump of the leader's clock can use up an hour of the retention, and the rest must outlast any call.
        if (Options.AnswerRetention is { TotalHours: < 2 } or { TotalDays: > 3653 })
            yield return $"AnswerRetention is {Options.AnswerRetention}; expected 2 hours to 10 years.";
    }

    private IEnumerable<string> FindClashes(AggregateRegistration other)
    {
        if (other.Class == Class)
            yield return $"The class is already added, as '{other.Name}'. Add it once.";
        else if (other.Name == Name || other.Options.Region == Options.Region)
            yield return $"{other.Class.Display()} has the same name or Region. Choose another.";
        else if (other.Options.IdPrefix == Options.IdPrefix)
            yield return $"{other.Class.Display()} has the IdPrefix '{Options.IdPrefix}', too, so two "
                + "aggregates could share their events. Give the newer class another name or IdPrefix.";
    }
}
