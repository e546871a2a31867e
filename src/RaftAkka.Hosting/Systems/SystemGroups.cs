using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Systems;

/// <summary>Starts servers and clients in the application's own actor system: at most one of each for a group.</summary>
internal sealed class SystemGroups(ActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, RaftClient> _clients = new(StringComparer.Ordinal);

    // Only the start uses this set, and Akka.Hosting starts actors one after the other.
    private readonly HashSet<GroupName> _servers = [];

    public static SystemGroups In(ActorSystem system) => (SystemGroups)system.RegisterExtension(new Provider());

    public RaftClient? FindClient(string group) => _clients.GetValueOrDefault(group);

    public IActorRef StartServer(RaftNodeSettings settings, Func<IStateMachine> machine)
    {
        CheckSystemOnce();
        if (!_servers.Add(settings.Group))
            throw new InvalidOperationException(
                $"WithRaft was called twice for the Raft group \"{settings.Group}\" in the actor system {system.Name}, so the "
                + "application does not start. Remove a call, or give it another Group and DataDirectory.");

        ApplicationSystem.RequireAddressOf(system, settings);
        return system.ActorOf(RaftNode.Props(settings, machine), settings.Group.Value);
    }

    public RaftClient StartClient(RaftClientSettings settings)
    {
        CheckSystemOnce();
        if (_clients.ContainsKey(settings.Group.Value))
            throw new InvalidOperationException(
                $"WithRaftClient was called twice for the Raft group \"{settings.Group}\" in the actor system {system.Name}, so the "
                + "application does not start. One client serves the whole process: remove a call.");

        return _clients[settings.Group.Value] = RaftClient.Start(system, settings);
    }

    private void CheckSystemOnce()
    {
        if (_servers.Count + _clients.Count > 0) return;

        ApplicationSystem.RequireTransportForTls(system);
        ApplicationSystem.WarnOfMissingSettings(system);
    }

    private sealed class Provider : ExtensionIdProvider<SystemGroups>
    {
        public override SystemGroups CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
