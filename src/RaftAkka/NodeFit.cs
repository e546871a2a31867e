using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosts;
using RaftAkka.Peers;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Wire;

namespace RaftAkka;

/// <summary>
/// Checks the actor system in which an application has started a node's actor itself. Only missing
/// dispatchers and an unsecured port stop the node. Other problems are warnings, because a single server also
/// works without a network, for a client in its own process.
/// </summary>
internal sealed class NodeFit(ExtendedActorSystem system, ActorPath node, RaftNodeSettings settings)
{
    private const string ServerSystemKey = "raft.client.server-system";

    private const string AddDefaults =
        "Create the actor system with config.WithFallback(ReferenceConfig.ForNode(settings)), or with "
        + "ReferenceConfig.Default if it has other work. Or let AddRaft of RaftAkka.Hosting create one.";

    /// <summary>
    /// An exception that says why the node cannot start, and lists all other problems; null if it can start.
    /// </summary>
    public RaftConfigurationException? Refusal()
    {
        var missing = HostSettings.Dispatchers.Where(id => !system.Dispatchers.HasDispatcher(id)).ToList();
        var mistake =
            missing is [] ? MistakeOfTls() : $"It lacks {string.Join(", ", missing)}. {AddDefaults}";
        return mistake is null
            ? null
            : new($"The actor system '{system.Name}' of a Raft node", [mistake, .. Obstacles()]);
    }

    /// <summary>What keeps peers or clients in other processes from reaching the node.</summary>
    public IEnumerable<string> Obstacles()
    {
        if (RemotingObstacle() is { } remoting) yield return remoting;

        if (!RaftSerializer.IsBoundIn(system))
            yield return "akka.actor.serialization-bindings does not bind RaftAkka's messages to its "
                + $"serializer, so peers and clients cannot talk to this server. {AddDefaults}";

        if (!node.Equals(MemberAddresses.NodeAt(node.Address, settings.Group)))
            yield return $"The node's actor is {node.ToStringWithoutAddress()}, but peers and clients "
                + $"send to /user/{settings.Group}. Start it with "
                + $"system.ActorOf(props, \"{settings.Group}\").";

        var usual = ReferenceConfig.Default.GetString(ServerSystemKey);
        if (system.Name != usual && system.Name != system.Settings.Config.GetString(ServerSystemKey))
            yield return $"The actor system is named '{system.Name}', but by default clients send to "
                + $"'{usual}'. Use that name, or give all servers the same one, and set {ServerSystemKey} "
                + "to it here and in each client.";
    }

    private string? MistakeOfTls() => RemoteProvider.IsIn(system)
        ? RemotingPorts.IgnoredTls(system.Settings.Config)
            ?? TlsRule.InSharedSystem(system.Settings.Config).MistakeOf(RemotingPorts.OpenIn(system))
        : null;

    private string? RemotingObstacle()
    {
        var listen = "hostname and port in akka.remote.dot-netty.tcp to "
            + (settings.OwnAddress ?? "the server's address");
        if (!RemoteProvider.IsIn(system))
            return "akka.actor.provider is not remote, so no other process can reach this server. "
                + $"Set it to remote, and set {listen}.";

        return settings.OwnAddress is { } address
            && !RemoteProvider.AddressesOf(system).Any(own => MemberAddresses.IsAt(own, address, system.Name))
                ? $"The actor system has the address {system.Provider.DefaultAddress}, so it gets no "
                    + $"message that is sent to {address}. Set {listen}."
                : null;
    }
}
