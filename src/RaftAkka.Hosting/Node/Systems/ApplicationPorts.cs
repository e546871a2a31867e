using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// Compares the port of a Raft group with that of the application's actor system beside it. Each has its own
/// settings of TLS, so a user can easily secure one and believe that both are safe.
/// </summary>
/// <param name="application">The application's actor system.</param>
/// <param name="ofRaft">The group's HOCON.</param>
/// <param name="server">The group's server in this process; null for a client.</param>
internal sealed class ApplicationPorts(ActorSystem application, Config ofRaft, RaftNodeSettings? server)
{
    private const string Restart = "All nodes have to stop for this change.";

    /// <summary>Null if the application has no Akka.Remote.</summary>
    public RemotingPort? Remoting { get; } = RemotingPort.Of(application);

    public bool RaftHasTls => TlsSettings.IsOn(ofRaft);

    /// <summary>Whether the servers run in other nodes of this application, if none runs here.</summary>
    public bool OwnsServers { get; init; }

    /// <summary>Whether the group's only server runs in this process, and has no port.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>The sentences that say how to secure Akka.Remote's port.</summary>
    public string CureOfRemoting { get; init; } =
        "Turn on Akka's enable-ssl. Or set akka.remote.dot-netty.tcp.transport-class = "
        + "\"RaftAkka.Tcp.TcpTransport, RaftAkka\", and raft.secret or raft.tls in the application's HOCON.";

    /// <summary>The sentences that say how to secure Raft's port.</summary>
    public required string CureOfRaft { get; init; }

    public string RaftPort => server is null
        ? "the port of Raft's servers"
        : $"Raft's port {server.Members.Single(member => member.Server == server.Server).Address}";

    /// <summary>Warns of a port that lacks the other's TLS. Later, it warns of ignored roles.</summary>
    public void Watch()
    {
        foreach (var warning in Warnings()) Warn(warning);
        if (Remoting is { Protection: Protection.TlsOfRaft } && TlsSettings.From(ofRaft) is { } tls)
            RaftHost.Of(application).RoleWarnings.CompareWith(tls.Access, Remoting.Address);
    }

    public void Warn(string warning) => Logging.GetLogger(application, typeof(ApplicationPorts))
        .Warning(LogId.PortWithoutTls, "{0}", MessageText.Line(warning));

    private IEnumerable<string> Warnings()
    {
        var config = application.Settings.Config;
        var (hasRaftPort, isOnAtTop) = (server is not null || OwnsServers, TlsSettings.IsOn(config));
        var atTop = $"{(SecretSettings.IsSet(config) ? "raft.secret" : "raft.tls")} at the top level of the "
            + "application's HOCON";
        if (SecretSettings.IsSet(config) && !SecretSettings.LooksOurs(config.GetValue(SettingKeys.Root)))
            atTop += " (which gives no secret from 'raftakka secret')";

        if (!IsEmbedded && !RaftHasTls && (isOnAtTop || (hasRaftPort && Remoting is { HasTls: true })))
            yield return $"There is no TLS on {RaftPort}, so everyone who can connect may read and change "
                + $"all data. {(isOnAtTop ? atTop : "Akka's enable-ssl")} does not apply to that port. "
                + $"{CureOfRaft} {Restart}";

        if (Remoting is { Protection: Protection.None } && hasRaftPort && (RaftHasTls || isOnAtTop))
            yield return $"There is no TLS on Akka.Remote's port {Remoting.Address}, so its messages are "
                + "plain text, and everyone who can connect may run code in the application. "
                + (isOnAtTop
                    ? $"Akka's own transport ignores {atTop}"
                    : "Raft's TLS does not apply to that port")
                + $". {CureOfRemoting} {Restart}";

        if (Remoting is { Laxity: { } laxity } && hasRaftPort)
            yield return $"Akka.Remote's port {Remoting.Address} encrypts, but serves callers without a "
                + $"trusted certificate, because {laxity}. So everyone who can connect may run code in the "
                + "application. Change that setting, and give all nodes certificates that their machines "
                + "trust.";

        const string OfAkka = "akka.remote.dot-netty.tcp.ssl.certificate";
        var certificate = new SettingReader(config.GetValue(OfAkka), OfAkka, []);
        if (Remoting is { Protection: Protection.None }
            && (certificate.Has("path") || certificate.Has("thumbprint")))
            yield return $"{OfAkka} has no effect, because enable-ssl is off. There is no TLS on "
                + $"Akka.Remote's port {Remoting.Address}. {CureOfRemoting}";
    }
}
