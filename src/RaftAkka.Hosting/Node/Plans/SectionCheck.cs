using Akka.Actor;
using Akka.Actor.Setup;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Checks a section that a call in <c>AddAkka</c> has read. The warnings about its sources have to wait for
/// the start, when the host's services have the whole configuration.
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

    /// <summary>Logs the warnings about the sources of the host's configuration.</summary>
    public void LogWarnings(ActorSystem system)
    {
        var root = system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IConfiguration>()
            : null;
        SettingWarnings.Log(system, Warnings(root));
    }

    /// <summary>The warnings about the sources of a configuration.</summary>
    public IReadOnlyList<string> Warnings(IConfiguration? root) => [.. found.Warnings(given ?? root)];
}
