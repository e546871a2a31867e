using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>
/// The rule that a port which serves data must use TLS or be bound to loopback, unless the user has opted
/// out. Every hosting mode applies the rule before it serves a port; only the names of the settings differ.
/// </summary>
/// <param name="Cure">The sentences that say how to secure the ports.</param>
/// <param name="OptOut">The setting that permits open ports, as the user writes it.</param>
/// <param name="HasOptedOut">Whether the user has written it.</param>
internal sealed record TlsRule(string Cure, string OptOut, bool HasOptedOut)
{
    /// <summary>The rule for settings in a section of HOCON.</summary>
    /// <param name="config">The settings, below <c>raft</c>.</param>
    /// <param name="path">The section in which the user writes them.</param>
    public static TlsRule InHocon(Config config, string path = SettingKeys.Root) =>
        new(UseSecret($"{path}.secret"), $"{path}.tls.enabled = off", TlsSettings.IsTurnedOff(config));

    /// <summary>The rule for settings in a section of .NET's configuration.</summary>
    /// <inheritdoc cref="InHocon" path="/param"/>
    public static TlsRule InSection(Config config, string path) =>
        new(UseSecret($"{path}:Secret"), $"{path}:Tls:Enabled=false", TlsSettings.IsTurnedOff(config));

    /// <summary>The rule for a server in the application's own actor system.</summary>
    public static TlsRule InSharedSystem(Config config) => InHocon(config) with
    {
        Cure = $"{UseSecret("raft.secret")} The secret needs {TcpSettings.OwnTransport}.",
    };

    public static string UseSecret(string setting) =>
        $"Make a secret with 'raftakka secret', and give it to all servers and clients in {setting}.";

    /// <summary>
    /// An error message that lists each unsecured port that is not on loopback; null if there is none.
    /// </summary>
    public string? MistakeOf(IEnumerable<OpenPort> ports)
    {
        if (HasOptedOut) return null;

        var open = ports.Where(port => !port.IsOnLoopback()).Select(one => $"{one.Name} {one.Gap}").ToList();
        return open is []
            ? null
            : $"{string.Join(" and ", open)}, so everyone who can connect could read and change all data. "
                + $"{Cure} In a private network, or to upgrade a running cluster that has no TLS, set "
                + $"{OptOut} instead.";
    }

    /// <param name="owner">How the error message refers to the component that would serve the ports.</param>
    /// <param name="ports">Its open ports.</param>
    /// <exception cref="RaftConfigurationException">A port breaks the rule.</exception>
    public void Require(string owner, IEnumerable<OpenPort> ports)
    {
        if (MistakeOf(ports) is { } mistake) throw new RaftConfigurationException(owner, [mistake]);
    }
}
