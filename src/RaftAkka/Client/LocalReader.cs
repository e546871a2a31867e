using Akka.Actor;
using RaftAkka.Client.Connections;

namespace RaftAkka.Client;

/// <summary>
/// The server in the client's own process. The client sends it all long polls except those that
/// <c>PollsAtLeader</c> selects, because replication already brings this server every change. While it is
/// partitioned or lagging, it refuses polls, and the client sends them to other servers.
/// </summary>
internal sealed class LocalReader(ClientContext context, CommandSession session, Action<IActorRef> watch)
{
    private Connection? _server;

    /// <summary>The server; null if there is none, or if it has just refused a poll.</summary>
    public Connection? Ready => _server?.AvoidedUntil <= context.Now ? _server : null;

    /// <summary>When the server next needs a keep-alive or a connection.</summary>
    public TimeSpan NextDue => _server?.IdleFrom ?? (Address is null ? TimeSpan.MaxValue : context.Now);

    private string? Address => context.Map.Addresses.FirstOrDefault(context.Servers.IsLocal);

    public bool Is(IActorRef actor) => _server?.Session.Equals(actor) == true;

    public void OnConnected(Connection server)
    {
        if (!server.IsLocal || _server is not null) return;

        _server = server;
        watch(server.Session);   // No connection breaks when this server stops, or restarts for a repair.
    }

    public void OnStopped() => _server = null;

    public void KeepAlive()
    {
        if (_server is { IsIdle: true }) _server.SendKeepAlive(session.Id);
    }

    public void ConnectIfMissing()
    {
        if (_server is null && Address is { } address) context.Connect(address);
    }
}
