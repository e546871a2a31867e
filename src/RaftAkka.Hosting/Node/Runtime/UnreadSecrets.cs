using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Refuses a secret, or settings of TLS, in a section of the host's configuration that no call reads.
/// Applying them instead would cut this instance off from running instances that have ignored them.
/// </summary>
internal static class UnreadSecrets
{
    public const string OfCluster = "RaftCluster";

    private static readonly string[] Sections = [OfCluster, "Raft"];

    /// <summary>
    /// Checks the sections <c>RaftCluster</c> and <c>Raft</c>, unless another hosting call might read them.
    /// </summary>
    /// <param name="services">The application's services; null if it has none.</param>
    /// <param name="own">The section that this call has read; null if there is none.</param>
    /// <param name="config">The HOCON with which its group starts.</param>
    /// <param name="cure">The error's advice on where this call reads a secret from.</param>
    /// <exception cref="RaftConfigurationException">The group would start without such a setting.</exception>
    public static void Refuse(IServiceProvider? services, string? own, Config config, string cure)
    {
        // Count calls for the same journal once, because WithRaftCluster also calls WithRaftPersistence.
        var calls = services is null ? [] : DeclaredGroups.AllOf(services);
        if (calls.DistinctBy(call => call.JournalPluginId ?? (object)call).Count() == 1)
            Refuse(services, Sections, own, config, cure);
    }

    /// <summary>Checks the given sections, which no other hosting call can have read.</summary>
    public static void Refuse(
        IServiceProvider? services, IEnumerable<string> sections, string? own, Config config, string cure)
    {
        if (services?.GetService<IConfiguration>() is not { } root) return;

        var unread = sections.Where(path => !path.Equals(own, StringComparison.OrdinalIgnoreCase))
            .Select(path => MissingFrom(config, root.GetSection(path))).OfType<string>();
        SettingRules.Require("The configuration", [
            .. unread.Select(key => $"{key} is set, but this application does not read it. {cure} To go on "
                + "without it, as a running cluster must during an upgrade, remove it."),
        ]);
    }

    /// <summary>The services of an actor system; null without Akka.Hosting.</summary>
    public static IServiceProvider? ServicesOf(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? ApplicationSystem.ServicesOf(system)
            : null;

    /// <summary>
    /// The path of a setting in the section that the group would not get; null if there is none.
    /// </summary>
    /// <remarks>The application may pass a value on by itself, and may have a secret of its own.</remarks>
    public static string? MissingFrom(Config config, IConfigurationSection section)
    {
        var (tls, used) = (section.GetSection("Tls"), TlsSettings.From(config));
        var key = used is not null ? (IsSet(tls, "Revoked") && used.Revoked is [] ? "Tls:Revoked" : null)
            : HasOurSecret() ? "Secret"
            : IsSet(section, "SecretFile") ? "SecretFile"
            : AsksForTls() ? "Tls"
            : null;
        return key is null ? null : $"{section.Path}:{key}";

        bool HasOurSecret() =>
            section.GetSection("Secret").AsEnumerable().Any(one => SecretMask.IsIn(one.Value ?? ""));

        bool AsksForTls() => tls["Enabled"] is null
            ? TlsSettings.KeysOfFiles.Any(name => IsSet(tls, name.Replace('.', ':')))
            : IsSet(tls, "Enabled");
    }

    private static bool IsSet(IConfigurationSection section, string key) =>
        section.GetSection(key).AsEnumerable().Any(one =>
            !string.IsNullOrEmpty(one.Value) && SecretSettings.IsSet(HoconTree.FromText(one.Value)));
}
