using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Wire;

namespace RaftAkka.Client.Connections;

/// <summary>A connection to a server that has accepted the client, with the server's limits.</summary>
/// <param name="context">The objects that the client's parts share.</param>
/// <param name="session">The actor on that server that handles this client's requests.</param>
/// <param name="connected">The server's answer.</param>
internal sealed class Connection(ClientContext context, IActorRef session, ClientConnected connected)
{
    // Half of what a server puts into one answer, because the sizes of results are only estimated.
    private const int SplitAnswerBytes = 512 * 1024;

    private readonly TimeSpan _accepted = context.Now;
    private readonly bool _reportsProgress = connected.ReportsProgress;
    private readonly bool _splitsAnswers = connected.SplitsAnswers;
    private TimeSpan _leaderSince;
    private TimeSpan _lastSent = context.Now;
    private TimeSpan _lastRenewed;
    private TimeSpan _lastKeepAlive;
    private TimeSpan? _keepAliveSent;   // The first one that has no answer yet.

    public ServerId Server { get; } = connected.Server;

    public IActorRef Session => session;

    /// <inheritdoc cref="ClientConnected.CommandType"/>
    public string? CommandType { get; } = connected.CommandType;

    /// <inheritdoc cref="ClientConnected.SupportsWitnesses"/>
    public bool SupportsWitnesses { get; } = connected.SupportsWitnesses;

    /// <summary>The server's view when it accepted the client.</summary>
    public ClusterView View { get; } = connected.View;

    /// <summary>Whether the server runs in the client's process.</summary>
    public bool IsLocal { get; } = connected.View.Members.Any(
        member => member.Server == connected.Server && context.Servers.IsLocal(member.Address));

    /// <summary>The requests on which the server was working when it accepted the client.</summary>
    public IReadOnlyList<long> InProgress { get; } = connected.InProgress;

    /// <summary>The largest payload that the server accepts, in bytes.</summary>
    public int PayloadBytesMax { get; } = Math.Min(connected.BatchBytesMax, context.FrameBatchBytes);

    /// <summary>The size of the client's batches for this server, in bytes. A single larger command may exceed it.</summary>
    public int BatchBytes => Math.Min(context.Settings.BatchBytesMax, PayloadBytesMax);

    /// <summary>The size of the messages that answer queries, in bytes; 0 for one message.</summary>
    public int AnswerPartBytes => _splitsAnswers ? BatchBytes : 0;

    /// <summary>The size that the whole answer to a batch of queries should have, in bytes.</summary>
    /// <remarks>
    /// One message should be no larger than a batch: .NET puts much larger ones on the large object heap,
    /// and only a full collection frees them. On a busy link, long answers would delay commands' results.
    /// </remarks>
    public int AnswerBytes => _splitsAnswers && !IsBusy ? Math.Max(BatchBytes, SplitAnswerBytes) : BatchBytes;

    /// <summary>
    /// The maximum number of unanswered batches of one kind. One request of the server's limit is reserved
    /// for registering a session; commands and queries get half of the rest each.
    /// </summary>
    public int BatchesInFlightMax { get; } =
        Math.Clamp((connected.BatchesInFlightMax - 1) / 2, 1, context.Settings.BatchesInFlightMax);

    /// <summary>
    /// The client's read counter when this server last got a read, or was added to the readers. Of two idle
    /// servers, the one with the lower number gets the next read.
    /// </summary>
    public long LastRead { get; set; }

    /// <summary>
    /// Long polls go to other servers until this time, because this server has rejected one.
    /// </summary>
    public TimeSpan AvoidedUntil { get; set; }

    /// <summary>When the next keep-alive renews the client's session.</summary>
    public TimeSpan RenewalDue => _lastRenewed + context.Settings.KeepAliveInterval;

    /// <summary>The time at which the server counts as silent without an answer to a keep-alive; null if none is unanswered.</summary>
    public TimeSpan? KeepAliveDeadline => _keepAliveSent + context.Settings.ServerTimeout;

    /// <summary>
    /// Whether the link is congested but still transferring bytes. Nothing times out while that is the case.
    /// </summary>
    public bool IsBusy =>
        context.BusyLinks.Contains(session.Path.Address) && !(context.Now - _keepAliveSent >= LinkProgress.BusyMax);

    /// <summary>Whether the server has not answered a keep-alive in time.</summary>
    public bool IsSilent => KeepAliveDeadline <= context.Now && !IsBusy;

    /// <summary>Whether the client has sent nothing to the server for a keep-alive interval.</summary>
    public bool IsIdle => context.Now >= IdleFrom;

    public TimeSpan IdleFrom => _lastSent + context.Settings.KeepAliveInterval;

    /// <summary>Whether the server has accepted the client recently. It then reports a new leader without being asked.</summary>
    public bool IsFresh => context.Now - _accepted < context.Settings.ServerTimeout;

    /// <summary>Call when the client starts to send its calls to this server.</summary>
    public void BeginLeading() => _leaderSince = _lastSent = _lastRenewed = context.Now;

    /// <summary>Whether the server was the client's leader for at least this long.</summary>
    public bool HasLedFor(TimeSpan time) => context.Now - _leaderSince >= time;

    public void Tell(IClientRequest request)
    {
        _lastSent = context.Now;
        if (request is SendCommands) _lastRenewed = _lastSent;   // Queries do not renew the session.
        session.Tell(request, context.Self);
    }

    public void SendKeepAlive(SessionId id)
    {
        Tell(new KeepAlive(id));
        _lastRenewed = _lastKeepAlive = _lastSent;
        _keepAliveSent ??= _lastSent;
    }

    /// <summary>
    /// Whether to send a keep-alive to ask if the server is still working on a request. The reply has three
    /// quarters of the server timeout to arrive. On a busy link, an unanswered keep-alive is not repeated.
    /// </summary>
    /// <param name="waitingSince">When the oldest unanswered request was sent or confirmed; null if there is none.</param>
    public bool ShouldAskAbout(TimeSpan? waitingSince)
    {
        var before = context.Now - (context.Settings.ServerTimeout / 4);
        return _reportsProgress && waitingSince <= before && _lastKeepAlive <= before && (_keepAliveSent is null || !IsBusy);
    }

    /// <summary>Call when a keep-alive was answered, possibly by another server.</summary>
    public void OnKeepAliveReply(IActorRef from)
    {
        if (session.Equals(from)) _keepAliveSent = null;
    }

    /// <summary>Whether this is the server at a remote address, by the answer's sender or by the members' addresses.</summary>
    public bool IsAt(Address remote) =>
        session.Path.Address == remote || context.Map.AddressOf(Server) == $"{remote.Host}:{remote.Port}";

    /// <summary>
    /// Whether the server's answer certainly came from this address. The member list may be outdated after a
    /// server has moved, so the answer's sender must match too. A client that connects to a server's address
    /// for clients has no member addresses, and relies on the sender alone.
    /// </summary>
    public bool AnsweredFrom(string address) =>
        (context.Map.AddressOf(Server) ?? SenderAddress) == address && MayBeAt(address);

    /// <summary>Whether the answer's sender has this address, or none because it is in this process.</summary>
    public bool MayBeAt(string address) => SenderAddress is not { } sender || sender == address;

    private string? SenderAddress =>
        session.Path.Address is { HasGlobalScope: true } from ? $"{from.Host}:{from.Port}" : null;
}
