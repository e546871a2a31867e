using Akka.Remote;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>The client searches for a leader. Meanwhile calls wait, except queries that need no leader.</summary>
/// <param name="parts">The client's parts.</param>
/// <param name="left">The connection that the client has left; null at its start.</param>
/// <param name="why">Why the client left it.</param>
internal sealed class Searching(ClientParts parts, Connection? left, string why) : ClientState(parts)
{
    private readonly LeaderSearch _search = new(parts.Context, parts.Pace, left?.Server);

    public override void Begin()
    {
        Parts.Readers.OnLeaderLost(left?.Server);
        Parts.Polls.OnLeaderLost();
        Parts.Witnesses.OnLeaderLost();
        if (left is not null)
        {
            Context.Events.LeavesLeader(left.Server, why);
            Parts.Error.Set($"{left.Server}: {why}");

            // Reset the backoff if the server led for a while: then the client is not cycling through servers
            // that claim to lead and then refuse.
            if (left.HasLedFor(Backoff.Max)) Parts.Pace.Reset();
        }

        _search.Begin();
        Parts.Timer.WakeBy(_search.NextRound);
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case ClientConnected connected: OnConnected(connected); break;
            case ClientRefused refused: OnRefused(refused); break;
            case KeepAliveReply reply: OnKeepAliveReply(reply); break;
            case BatchRefused refused: OnBatchRefused(refused); break;
            case SelfTick: OnFlush(); break;
            case WakeTimer.Tick tick when Parts.Timer.TryAccept(tick): OnTick(); break;
            case DisassociatedEvent lost: OnDisassociated(lost); break;
            default: Parts.Frame.ReceiveInEveryState(message); break;
        }
    }

    // The search backs off longer while no calls are open. Now a caller is waiting, so speed it up.
    public override void OnCallsAccepted()
    {
        if (Parts.Calls.Count + Parts.Polls.Count > 0 && _search.TryExpedite()) Parts.Timer.WakeBy(_search.NextRound);
    }

    private void OnConnected(ClientConnected connected)
    {
        var connection = new Connection(Context, Sender, connected);
        Parts.KnownServers.Add(connected.Server, Sender);
        _search.OnAccepted(connection);
        Parts.Readers.Add(connection);
        Parts.Local.OnConnected(connection);
        Parts.Error.AwaitedLeader = connected.View.Leader;
        if (connected.View.Leader is null) Parts.Error.Set($"{connected.Server} knows no leader");
        OnView(connected.View);
    }

    private void OnDisassociated(DisassociatedEvent lost)
    {
        Parts.Readers.OnDisconnected(lost.RemoteAddress);
        Parts.Polls.OnDisconnected(lost.RemoteAddress);
        _search.OnDisconnected(lost.RemoteAddress);
    }

    private void OnKeepAliveReply(KeepAliveReply reply)
    {
        Parts.Readers.OnKeepAliveReply(Sender);
        OnView(reply.View);
    }

    private void OnBatchRefused(BatchRefused refused)
    {
        HandleRefusal(refused);
        OnView(refused.View);
    }

    private void OnView(ClusterView view)
    {
        LearnView(view);
        ServeIfLeaderFound();
    }

    private void OnRefused(ClientRefused refused)
    {
        Parts.Error.Set(refused.Reason);
        if (refused.Server == Parts.Error.AwaitedLeader) Parts.Error.AwaitedLeader = null;
        if (refused.IsNotPermitted)   // All servers should have the same rules.
        {
            Parts.Calls.DenyWaiting(refused.Reason);
            Parts.Polls.EndAll(poll => poll.Deny(refused.Reason));
        }

        if (!refused.IsFinal) return;

        // End the waiting calls now instead of at their deadlines. Later calls get the same error, unless an operator has
        // corrected the mistake by then.
        Context.Events.RefusedPermanently(refused.Server, refused.Reason);
        if (!_search.IsRefusedByAll(refused)) return;

        var reason = $"Every server permanently refuses this client. {refused.Reason}";
        Parts.Calls.RefuseWaiting(reason);
        Parts.Polls.EndAll(poll => poll.Refuse($"The query was not sent. {reason}"));
    }

    private void OnFlush()
    {
        Context.OnFlush();
        Parts.Calls.Admit(Context.Now);
        Parts.Readers.Flush();
        Parts.Polls.Flush();
    }

    private void OnTick()
    {
        Parts.Expiry.EndExpired();
        Parts.Calls.Admit(Context.Now);
        Parts.Readers.OnTick();
        Parts.Polls.OnTick();
        if (_search.NextRound <= Context.Now)
        {
            _search.AskEveryServer();
            ServeIfLeaderFound();   // The leader that just failed may be the only one.
        }

        var due = _search.NextRound;
        if (Parts.Calls.Count > 0) due = WakeTimer.Earlier(due, Context.Now + DeadlineWheel.Tick);
        if (Parts.Polls.Count > 0) due = WakeTimer.Earlier(due, Context.Now + OpenPolls.CheckInterval);
        Parts.Timer.WakeBy(due);
    }

    private void ServeIfLeaderFound()
    {
        if (!_search.TryFindLeader(out var leader)) return;

        Parts.Error.AwaitedLeader = null;
        Parts.Frame.Enter(new Serving(Parts, leader));
    }
}
