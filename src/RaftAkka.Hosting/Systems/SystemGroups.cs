using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Systems;

/// <summary>The servers and clients of an application's actor system, in it or beside it: at most one of each for a group.</summary>
internal sealed class SystemGroups(ActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, RaftClient> _clients = new(StringComparer.Ordinal);

    // Only the start uses this set, and Akka.Hosting starts actors one after the other.
    private readonly HashSet<GroupName> _servers = [];
    private bool _isChecked;

    public static SystemGroups In(ActorSystem system) => (SystemGroups)system.RegisterExtension(new Provider());

    public RaftClient? OnlyClient => _clients.Values.ToArray() is [var only] ? only : null;

    public RaftClient? FindClient(string group) => _clients.GetValueOrDefault(group);

    public void AddServer(GroupName group)
    {
        if (!_servers.Add(group))
            throw new InvalidOperationException(
                $"The actor system {system.Name} has two servers of the Raft group \"{group}\", so the application does not start. "
                + "Remove one, or give it another Group and DataDirectory.");
    }

    public RaftClient AddClient(GroupName group, Func<RaftClient> start)
    {
        if (_clients.ContainsKey(group.Value))
            throw new InvalidOperationException(
                $"The actor system {system.Name} has two clients of the Raft group \"{group}\", so the application does not start. "
                + "One client serves the whole process: remove the other.");

        return _clients[group.Value] = start();
    }

    /// <summary>Starts a server in this actor system.</summary>
    public IActorRef StartServer(RaftNodeSettings settings, Func<IStateMachine> machine)
    {
        CheckSystemOnce();
        AddServer(settings.Group);
        ApplicationSystem.RequireAddressOf(system, settings);
        TlsCheck.Run(system.Settings.Config, settings, system.Scheduler.Now);
        return system.ActorOf(RaftNode.Props(settings, machine), settings.Group.Value);
    }

    /// <summary>Starts a client in this actor system.</summary>
    public RaftClient StartClient(RaftClientSettings settings)
    {
        CheckSystemOnce();
        return AddClient(settings.Group, () => RaftClient.Start(system, settings));
    }

    private void CheckSystemOnce()
    {
        if (_isChecked) return;

        _isChecked = true;
        ApplicationSystem.RequireTransportForTls(system);
        ApplicationSystem.WarnOfMissingSettings(system);
    }

    private sealed class Provider : ExtensionIdProvider<SystemGroups>
    {
        public override SystemGroups CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
