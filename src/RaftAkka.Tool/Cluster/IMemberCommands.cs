using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Tool.Cluster;

/// <summary>The work of <c>member</c> and <c>transfer</c>. Each method returns the exit status.</summary>
internal interface IMemberCommands
{
    Task<int> ListAsync(CancellationToken stop);

    /// <summary>Adds a server. Unless it is a replica, shows its progress until it is a voter.</summary>
    /// <param name="server">The server's id.</param>
    /// <param name="address">The server's address.</param>
    /// <param name="staysReplica">Whether the server is a replica, which never becomes a voter.</param>
    /// <param name="timeout">How long to wait until the server is a voter; zero does not wait.</param>
    /// <param name="stop">Cancels the wait.</param>
    Task<int> AddAsync(
        ServerId server, string address, bool staysReplica, TimeSpan timeout, CancellationToken stop);

    /// <summary>Changes or removes one member.</summary>
    Task<int> ChangeAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop);

    /// <summary>Transfers leadership, and reports the new leader.</summary>
    Task<int> TransferAsync(ServerId? target, CancellationToken stop);
}
