using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Validates a configuration section that a call in <c>AddAkka</c> has read. Its sources can only be checked
/// at startup, when the host's services have the whole configuration and all HOCON is known.
/// </summary>
/// <param name="section">The section.</param>
/// <param name="found">The values and mistakes that were read from the section.</param>
/// <param name="given">The whole configuration, which replaces the host's; null if the call had none.</param>
internal sealed class SectionCheck(
    IConfigurationSection section, SectionValues found, IConfiguration? given = null) : Setup
{
    public string Path => section.Path;

    private string Owner => $"The section {section.Path}";

    /// <summary>
    /// Validates the values before they go into the actor system's HOCON, where errors show only HOCON keys.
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

    /// <summary>Checks the sources of the host's configuration, and logs the warnings.</summary>
    /// <inheritdoc cref="CheckSources(IConfiguration?, Config, string[])" path="/exception"/>
    public void CheckSources(ActorSystem system, params string[] paths)
    {
        var root = system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IConfiguration>()
            : null;
        SettingWarnings.Log(system, CheckSources(root, system.Settings.Config, paths));
    }

    /// <summary>Checks the sources of a configuration, and returns the warnings.</summary>
    /// <param name="root">The whole configuration; null if it is not available.</param>
    /// <param name="application">The HOCON of the actor system, which also has the call's options.</param>
    /// <param name="paths">The sections of that HOCON that take the same settings.</param>
    /// <exception cref="RaftConfigurationException">A value is lost; the message names it.</exception>
    public IReadOnlyList<string> CheckSources(IConfiguration? root, Config application, params string[] paths)
    {
        List<SettingValues> sources =
            [.. paths.Select(path => SettingValues.InSection(application.GetValue(path)))];
        var files = sources.ConvertAll(one => new SettingLayers(one).Reader([]).Text("config-file"));
        sources.AddRange(files.Select(file => HoconFile.Load(file, mistakes: [])));

        // The secret may be at the top level. A client takes no backups, so ignore its empty backup target.
        sources.Add(new SettingValues(application).Without(key => !SettingKeys.OfSecret.Contains(key)));
        var isServer = sources.Exists(source => source.Has("data-directory"));
        var lost = found.LostIn(given ?? root).Where(value => isServer || value.Variable is not null);
        SettingRules.Require(Owner, [.. LostValue.Mistakes(lost, sources).Distinct()]);
        return [.. found.Warnings(given ?? root)];
    }
}
