using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Client.Connections;

/// <summary>
/// A client's only way to the servers: finds a server's <c>sessions</c> actor by the server's address.
/// </summary>
internal interface IServers
{
    /// <summary>Finds the actor to tell. Messages may be lost; the method does not throw.</summary>
    /// <param name="address">A server's address, <c>host:port</c>.</param>
    ICanTell At(string address);

    /// <summary>Whether the server at an address runs in this process.</summary>
    bool IsLocal(string address) => false;
}

/// <summary>
/// Finds the servers with the application's function. If the function throws for an address, that server counts as silent,
/// and the log names it once: an exception at an actor's start would leave its callers without an answer.
/// </summary>
internal sealed class ServersByAddress(Func<string, ICanTell> at, ILoggingAdapter log, Predicate<string>? isLocal = null)
    : IServers
{
    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);

    public bool IsLocal(string address) => isLocal?.Invoke(address) == true;

    public ICanTell At(string address)
    {
        try
        {
            return at(address);
        }
        catch (Exception e)
        {
            if (_logged.TryAdd(address, true))
                log.Error(
                    LogId.ClientFailed,
                    UserFailure.Printable(e), "raft client: the function that finds the servers threw for {0} ({1}). The client "
                    + "treats that server as one that does not answer. The function must not throw.",
                    address, UserFailure.Describe(e));
            return ActorRefs.Nobody;
        }
    }
}

/// <summary>
/// Servers in other actor systems, found by path: an actor reference would be bound to one incarnation of the server's
/// actor.
/// </summary>
internal sealed class RemoteServers(ActorSystem system, string serverSystem, GroupName group)
{
    // Servers name the addresses, so a hostile one could name any number of them.
    private const int CachedMax = 1024;

    // Shared by the client's actor and the actors of its other requests, which may run on different threads.
    private readonly ConcurrentDictionary<string, ICanTell> _byAddress = new();

    public ICanTell At(string address)
    {
        if (_byAddress.TryGetValue(address, out var known)) return known;

        if (_byAddress.Count >= CachedMax) _byAddress.Clear();
        return _byAddress[address] = system.ActorSelection($"akka.tcp://{serverSystem}@{address}/user/{group}/sessions");
    }
}
