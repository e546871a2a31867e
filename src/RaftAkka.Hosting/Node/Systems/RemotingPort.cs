using Akka.Actor;
using Akka.Configuration;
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

    /// <summary>Null if the actor system has no Akka.Remote.</summary>
    public static RemotingPort? Of(ActorSystem system)
    {
        var addresses = RemoteProvider.AddressesOf(system).Select(own => $"{own.Host}:{own.Port}").ToList();
        if (addresses.Count == 0) return null;

        var config = system.Settings.Config;
        return new(
            string.Join(" and ", addresses),
            config.GetStringList("akka.remote.enabled-transports").Min(path => ProtectionOf(config, path)));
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
