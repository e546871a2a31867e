using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>
/// Keeps <c>akka.log-config-on-start</c> from logging secrets. That log shows a secret only if Akka's own
/// parser has read the value. Akka writes it after starting its transports and extensions.
/// </summary>
internal static class LoggedSecrets
{
    private const string Key = "akka.log-config-on-start";
    private const string Cure = "Turn it off, or put the secret into a file, and set secret-file.";

    /// <summary>Copies of the settings named <c>secret</c> that hide their values when printed.</summary>
    public static Config HiddenCopiesOf(Config system)
    {
        if (system.IsEmpty) return Config.Empty;

        var copies = ((string[])[SettingKeys.Root, "akka"])
            .SelectMany(root => HoconTree.Leaves(HoconTree.Find(system.Root, root), root))
            .Where(leaf => leaf.Path.EndsWith($".{SettingKeys.Secret}", StringComparison.Ordinal)
                && SecretMask.IsIn(leaf.Value.ToString()))
            .Select(leaf => (leaf.Path, Copy(leaf.Value))).ToList();
        return copies.Count == 0 ? Config.Empty : HoconTree.FromPaths(copies).ToConfig();

        static HoconValue Copy(HoconValue value) => value.IsArray()
            ? HoconTree.FromItems(value.GetArray().Select(Copy))
            : HoconTree.FromText(HoconTree.ExactText(value));
    }

    /// <summary>Throws if a starting actor system is about to log a secret with its settings.</summary>
    /// <exception cref="RaftConfigurationException">Akka would log a secret.</exception>
    public static void Prevent(Config system) => Refuse(
        system, $"Akka would log the secret that is written in the actor system's HOCON. {Cure}");

    /// <summary>
    /// Throws if an actor system has already logged a secret, so <see cref="Prevent"/> is too late.
    /// </summary>
    /// <exception cref="RaftConfigurationException">Akka logs a secret.</exception>
    public static void Report(ActorSystem system) => Refuse(
        system.Settings.Config,
        $"each start of the actor system '{system.Name}' logs the secret that is written in its HOCON. "
        + $"{Cure} Rotate the secret, because whoever reads the log can use it.");

    private static void Refuse(Config system, string consequence)
    {
        if (Units.TryBoolean(system.GetString(Key) ?? "", out var isOn) && isOn
            && SecretMask.IsIn(system.Root.ToString()))
            throw new RaftConfigurationException("The secret", [$"{Key} is on, so {consequence}"]);
    }
}
