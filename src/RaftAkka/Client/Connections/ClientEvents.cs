using Akka.Event;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Telemetry;

namespace RaftAkka.Client.Connections;

/// <summary>All log lines of a client. They never contain commands or results.</summary>
/// <param name="log">The log.</param>
/// <param name="client">The client's name.</param>
internal sealed class ClientEvents(ILoggingAdapter log, string client)
{
    private readonly HashSet<ServerId> _refusedPermanently = [];

    public void FoundLeader(ServerId leader, Term term) =>
        log.Info(LogId.ClientConnected, "raft client {0}: connected to leader {1}, term {2}", client, leader, term);

    public void LeavesLeader(ServerId leader, string why) =>
        log.Info(LogId.ClientSearching, "raft client {0}: leaving {1} and searching for a leader: {2}", client, leader, why);

    /// <summary>Logged once per server, because the client asks it again in every round.</summary>
    public void RefusedPermanently(ServerId server, string reason)
    {
        if (_refusedPermanently.Add(server))
            log.Warning(
                LogId.ClientRefused, "raft client {0}: {1} permanently refuses this client: {2}", client, server, reason);
    }

    public void SessionExpired(SessionId session) =>
        log.Warning(
            LogId.SessionLost,
            "raft client {0}: session {1} has expired on the servers; registering another. A command ends as unknown if an "
            + "earlier try of it may have been applied. The servers keep {2} sessions, and expire those of the host with the "
            + "most sessions first: if this happens often, use fewer clients",
            client, session, SessionTable.SessionsMax);

    public void SessionIsShared(SessionId session) =>
        log.Error(
            LogId.SessionLost,
            "raft client {0}: another program used session {1}: it acknowledged a command's result that this client has not "
            + "acknowledged. The client leaves the session and registers another under a new token; the outcome of that command "
            + "is unknown. If none of your programs copies the messages of clients, report the error",
            client, session);

    // Akka logs the exception itself, with its trace; this line says what it means.
    public void Failed(Exception reason) =>
        log.Error(
            LogId.ClientFailed,
            "raft client {0}: stopping after an unexpected error ({1}), because the client's state may be wrong. "
            + "Open calls end as not applied or unknown. Start a new client, and report the error",
            client, reason.Message);

    public void StopsWithCalls(int calls) =>
        log.Info(
            LogId.ClientStopping,
            "raft client {0}: stopping with {1} open calls; they end as not applied or unknown", client, calls);
}
