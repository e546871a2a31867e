using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>
/// Reads the options of <c>WithRaft</c> and <c>WithRaftClient</c> from the sources of <c>AddRaft</c>, and
/// below them from the application's HOCON.
/// </summary>
internal sealed class CompanionOptions(ActorSystem application)
{
    private readonly IServiceProvider _services = ApplicationSystem.ServicesOf(application);
    private readonly Config _hocon = ConfigSections.Raft(application.Settings.Config);

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ServerPlan Server(RaftOptions code)
    {
        return Choose(nameof(RaftOptions), SectionOf(code.Group), code.ConfigFile, Read, plan => (
            plan.Config,
            string.Join(
                ", ", plan.Settings.Cluster, plan.Settings.Group, plan.Settings.Server,
                Path.GetFullPath(plan.Settings.DataDirectory),
                string.Join(' ', plan.Settings.Members.Select(member => member.Address).Order()))));

        ServerPlan? Read(IConfigurationSection? section, List<string> mistakes)
        {
            var options = new RaftOptions();
            if (section is not null)
                ConfiguredOptions.Read(section, options, _services.GetService<IConfiguration>());
            code.Override(options);
            return ServerPlan.ForOwnSystem(options, "raft", mistakes, _hocon);
        }
    }

    /// <param name="code">The options from code.</param>
    /// <param name="findServer">Finds the hosted server of a group.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClientPlan Client(RaftClientOptions code, Func<string, ServerPlan?> findServer)
    {
        var ofGroup = SectionOf(code.Group);
        var chosen = Choose(
            nameof(RaftClientOptions), ofGroup?.GetSection(ConfiguredOptions.Client), code.ConfigFile, Read,
            plan => (plan.Config, $"{plan.Settings.Cluster}, {plan.Settings.Group}"));
        if (ofGroup is not null && !TlsSettings.IsOn(chosen.Config) && LosesTls(ofGroup, chosen.Config))
            Warn($"The client runs without TLS. {ofGroup.Path}:Tls is for a server; use Client:Tls.");
        return chosen;

        ClientPlan? Read(IConfigurationSection? section, List<string> mistakes)
        {
            var options = new RaftClientOptions();
            if (section is not null) ConfiguredOptions.Read(section, options);
            code.Override(options);

            // The client follows its server into a group that only the configuration names.
            var usual = ofGroup?["Group"] is { } name && findServer(name) is not null ? name : "raft";
            var group = ClientPlan.GroupOf(options, _hocon, usual);
            return ClientPlan.ForOwnSystem(options, group, findServer(group), mistakes, _hocon);
        }
    }

    // Release 70fefb1 did not read the section, so an application that is complete without it may keep
    // settings of its own there. They must neither stop its start, nor lead it to other data.
    private TPlan Choose<TPlan>(
        string owner, IConfigurationSection? section, string? fileInCode,
        Func<IConfigurationSection?, List<string>, TPlan?> read,
        Func<TPlan, (Config Config, string Identity)> describe)
        where TPlan : class
    {
        var mistakes = new List<string>();
        var plan = read(section, mistakes);
        if (!section.Exists() || read(null, []) is not { } without)
            return plan ?? throw new RaftConfigurationException(owner, mistakes);

        var (config, identity) = describe(without);
        if (plan is not null && describe(plan).Identity == identity) return plan;
        if (plan is not null)
            mistakes.Add($"{section.Path} says {describe(plan).Identity}, but HOCON says {identity}.");

        // The section's file may turn TLS on, too.
        if (LosesTls(section, config) || (section["ConfigFile"] is not null && fileInCode is null))
            throw new RaftConfigurationException(owner, mistakes);

        Warn($"Raft ignores the whole section {section.Path} of the configuration, because code and HOCON "
            + $"have all required settings, and the section does not fit: {string.Join(' ', mistakes)}");
        return without;
    }

    // Whether the section has settings of TLS that a start with only this HOCON would lack.
    private static bool LosesTls(IConfigurationSection section, Config hocon)
    {
        var tls = section.GetSection("Tls");
        if (!tls.Exists() || (Units.TryBoolean(tls["Enabled"] ?? "", out var isOn) && !isOn)) return false;

        return !TlsSettings.IsOn(hocon) || tls.GetChildren().Any(child =>
            TlsSettings.Keys.Any(key => key != "enabled" && Spelling.IsSame(key, child.Key)));
    }

    private void Warn(string warning) => SettingWarnings.Log(application, [warning]);

    // Null if the section belongs to a call of AddRaft or AddRaftClient.
    private IConfigurationSection? SectionOf(string? group)
    {
        var own = new RaftRegistration(group is null or "raft" ? "" : group, HasServer: false);
        return _services.GetServices<RaftRegistration>().Any(known => known.Name == own.Name)
            ? null
            : _services.GetService<IConfiguration>()?.GetSection(own.Section);
    }
}
