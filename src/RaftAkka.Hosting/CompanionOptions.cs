using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Configuration;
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
    public ServerPlan Server(RaftOptions code) =>
        Read(nameof(RaftOptions), SectionOf(code.Group), plan => plan.Config, (section, mistakes) =>
        {
            var options = new RaftOptions();
            if (section is not null)
                ConfiguredOptions.Read(section, options, _services.GetService<IConfiguration>());
            code.Override(options);
            return ServerPlan.ForOwnSystem(options, "raft", mistakes, _hocon);
        });

    /// <param name="code">The options from code.</param>
    /// <param name="findServer">Finds the hosted server of a group.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClientPlan Client(RaftClientOptions code, Func<string, ServerPlan?> findServer)
    {
        var ofGroup = SectionOf(code.Group);
        var ofClient = ofGroup?.GetSection(ConfiguredOptions.Client);
        return Read(nameof(RaftClientOptions), ofClient, plan => plan.Config, (section, mistakes) =>
        {
            var options = new RaftClientOptions();
            if (section is not null) ConfiguredOptions.Read(section, options);
            code.Override(options);

            // The client follows its server into a group that only the configuration names.
            var usual = ofGroup?["Group"] is { } name && findServer(name) is not null ? name : "raft";
            var group = ClientPlan.GroupOf(options, _hocon, usual);
            return ClientPlan.ForOwnSystem(options, group, findServer(group), mistakes, _hocon);
        });
    }

    private TPlan Read<TPlan>(
        string owner, IConfigurationSection? section, Func<TPlan, Config> configOf,
        Func<IConfigurationSection?, List<string>, TPlan?> read)
        where TPlan : class
    {
        var mistakes = new List<string>();
        if (read(section, mistakes) is { } plan) return plan;

        // Release 70fefb1 did not read the section, so an application may keep settings of its own there.
        if (section.Exists() && read(null, []) is { } without
            && (!AsksForTls(section) || TlsSettings.IsOn(configOf(without))))
        {
            SettingWarnings.Log(application, [
                $"Raft ignores the whole section {section.Path} of the configuration, because code and HOCON "
                    + "have all required settings and the section has mistakes: "
                    + string.Join(' ', mistakes),
            ]);
            return without;
        }

        throw new RaftConfigurationException(owner, mistakes);
    }

    private static bool AsksForTls(IConfigurationSection section) =>
        section.GetSection("Tls").Exists()
        && !(Units.TryBoolean(section["Tls:Enabled"] ?? "", out var isOn) && !isOn);

    // Null if the section belongs to a call of AddRaft or AddRaftClient.
    private IConfigurationSection? SectionOf(string? group)
    {
        var own = new RaftRegistration(group is null or "raft" ? "" : group, HasServer: false);
        return _services.GetServices<RaftRegistration>().Any(known => known.Name == own.Name)
            ? null
            : _services.GetService<IConfiguration>()?.GetSection(own.Section);
    }
}
