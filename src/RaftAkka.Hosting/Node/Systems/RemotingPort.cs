using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;
using RaftAkka.AkkaInternals;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>What protects a port.</summary>
internal enum Protection
{
    None,

    /// <summary>A transport of the application's own, which may have TLS or not.</summary>
    Unknown,

    /// <summary>Akka's <c>enable-ssl</c>.</summary>
    TlsOfAkka,

    /// <summary>RaftAkka's transport with the secret or <c>raft.tls</c> of the actor system.</summary>
    TlsOfRaft,
}

/// <summary>The port of Akka.Remote in an application's actor system.</summary>
/// <param name="Address">Its host and port; all of them if there are several transports.</param>
/// <param name="Protection">The weakest protection among its transports.</param>
internal sealed record RemotingPort(string Address, Protection Protection)
{
    public bool HasTls => Protection >= Protection.TlsOfAkka;

    /// <summary>The setting with which Akka's own TLS serves every caller; null if there is none.</summary>
    public string? Laxity { get; private init; }

    /// <summary>Null if the actor system has no Akka.Remote.</summary>
    public static RemotingPort? Of(ActorSystem system)
    {
        var addresses = RemoteProvider.AddressesOf(system).Select(own => $"{own.Host}:{own.Port}").ToList();
        if (addresses.Count == 0) return null;

        var config = system.Settings.Config;
        var transports = config.GetStringList("akka.remote.enabled-transports");
        return new(string.Join(" and ", addresses), transports.Min(path => ProtectionOf(config, path)))
        {
            Laxity = transports.Where(path => ProtectionOf(config, path) == Protection.TlsOfAkka)
                .Select(path => LaxityOf(system, path)).FirstOrDefault(laxity => laxity is not null),
        };
    }

    // In Akka, a setup replaces the whole section ssl, and its validator replaces suppress-validation.
    private static string? LaxityOf(ActorSystem system, string transport)
    {
        var (ssl, setup) = ($"{transport}.ssl", system.Settings.Setup.Get<DotNettySslSetup>());
        var config = system.Settings.Config;
        var (asks, takesAny, source) = setup is { HasValue: true, Value: var own }
            ? (own.RequireMutualAuthentication, own is { SuppressValidation: true, CustomValidator: null },
                nameof(DotNettySslSetup))
            : (config.GetBoolean($"{ssl}.require-mutual-authentication", true),
                config.GetBoolean($"{ssl}.suppress-validation"), ssl);
        return !asks ? $"require-mutual-authentication is off in {source}"
            : takesAny ? $"suppress-validation is on in {source}"
            : null;
    }

    private static Protection ProtectionOf(Config config, string transport)
    {
        var type = Type.GetType(config.GetString($"{transport}.transport-class", ""), throwOnError: false);
        if (type?.IsAssignableTo(typeof(TcpTransport)) is true)
            return TlsSettings.IsOn(config) ? Protection.TlsOfRaft : Protection.None;
        if (type?.Namespace != "Akka.Remote.Transport.DotNetty") return Protection.Unknown;

        return config.GetBoolean($"{transport}.enable-ssl") ? Protection.TlsOfAkka : Protection.None;
    }
}
