using System.Collections.Frozen;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Access;

/// <summary>The role that each message requires.</summary>
internal static class RequiredRoles
{
    private static readonly FrozenDictionary<Type, Roles> OfRequests = new Dictionary<Type, Roles>
    {
        [typeof(ConnectClient)] = Roles.Client,
        [typeof(KeepAlive)] = Roles.Client,
        [typeof(AskTerm)] = Roles.Client,   // Any client may also ask for the members and their disks.
        [typeof(DisconnectClient)] = Roles.Client,
        [typeof(AskStatus)] = Roles.Client | Roles.Peer,   // Each server shows all members' status.
        [typeof(AskMembers)] = Roles.Client,
        [typeof(RequestDenied)] = Roles.Client,
        [typeof(SendQueries)] = Roles.Read,
        [typeof(RegisterSession)] = Roles.Command,
        [typeof(SendCommands)] = Roles.Command,
        [typeof(ChangeMembership)] = Roles.Admin,
        [typeof(InitCluster)] = Roles.Admin,
        [typeof(TransferLeadership)] = Roles.Admin,
        [typeof(TakeSnapshot)] = Roles.Admin | Roles.Peer,   // A journal's leader purges the other servers.
        [typeof(VerifyReplicas)] = Roles.Admin,
        [typeof(OrderFullBackup)] = Roles.Admin,
        [typeof(OpenBackup)] = Roles.Admin,
        [typeof(ContinueBackup)] = Roles.Admin,
    }.ToFrozenDictionary();

    /// <summary>
    /// The role that the sender of a message needs; if the result has several flags, any one suffices.
    /// Replies to clients need no role: clients have no access rules, and servers ignore such messages. But a
    /// host that also runs a server accepts replies only from its peers.
    /// </summary>
    public static Roles Of(Type message) => message.IsAssignableTo(typeof(IClientReply))
        ? Roles.None
        : OfRequests.GetValueOrDefault(message, Roles.Peer);
}
