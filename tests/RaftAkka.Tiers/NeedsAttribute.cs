using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftAkka.Tiers;

/// <summary>
/// Says what a test, or each test of a class, needs. Runners see the trait "Needs" for each need, and the
/// trait "Tier": 3 for a long run, and else 2. A test of the first tier has neither.
/// On a fixture or a helper method, it names needs that the calls do not show, such as the sockets of
/// Akka.Remote. Each test that uses it must then declare them.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, AllowMultiple = true)]
[TraitDiscoverer("RaftAkka.Tiers." + nameof(NeedsDiscoverer), "RaftAkka.Tiers")]
public sealed class NeedsAttribute(Need needs) : Attribute, ITraitAttribute
{
    public Need Needs { get; } = needs;

    internal static Need Of(MemberInfo member) => member.GetCustomAttributes<NeedsAttribute>()
        .Aggregate(Need.None, (all, attribute) => all | attribute.Needs);
}

/// <summary>Tells xunit the traits of a <see cref="NeedsAttribute"/>.</summary>
public sealed class NeedsDiscoverer : ITraitDiscoverer
{
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute)
    {
        var needs = traitAttribute.GetNamedArgument<Need>(nameof(NeedsAttribute.Needs));
        if (needs == Need.None) yield break;

        yield return new("Tier", needs.HasFlag(Need.LongRun) ? "3" : "2");
        foreach (var need in Enum.GetValues<Need>().Where(need => (needs & need) != Need.None))
            yield return new("Needs", need.ToString());
    }
}
