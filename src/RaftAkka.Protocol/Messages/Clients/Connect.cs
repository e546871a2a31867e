using System.ComponentModel;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>A message that a client sends to a server.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClientRequest;

/// <summary>A request for one cluster and group. Servers of others refuse it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClusterRequest : IClientRequest
{
    /// <summary>The cluster.</summary>
    ClusterId Cluster { get; }

    /// <summary>The Raft group.</summary>
    GroupName Group { get; }
}

/// <summary>A message that a server sends to a client.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClientReply;

/// <summary>
/// A client connects to a server's <c>sessions</c> actor. Answered with <see cref="ClientConnected"/> or <see
/// cref="ClientRefused"/>. A duplicate has no effect: the client keeps its <c>ClientSession</c> actor, which accepts requests
/// only from the sender of this message.
/// </summary>
/// <param name="Cluster">The expected cluster. Servers of another one refuse the client.</param>
/// <param name="Group">The Raft group.</param>
/// <param name="Client">
/// The unique name of the client, which each instance chooses at random. Others must not be able to guess it.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConnectClient(ClusterId Cluster, GroupName Group, string Client) : IClusterRequest
{
    /// <summary>
    /// The client's certificate, or its IP address without TLS. The server's transport sets it, and replaces what the client
    /// has sent. Empty if the client runs in the server's own actor system.
    /// </summary>
    public string Identity { get; init; } = "";

    /// <summary>
    /// Whether the client has connected to the server's address for clients. Then it gets no addresses of the other servers,
    /// which it could not reach. Set like <see cref="Identity"/>.
    /// </summary>
    public bool IsExternal { get; init; }

    /// <summary>The client's release. Releases up to 0.8.0 do not send it.</summary>
    internal ReleaseLevel Release { get; init; }
}

/// <summary>The server accepts the client. The sender is the client's <c>ClientSession</c> actor.</summary>
/// <param name="Server">The answering server.</param>
/// <param name="View">The server's view of the cluster.</param>
/// <param name="BatchBytesMax">The maximum size of a <see cref="SendCommands"/> payload, in bytes.</param>
/// <param name="BatchesInFlightMax">The maximum number of unanswered batches per client.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientConnected(
    ServerId Server, ClusterView View, int BatchBytesMax, int BatchesInFlightMax) : IClientReply
{
    /// <summary>Whether the server fills <see cref="KeepAliveReply.InProgress"/>.</summary>
    internal bool ReportsProgress { get; init; }

    /// <summary>Whether the server knows <see cref="SendQueries.AnswerPartBytes"/>.</summary>
    internal bool SplitsAnswers { get; init; }

    /// <summary>Whether the server takes <see cref="AskTerm"/> and <see cref="SendQueries.HasWitnesses"/>.</summary>
    internal bool SupportsWitnesses { get; init; }

    /// <summary>The name of a typed state machine's command type; null for other state machines.</summary>
    internal string? CommandType { get; init; }

    /// <summary>
    /// As <see cref="KeepAliveReply.InProgress"/>. A reconnecting client does not resend these.
    /// </summary>
    internal IReadOnlyList<long> InProgress { get; init; } = [];
}

/// <summary>The server refuses the client, permanently or temporarily.</summary>
/// <param name="Server">The answering server.</param>
/// <param name="Reason">What happened and what to do, for the user.</param>
/// <param name="IsFinal">Whether the refusal is permanent, for example because of another cluster or group.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientRefused(ServerId Server, string Reason, bool IsFinal) : IClientReply
{
    /// <summary>Whether the reason is that the client's certificate does not have the required role.</summary>
    public bool IsNotPermitted { get; init; }

    /// <summary>Whether the server is still preparing a backup, so that the client should keep waiting.</summary>
    internal bool IsWorking { get; init; }

    /// <summary>The server's cluster, if the client has expected another.</summary>
    internal ClusterId? Cluster { get; init; }
}

/// <summary>
/// The client is alive and asks for the server's current view. Answered with <see cref="KeepAliveReply"/>.
/// Sent to the client's <c>ClientSession</c> actor, which stops after some time without messages.
/// </summary>
/// <param name="Session">
/// The session that the client keeps using, or <see cref="SessionId.None"/>. A leader renews it with the next
/// <see cref="ClockTick"/>; a follower does not.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeepAlive(SessionId Session = default) : IClientRequest;

/// <summary>The server is alive, and sends its view of the cluster.</summary>
/// <param name="View">The server's view of the cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeepAliveReply(ClusterView View) : IClientReply
{
    /// <summary>
    /// The client's requests that the server has accepted and will answer, except long polls. The client need not
    /// send them again.
    /// </summary>
    internal IReadOnlyList<long> InProgress { get; init; } = [];

    /// <summary>Why the server cannot finish these requests now; empty if it knows no reason.</summary>
    internal string Obstacle { get; init; } = "";
}

/// <summary>The client disconnects, and its <c>ClientSession</c> actor stops. Not answered.</summary>
/// <param name="Session">
/// The client's session, or <see cref="SessionId.None"/>. A leader closes it; otherwise it expires later.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DisconnectClient(SessionId Session = default) : IClientRequest;
