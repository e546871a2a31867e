using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>
/// Reads the options of <c>WithRaft</c> and <c>WithRaftClient</c> from the same sources as <c>AddRaft</c>,
/// with the application's HOCON as the fallback.
/// </summary>
/// <param name="services">The application's services.</param>
/// <param name="application">The application's HOCON.</param>
internal sealed class CompanionOptions(IServiceProvider services, Config application)
{
    private readonly Config _hocon = ConfigSections.Raft(application);

    public CompanionOptions(ActorSystem system)
        : this(ApplicationSystem.ServicesOf(system), system.Settings.Config)
    {
    }

    public ConfigFiles Files { get; init; } = new();

    private IConfiguration? Configuration => services.GetService<IConfiguration>();

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ServerPlan Server(RaftOptions code)
    {
        var (section, mistakes) = (SectionOf(code.Group), new List<string>());
        var plan = OptionPlans.Server(
            [code, section is null ? new() : new RaftOptions().Read(section, Configuration)],
            "raft", mistakes, _hocon, Files);
        SettingRules.Require(nameof(RaftOptions), mistakes);
        return plan! with { Section = section?.Path };
    }

    /// <param name="code">The options from code.</param>
    /// <param name="findServer">Finds the hosted server of a group.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClientPlan Client(RaftClientOptions code, Func<string, ServerPlan?> findServer)
    {
        var (ofGroup, mistakes) = (SectionOf(code.Group), new List<string>());
        var section = ofGroup?.GetSection(ConfiguredOptions.Client);
        RaftClientOptions[] options =
            [code, section is null ? new() : new RaftClientOptions().Read(section, Configuration)];

        // If the configuration names the group of a hosted server, the client defaults to that group.
        var usual = ofGroup?["Group"] is { } name && findServer(name) is not null ? name : "raft";
        var group = OptionPlans.GroupOf(options, _hocon, usual, Files);
        var server = findServer(group);
        var plan = OptionPlans.Client(options, group, server, mistakes, _hocon, Files);
        if (plan is not null && server is null && ofGroup is not null && !TlsSettings.IsOn(plan.Config)
            && UnreadSecrets.MissingFrom(plan.Config, ofGroup) is { } key)
            mistakes.Add($"{key} is for a server, so the client has no TLS. Move it to {section!.Path}.");
        SettingRules.Require(nameof(RaftClientOptions), mistakes);
        return plan!;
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
