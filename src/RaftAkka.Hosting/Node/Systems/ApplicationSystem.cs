using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosts;
using RaftAkka.Peers;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// What Raft adds to the application's own actor system: the serializer of its own messages, and its own dispatchers. The
/// settings for the application's messages, transport and failure detectors stay unchanged.
/// </summary>
internal static class ApplicationSystem
{
    private const string TransportKey = "akka.remote.dot-netty.tcp.transport-class";
    private static readonly string OwnTransport =
        $"{typeof(TcpTransport).FullName}, {typeof(TcpTransport).Assembly.GetName().Name}";

    // Settings that Raft needs to run well. ReferenceConfig.Default has all of them, and the reasons.
    private static readonly (string Key, string Wanted, Func<Config, string, bool> IsSet, string Otherwise)[] Wishes =
    [
        ("akka.remote.dot-netty.tcp.maximum-frame-size", "2359296b",
            (config, key) => config.GetByteSize(key) >= 2359296,
            "larger commands are refused, and results that are larger together break the connection until their calls time out"),
        ("akka.remote.retry-gate-closed-for", "100 ms",
            (config, key) => config.GetTimeSpan(key) <= TimeSpan.FromSeconds(1), "a restarted server is cut off for as long"),
        ("akka.remote.transport-failure-detector.acceptable-heartbeat-pause", "4 s",
            (config, key) => config.GetTimeSpan(key) <= TimeSpan.FromSeconds(10), "a silent connection stays for as long"),
        ("akka.remote.dot-netty.tcp.tcp-reuse-addr", "off",
            (config, key) => config.GetString(key) == "off", "a server that is started twice loses half of its messages"),
        ("akka.remote.use-passive-connections", "on",
            (config, key) => config.GetBoolean(key), "only clients that listen on a port get answers"),
        (TransportKey, $"\"{OwnTransport}\"",
            (config, _) => HasOwnTransport(config) || config.GetBoolean("akka.remote.dot-netty.tcp.enable-ssl", false),
            "each caller that the port accepts can speak for any server, and each client that leaves takes memory for days"),
    ];

    /// <summary>The fallback for the application's settings.</summary>
    public static Config Additions { get; } = HostSettings.Dispatchers
        .Concat(["akka.actor.serializers.raft", "akka.actor.serialization-bindings"])
        .Select(path => ConfigSections.Part(ReferenceConfig.Default, path)).Aggregate((one, other) => one.WithFallback(other));

    /// <summary>The services of the application that an actor system of Akka.Hosting belongs to.</summary>
    public static IServiceProvider ServicesOf(ActorSystem system) => DependencyResolver.For(system).Resolver.GetService<IServiceProvider>();

    /// <summary>Refuses <c>raft.tls</c> together with a transport that ignores it and sends everything unencrypted.</summary>
    /// <exception cref="RaftConfigurationException">TLS is on, and the actor system has such a transport.</exception>
    public static void RequireTransportForTls(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (TlsSettings.From(config) is not null && RemotingPorts.IgnoredTls(config) is { } mistake)
            throw new RaftConfigurationException($"The actor system '{system.Name}'", [mistake]);
    }

    /// <summary>Refuses a server that would get no messages, because Akka drops those for another address than its own.</summary>
    /// <exception cref="RaftConfigurationException">The actor system does not have the server's address.</exception>
    public static void RequireAddressOf(ActorSystem system, RaftNodeSettings settings)
    {
        var address = settings.Members.Single(member => member.Server == settings.Server).Address;
        var provider = ((ExtendedActorSystem)system).Provider;
        if (RemoteProvider.AddressesOf(system).Any(own => MemberAddresses.IsAt(own, address, system.Name)))
            return;

        throw new RaftConfigurationException($"The actor system '{system.Name}'",
        [
            $"Server {settings.Server} of the group \"{settings.Group}\" has the address {address}, but the actor system has "
                + $"{provider.DefaultAddress}, so the server would get no messages. Use one address for Akka.Remote and all "
                + "WithRaftInSharedSystem calls, and no ListenOn; or give Raft a port of its own with services.AddRaft.",
        ]);
    }

    /// <summary>Logs what else Raft needs from this actor system; nothing if it has everything.</summary>
    public static void WarnOfMissingSettings(ActorSystem system)
    {
        var missing = Wishes.Where(wish => !wish.IsSet(system.Settings.Config, wish.Key))
            .Select(wish => $"{wish.Key} = {wish.Wanted} (otherwise {wish.Otherwise})").ToArray();
        if (missing.Length > 0)
            Logging.GetLogger(system, typeof(ApplicationSystem)).Warning(
                LogId.SettingsMissing,
                "Raft runs in the actor system {0} and leaves its settings unchanged. Raft also needs: {1}. Set them, or "
                + "host Raft in an actor system of its own with services.AddRaft.", system.Name, string.Join("; ", missing));
    }

    private static bool HasOwnTransport(Config config) =>
        Type.GetType(config.GetString(TransportKey, ""), throwOnError: false) == typeof(TcpTransport);
}
