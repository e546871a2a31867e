using RaftAkka.Dispatch;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Roles;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Handlers;

/// <summary>Offers a message that the role does not handle to each part of the server.</summary>
internal sealed class MessageHandlers(RoleContext context, BackupHealth? backups)
{
    // No two handlers take the same message. Those that every write or read needs come first.
    private readonly IMessageHandler[] _handlers =
    [
        new LogHandler(context),
        new MachineHandler(context),
        new NotLeaderHandler(context),
        new ElectionHandler(context),
        new SnapshotHandler(context),
        new PurgeHandler(context),
        new BackupHandler(context),
        new HealingHandler(context),
        new MembershipHandler(context),
        new StatusHandler(context, backups),
    ];

    /// <returns>False if no server expects such a message.</returns>
    public bool TryHandle(object message, Role role)
    {
        foreach (var handler in _handlers)
            if (handler.TryHandle(message, role)) return true;

        return IsForAnotherRole(message);
    }

    // Timers and answers may arrive after the role that waited for them has ended.
    private static bool IsForAnotherRole(object message) =>
        message is RoleTimer or SelfTick or IPeerMessage or PeerConnectionLost
            or ChunkReceived or SnapshotMeasured or SessionEvent or SessionConfirmed;
}
