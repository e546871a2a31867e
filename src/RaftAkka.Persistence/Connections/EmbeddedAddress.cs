using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// An embedded server has no address, so its log has a placeholder. Once the server has an address, it
/// writes that into the log, where the servers that join will look for it.
/// </summary>
internal static class EmbeddedAddress
{
    public const string Placeholder = "embedded.invalid:1";

    /// <summary>Leads a client to the server in its own actor system, without a network.</summary>
    public static Func<string, ICanTell> Local(ActorSystem system, RaftNodeSettings server)
    {
        var sessions = system.ActorSelection($"/user/{server.Group}/{RaftNode.SessionsName}");
        return _ => sessions;
    }

    /// <summary>Call before a server with an address starts in an actor system.</summary>
    public static void Watch(ActorSystem system, RaftNodeSettings settings) =>
        NodeEvents.Subscribe(system, message => OnNodeEvent(system, settings, message));

    /// <summary>Call with each event of a server that has an address.</summary>
    public static void OnNodeEvent(ActorSystem system, RaftNodeSettings settings, object message)
    {
        if (message is RaftLeaderChanged { IsLeader: true }
            && RaftHost.Of(system).Groups[settings.Group.Value].View.Members.Any(
                member => member.Server == settings.Server && member.Address == Placeholder))
            _ = ReplaceAsync(system, settings);
    }

    private static async Task ReplaceAsync(ActorSystem system, RaftNodeSettings settings)
    {
        var address = settings.Members.Single(member => member.Server == settings.Server).Address;
        var own =
            new RaftClientSettings { Cluster = settings.Cluster, Group = settings.Group, Seeds = [address] };
        using var client = RaftClient.Start(system, own, Local(system, settings));
        try
        {
            await new RaftAdminClient(client).UpdateAsync(settings.Server, address).ConfigureAwait(false);
        }
        catch (RaftClientException e)
        {
            Logging.GetLogger(system, typeof(EmbeddedAddress)).Warning(
                "raft {0}: could not write its new address to the log: {1} Run "
                + "'raftakka member update {0} {2}' before other servers join.",
                settings.Server, e.Message, address);
        }
    }
}
