using Akka.Actor;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Sessions;

/// <summary>
/// The client has connected from this reference. A duplicate has no effect. A newer reference replaces the
/// older one, for example after the client's connection was restarted.
/// </summary>
internal sealed record ClientArrived(IActorRef Client, ClusterView View, bool IsExternal);

/// <summary>The connection to the client's process is broken. Only a hint: the client may reconnect.</summary>
internal sealed class ClientConnectionLost
{
    public static readonly ClientConnectionLost Instance = new();
}

/// <summary>
/// The session must stop because another client replaces its own. It notifies its client, which may connect
/// again later.
/// </summary>
internal sealed class Evict
{
    public static readonly Evict Instance = new();
}

/// <summary>
/// The live page asks <see cref="ClientSessions"/>, within one process, for the number of clients on each host. The reply is an array
/// of key-value pairs.
/// </summary>
internal sealed record CountClientsByHost;

/// <summary>From a session actor's timer to itself: the client may have been silent for too long. A duplicate is harmless.</summary>
internal sealed class CheckIdle
{
    public static readonly CheckIdle Instance = new();
}
