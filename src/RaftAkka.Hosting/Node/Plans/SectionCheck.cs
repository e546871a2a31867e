using Akka.Actor;
using Akka.Actor.Setup;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Checks a section that a call in <c>AddAkka</c> has read. Its choices between texts and lists have to wait
/// for the start, when the host's services have the whole configuration.
/// </summary>
/// <param name="section">The section.</param>
/// <param name="found">What it has given.</param>
/// <param name="given">The whole configuration, which replaces the host's; null if the call had none.</param>
internal sealed class SectionCheck(
    IConfigurationSection section, SectionValues found, IConfiguration? given = null) : Setup
{
    private string Owner => $"The section {section.Path}";

    /// <summary>
    /// Checks the values before they go into the actor system's HOCON, where messages name only their keys.
    /// </summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public SectionCheck RequireValidValues()
    {
        var rows = found.Values.Where(value => value is not null && SettingKeys.All.Contains(value.Key));
        var mistakes = new List<string>(found.Mistakes);
        new NodePlanner([SettingValues.Of(rows)], mistakes).CheckValues();
        SettingRules.Require(Owner, [.. mistakes.Distinct()]);
        return this;
    }

    /// <summary>Verifies the choices with the host's configuration, and logs the warnings.</summary>
    /// <exception cref="RaftConfigurationException">A choice cannot stand.</exception>
    public void Verify(ActorSystem system)
    {
        var root = system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IConfiguration>()
            : null;
        SettingWarnings.Log(system, Verify(root));
    }

    /// <summary>Verifies the choices, and returns the warnings.</summary>
    /// <exception cref="RaftConfigurationException">A choice cannot stand.</exception>
    public IReadOnlyList<string> Verify(IConfiguration? root)
    {
        SettingRules.Require(Owner, [.. found.ListMistakes(given ?? root)]);
        return [.. found.Warnings(given ?? root)];
    }
}
