using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Hosting.Systems;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// An embedded server has no address, so its log has a placeholder. Once the server has an address, it
/// writes that into the log, where the servers that join will look for it.
/// </summary>
internal static class EmbeddedAddress
{
    public const string Placeholder = Addresses.Placeholder;

    /// <summary>Call with each event of a server that has an address.</summary>
    public static void OnNodeEvent(HostedGroup server, object message)
    {
        if (message is RaftLeaderChanged { IsLeader: true } && server.View.Members.Any(
                member => member.Server == server.Settings.Server && member.Address == Placeholder))
            _ = ReplaceAsync(server.System, server.Settings);
    }

    private static async Task ReplaceAsync(ActorSystem system, RaftNodeSettings settings)
    {
        var address = settings.Members.Single(member => member.Server == settings.Server).Address;
        var own =
            new RaftClientSettings { Cluster = settings.Cluster, Group = settings.Group, Seeds = [address] };
        var sessions = system.ActorSelection($"/user/{settings.Group}/{RaftNode.SessionsName}");
        using var client = RaftClient.Start(system, own, _ => sessions);
        try
        {
            await new RaftAdminClient(client).UpdateAsync(settings.Server, address).ConfigureAwait(false);
        }
        catch (RaftClientException e)
        {
            Logging.GetLogger(system, typeof(EmbeddedAddress)).Warning(
                LogId.AddressesDiffer,
                "raft {0}: could not write its new address to the log: {1} Run "
                + "'raftakka-journal member update {0} {2}' before other servers join.",
                settings.Server, e.Message, address);
        }
    }
}
