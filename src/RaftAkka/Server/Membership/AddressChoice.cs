using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Chooses the addresses of members that this server gives to clients and to new servers: those in the log,
/// or those in the settings.
/// </summary>
/// <remarks>
/// A server that starts at another address than the one in its log is displaced. It has moved, or it runs on
/// a copy, whose log has the addresses of the original. So it passes on only addresses from its settings,
/// until the log has its address, or a member in the log writes to it. The original never writes to a copy.
/// </remarks>
internal sealed class AddressChoice(ServerContext server)
{
    // The first members in the log that included this server since its start; null unless it is displaced.
    private Configuration? _original;
    private bool _wasInLog;

    public bool IsDisplaced => _original is not null;

    /// <summary>Call with the members in the log, at the start and when they have changed.</summary>
    /// <param name="members">The members.</param>
    /// <param name="isConfirmed">Whether the leader writes from its address among them.</param>
    public void OnChanged(Configuration members, bool isConfirmed)
    {
        // An embedded server reaches nobody, and nobody reaches it, so it is neither a copy nor an original.
        if (server.Settings.OwnAddress == Addresses.Placeholder || members.Find(server.Id) is not { } own)
            return;

        if (IsHere(own)) _original = null;
        else if (!_wasInLog && !isConfirmed && own.Address != Addresses.Placeholder) _original = members;
        _wasInLog = true;
    }

    /// <summary>Ends the displacement if a member has written from its address in the log.</summary>
    /// <returns>Whether it has ended just now.</returns>
    public bool TryConfirm(ServerId sender, IActorRef from)
    {
        // A server that has lost its log has also lost its generation.
        var member = _original?.Servers.FirstOrDefault(one => Generations.AreOfOneServer(one.Id, sender));
        if (member is null || !server.Parts.Peers.IsAt(member.Address, from)) return false;

        _original = null;
        return true;
    }

    /// <summary>A member's address; null if this server passes on none.</summary>
    public string? AddressOf(Member member)
    {
        if (!IsDisplaced && !server.Settings.PrefersMembersAddresses) return member.Address;

        var listed = server.Settings.Members
            .FirstOrDefault(one => Generations.AreOfOneServer(one.Server, member.Id));
        var isOriginal = _original?.Servers.Any(one => one.Address == member.Address) == true;
        return listed?.Address ?? (isOriginal ? null : member.Address);
    }

    /// <summary>The members with their chosen addresses; null if one of them has none.</summary>
    public Configuration? Readdress(Configuration members) =>
        members.Servers.All(member => AddressOf(member) is not null)
            ? members.WithAddresses(member => AddressOf(member)!)
            : null;

    /// <summary>How settings and log disagree, for the operator; null if they do not, or may.</summary>
    public string? Problem(Configuration members)
    {
        if (server.Settings.PrefersMembersAddresses)
            return members.Servers.Where(member => AddressOf(member) is null).ToArray() is [_, ..] unlisted
                ? "This server is at another address than in its log, and its settings lack "
                    + $"{string.Join(", ", unlisted.Select(member => member.Id))}. It may be a clone, so it "
                    + "does not pass on their addresses. Write them into raft.members, or remove them with "
                    + "'raftakka member remove'"
                : null;

        var moved = server.Settings.Members
            .Select(member => (Settings: member, Log: members.Find(member.Server)))
            .Where(both => both.Log is not null && both.Log.Address != both.Settings.Address)
            .Select(both => $"{both.Settings.Server} is at {both.Settings.Address} in its settings, and at "
                + $"{both.Log!.Address} in the cluster's log").ToArray();
        if (moved.Length == 0) return null;

        var effect = IsDisplaced
            ? "This server may be a clone, so it gives clients and new servers no address from its log"
            : "This server uses the log's address";
        return $"{string.Join("; ", moved)}. {effect}. If a server has moved, run "
            + "'raftakka member update ID HOST:PORT'. If all servers have moved together, set "
            + "raft.member-addresses = file. If the settings are outdated, correct them";
    }

    private bool IsHere(Member own) =>
        server.Settings.OwnAddress is not { } address || Addresses.Canonical(address) == own.Address;
}
