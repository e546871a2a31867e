using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;
using RaftAkka.AkkaInternals;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>Checks how the Akka.Remote ports of an application's actor system are secured.</summary>
internal static class RemotingPorts
{
    /// <summary>Whether one of the transports is RaftAkka's, which reads the top-level <c>raft</c>.</summary>
    public static bool HasOwnTransport(ActorSystem system) =>
        TransportsOf(system).Any(path => IsOwn(TypeOf(system.Settings.Config, path)));

    /// <summary>
    /// An error message if a secret or <c>raft.tls</c> is set but the transport ignores it; otherwise null.
    /// </summary>
    public static string? IgnoredTls(Config config)
    {
        if (!TlsSettings.IsOn(config) || IsOwn(TypeOf(config, TcpSettings.Section))) return null;

        var (set, ignored) =
            SecretSettings.IsSet(config) ? ("A secret is set", "it") : ("raft.tls.enabled is on", "raft.tls");
        return $"{set}, but the transport {config.GetString($"{TcpSettings.Section}.transport-class")} "
            + $"ignores {ignored} and would encrypt nothing. Set {TcpSettings.OwnTransport}, or host Raft in "
            + "an actor system of its own with services.AddRaft.";
    }

    /// <summary>
    /// The ports that serve callers without credentials. A transport that is neither Akka's nor ours may have
    /// TLS, so it is left out.
    /// </summary>
    public static IEnumerable<OpenPort> OpenIn(ActorSystem system)
    {
        var config = system.Settings.Config;
        foreach (var path in TransportsOf(system))
        {
            var (type, host) = (TypeOf(config, path), config.GetString($"{path}.hostname"));
            if (string.IsNullOrWhiteSpace(host)) host = "0.0.0.0";
            var port = config.GetInt($"{path}.port") is > 0 and var chosen
                ? chosen
                : ((ExtendedActorSystem)system).Provider.DefaultAddress.Port;
            var name = $"Akka.Remote's port {HostNames.InAddress(host)}:{port}";
            if (IsOwn(type) && !TlsSettings.IsOn(config))
                yield return OpenPort.OnFirstAddress(name, host, config);
            else if (type?.Namespace == "Akka.Remote.Transport.DotNetty" && GapOf(system, path) is { } gap)
                yield return OpenPort.OnAnyAddress(name, host) with { Gap = gap };
        }
    }

    private static IEnumerable<string> TransportsOf(ActorSystem system) => RemoteProvider.IsIn(system)
        ? system.Settings.Config.GetStringList("akka.remote.enabled-transports")
        : [];

    private static Type? TypeOf(Config config, string transport) =>
        Type.GetType(config.GetString($"{transport}.transport-class", ""), throwOnError: false);

    private static bool IsOwn(Type? transport) => transport?.IsAssignableTo(typeof(TcpTransport)) is true;

    // In Akka, a DotNettySslSetup replaces the whole ssl section, and its custom validator overrides
    // suppress-validation.
    private static string? GapOf(ActorSystem system, string transport)
    {
        var config = system.Settings.Config;
        if (!config.GetBoolean($"{transport}.enable-ssl")) return OpenPort.NoTls;

        var (ssl, setup) = ($"{transport}.ssl", system.Settings.Setup.Get<DotNettySslSetup>());
        var (asks, takesAny, source) = setup is { HasValue: true, Value: var own }
            ? (own.RequireMutualAuthentication, own is { SuppressValidation: true, CustomValidator: null },
                nameof(DotNettySslSetup))
            : (config.GetBoolean($"{ssl}.require-mutual-authentication", true),
                config.GetBoolean($"{ssl}.suppress-validation"), ssl);
        return !asks ? $"checks no certificates (require-mutual-authentication is off in {source})"
            : takesAny ? $"checks no certificates (suppress-validation is on in {source})"
            : null;
    }
}
