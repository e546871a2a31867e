using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>
/// Reads the options of <c>WithRaft</c> and <c>WithRaftClient</c> from the sources of <c>AddRaft</c>, and
/// below them from the application's HOCON.
/// </summary>
/// <param name="services">The application's services.</param>
/// <param name="application">The application's HOCON.</param>
/// <param name="warn">Gets the warnings.</param>
internal sealed class CompanionOptions(IServiceProvider services, Config application, Action<string> warn)
{
    private readonly Config _hocon = ConfigSections.Raft(application);

    public CompanionOptions(ActorSystem system)
        : this(
            ApplicationSystem.ServicesOf(system), system.Settings.Config,
            warning => SettingWarnings.Log(system, [warning]))
    {
    }

    public ConfigFiles Files { get; init; } = new();

    private IConfiguration? Configuration => services.GetService<IConfiguration>();

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ServerPlan Server(RaftOptions code)
    {
        return Plan(nameof(RaftOptions), SectionOf(code.Group), code.ConfigFile, Read, plan => plan.Config);

        ServerPlan? Read(IConfigurationSection? section, List<string> mistakes) => OptionPlans.Server(
            [code, section is null ? new() : new RaftOptions().Read(section, Configuration)],
            "raft", mistakes, _hocon, Files);
    }

    /// <param name="code">The options from code.</param>
    /// <param name="findServer">Finds the hosted server of a group.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClientPlan Client(RaftClientOptions code, Func<string, ServerPlan?> findServer)
    {
        var ofGroup = SectionOf(code.Group);
        var chosen = Plan(
            nameof(RaftClientOptions), ofGroup?.GetSection(ConfiguredOptions.Client), code.ConfigFile, Read,
            plan => plan.Config);
        if (ofGroup is not null && !TlsSettings.IsOn(chosen.Config)
            && LostTls(ofGroup, chosen.Config) is { } key)
            warn($"The client runs without TLS. {ofGroup.Path}:{key} is for a server; use Client:{key}.");
        return chosen;

        ClientPlan? Read(IConfigurationSection? section, List<string> mistakes)
        {
            RaftClientOptions[] options =
                [code, section is null ? new() : new RaftClientOptions().Read(section, Configuration)];

            // The client follows its server into a group that only the configuration names.
            var usual = ofGroup?["Group"] is { } name && findServer(name) is not null ? name : "raft";
            var group = OptionPlans.GroupOf(options, _hocon, usual, Files);
            return OptionPlans.Client(options, group, findServer(group), mistakes, _hocon, Files);
        }
    }

    // A mistake in the section stops the start, with one exception that the manual promises: an application
    // that is complete without the section may keep a secret of its own there.
    private TPlan Plan<TPlan>(
        string owner, IConfigurationSection? section, string? fileInCode,
        Func<IConfigurationSection?, List<string>, TPlan?> read, Func<TPlan, Config> configOf)
        where TPlan : class
    {
        var mistakes = new List<string>();
        if (read(section, mistakes) is { } plan) return plan;

        var refusal = new RaftConfigurationException(owner, mistakes);
        var secret = section?.GetChildren().FirstOrDefault(IsSecret);
        if (section is null || secret is null || read(null, []) is not { } without) throw refusal;

        // The section's file may turn TLS on, too.
        var config = configOf(without);
        if (LostTls(section, config) is not null || (section["ConfigFile"] is not null && fileInCode is null))
            throw refusal;

        if (!TlsSettings.IsOn(config))
            warn($"TLS is off: {secret.Path} is set, but gives no secret from 'raftakka secret'. If it is "
                + "meant for Raft, correct it, and restart.");
        warn($"Raft ignores the whole section {section.Path} of the configuration, because code and HOCON "
            + $"have all required settings, and the section does not fit: {string.Join(' ', mistakes)}");
        return without;
    }

    // The section's key with a secret or settings of TLS that a start with only this HOCON would lack.
    private static string? LostTls(IConfigurationSection section, Config hocon) =>
        section.AsEnumerable().Any(one => SecretMask.IsIn(one.Value ?? "")) ? "Secret"
        : HoldsSecret(section["SecretFile"]) ? "SecretFile"
        : LosesTls(section, hocon) ? "Tls"
        : null;

    private static bool IsSecret(IConfigurationSection key) =>
        ((string[])["Secret", "SecretFile"]).Contains(key.Key, StringComparer.OrdinalIgnoreCase)
        && key.Exists() && SecretSettings.IsSet(HoconTree.FromText(key.Value));

    private static bool HoldsSecret(string? file) => file is not null
        && SecretSettings.LooksOurs(SettingValues.OfTexts((SettingKeys.SecretFile, file)).Section);

    private static bool LosesTls(IConfigurationSection section, Config hocon)
    {
        var tls = section.GetSection("Tls");
        if (!tls.Exists() || (Units.TryBoolean(tls["Enabled"] ?? "", out var isOn) && !isOn)) return false;

        return !TlsSettings.IsOn(hocon) || tls.GetChildren().Any(child =>
            TlsSettings.Keys.Any(key => key != "enabled" && Spelling.IsSame(key, child.Key)));
    }

    // Null if the section belongs to a call of AddRaft or AddRaftClient.
    private IConfigurationSection? SectionOf(string? group)
    {
        var own = new RaftRegistration(group is null or "raft" ? "" : group, HasServer: false);
        return services.GetServices<RaftRegistration>().Any(known => known.Name == own.Name)
            ? null
            : Configuration?.GetSection(own.Section);
    }
}
