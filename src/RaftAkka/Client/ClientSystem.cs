using System.Net;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.AkkaInternals;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>
/// Configures or checks an actor system with the settings with which a client can reach servers. Without them, no server
/// would answer, and no error would name the cause.
/// </summary>
internal static class ClientSystem
{
    /// <summary>
    /// For an actor system that only runs clients: others can send it replies, and nothing else. Without these settings, one
    /// message of a stranger could stop the client's actor for good.
    /// </summary>
    public const string OnlyReplies =
        """
        akka.remote {
          untrusted-mode = on
          dot-netty.tcp.inbound-messages = replies
        }
        """;

    private const string Defaults =
        """
        akka {
          actor.provider = remote
          log-dead-letters = off
          scheduler.implementation = "RaftAkka.Dispatch.SleepingScheduler, RaftAkka"
          remote.system-message-ack-piggyback-timeout = 4 s   # As in node.conf.
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    private const string Advice = "Use RaftClient.For(system), which leaves this actor system as it is.";

    /// <summary>
    /// The address of a client's actor system. Answers come back over the client's own connections, so it
    /// need not listen, and its address is a random name that is valid in every network. The name is a
    /// multicast address: a server that dials it, to answer a client that has left, fails at once and
    /// without a packet. Only Akka's own transport listens anyway, on loopback.
    /// </summary>
    /// <param name="listenOn">A host on which to listen instead, on a free port; null for none.</param>
    public static string AddressHocon(string? listenOn) => "akka.remote.dot-netty.tcp { port = 0, "
        + (listenOn is null
            ? $"hostname = \"127.0.0.1\", public-hostname = \"{RandomName()}\", public-port = 1 }}"
            : $"hostname = \"{listenOn}\" }}");

    /// <summary>All settings of an actor system for a client.</summary>
    /// <param name="listenOn">The host to listen on; null for none.</param>
    /// <param name="config">The client's HOCON settings, such as those of TLS.</param>
    public static Config ConfigOf(string? listenOn, Config config) => ConfigurationFactory
        .ParseString($"{ForwardingLogger.Hocon}\n{OnlyReplies}\n{AddressHocon(listenOn)}")
        .WithFallback(config).WithFallback(Defaults).WithFallback(ReferenceFiles.Default);

    /// <exception cref="RaftConfigurationException">A setting is missing; the message names it.</exception>
    public static void Check(ActorSystem system) =>
        SettingRules.Require($"The actor system '{system.Name}' of a Raft client", [.. Mistakes(system)]);

    /// <summary>Whether an actor system has the settings <see cref="OnlyReplies"/>.</summary>
    public static bool RunsOnlyClients(ActorSystem system) =>
        system.Settings.Config.GetString("akka.remote.dot-netty.tcp.inbound-messages") == "replies";

    private static IPAddress RandomName() =>
        new([0xff, 1, 0, 0, 0, 0, 0, 0, .. RandomNumberGenerator.GetBytes(8)]);

    private static IEnumerable<string> Mistakes(ActorSystem system)
    {
        if (!RemoteProvider.IsIn(system))
            yield return $"akka.actor.provider is not remote, so the client cannot reach any server. {Advice} Or set it to remote; with "
                + "Akka.Hosting, set RaftClientOptions.ListenOn to the host on which answers are to arrive, or call WithRemoting.";
        else if (!RemoteProvider.AddressesOf(system).Any())
            yield return "akka.remote has no transport that listens, so no answer can arrive. Set "
                + "akka.remote.enabled-transports, and the transport's hostname and port.";

        if (!RaftSerializer.IsBoundIn(system))
            yield return "akka.actor.serialization-bindings does not bind RaftAkka's messages to RaftAkka's serializer, so no "
                + $"server can read them. {Advice} Or add ReferenceConfig.Default to its configuration, which turns off "
                + "its JSON serializer and replaces its transport.";
    }
}
