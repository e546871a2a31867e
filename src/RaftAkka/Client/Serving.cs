using Akka.Remote;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>The client sends its calls to a leader, until that server fails or another one leads.</summary>
internal sealed class Serving(ClientParts parts, Connection leader) : ClientState(parts)
{
    private bool _wasWithoutLeader;

    private IEnumerable<PendingRequest> Requests => Parts.Session.Pending is { } registration
        ? [registration, .. Parts.Batches.At(leader.Server)]
        : Parts.Batches.At(leader.Server);

    public override void Begin()
    {
        Context.Events.FoundLeader(leader.Server, Context.Map.LeaderTerm);
        leader.BeginLeading();
        Parts.Readers.OnLeaderFound(leader);
        Parts.Polls.OnLeaderFound(leader);
        Parts.Witnesses.OnLeaderFound(leader);
        Parts.Session.Resend(leader);
        Parts.Batches.ResendAll(leader);
        OnFlush();
        Parts.Timer.WakeBy(leader.RenewalDue);
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case SelfTick: OnFlush(); break;
            case BatchRefused refused: OnBatchRefused(refused); break;
            case KeepAliveReply reply: OnKeepAliveReply(reply); break;
            case ClientConnected connected: OnConnected(connected); break;
            case ClientRefused refused: OnRefused(refused); break;
            case WakeTimer.Tick tick when Parts.Timer.TryAccept(tick): OnTick(); break;
            case DisassociatedEvent lost: OnDisassociated(lost); break;
            default: Parts.Frame.ReceiveInEveryState(message); break;
        }
    }

    private void OnFlush()
    {
        Context.OnFlush();
        Parts.Calls.Admit(Context.Now);
        SendCommands(Parts.Calls.UrgentCommands);
        SendCommands(Parts.Calls.Commands);
        if (!Parts.Readers.AnswerAllQueries) Parts.Batches.SendWaiting(leader, Parts.Calls.Queries, session: null);
        Parts.Readers.Flush();
        Parts.Polls.Flush();
    }

    private void SendCommands(WaitingCalls commands)
    {
        if (commands.Count == 0) return;

        if (Parts.Session.Current is { } session) Parts.Batches.SendWaiting(leader, commands, session);
        else Parts.Session.Register(leader);
    }

    private void OnKeepAliveReply(KeepAliveReply reply)
    {
        leader.OnKeepAliveReply(Sender);
        Parts.Readers.OnKeepAliveReply(Sender);
        if (Sender.Equals(leader.Session)) Parts.Witnesses.OnLeaderView(reply.View);
        if (Sender.Equals(leader.Session) && reply.View.Leader == leader.Server)
            foreach (var request in Requests)
                if (request.TryConfirm(reply.InProgress, Context.Now) && reply.Obstacle.Length > 0) Parts.Error.Set(reply.Obstacle);

        if (Sender.Equals(leader.Session) && StaysWithoutLeader(reply.View))
        {
            Context.Map.Learn(reply.View, leader.Server);
            Leave("it does not lead");
            return;
        }

        OnView(reply.View);
    }

    // True if two replies in a row name no leader. A former leader usually names its successor soon, but a
    // removed server never does. It also keeps answering stale queries, so no refusal makes the client leave.
    private bool StaysWithoutLeader(ClusterView view)
    {
        var before = _wasWithoutLeader;
        _wasWithoutLeader = view.Leader is null && view.Term >= Context.Map.LeaderTerm;
        return before && _wasWithoutLeader;
    }

    private void OnConnected(ClientConnected connected)
    {
        var connection = new Connection(Context, Sender, connected);
        Parts.Local.OnConnected(connection);

        // Another server is a witness, or has replied late to the leader search. A reply from the leader
        // itself is a duplicate.
        if (connected.Server != leader.Server)
        {
            Parts.KnownServers.Add(connected.Server, Sender);
            Parts.Witnesses.OnConnected(connection);
            if (Parts.Readers.AnswerAllQueries) Parts.Readers.Add(connection);
        }

        OnView(connected.View);
    }

    private void OnView(ClusterView view)
    {
        LearnView(view);
        if (Context.Map.Leader is { } next && next != leader.Server) Leave($"{next} leads in term {Context.Map.LeaderTerm}");
    }

    // The server has evicted this client to make room for another one.
    private void OnRefused(ClientRefused refused)
    {
        Parts.Witnesses.OnRefused(Sender);
        if (Sender.Equals(leader.Session)) Leave(refused.Reason);
    }

    private void OnBatchRefused(BatchRefused refused)
    {
        HandleRefusal(refused);
        if (!ShowsNoLeader(refused) || !Sender.Equals(leader.Session))
        {
            OnView(refused.View);
            return;
        }

        Context.Map.Learn(refused.View, leader.Server);
        Leave("it does not lead");
    }

    private void OnDisassociated(DisassociatedEvent lost)
    {
        Parts.Readers.OnDisconnected(lost.RemoteAddress);
        Parts.Polls.OnDisconnected(lost.RemoteAddress);
        Parts.Witnesses.OnDisconnected(lost.RemoteAddress);
        if (leader.IsAt(lost.RemoteAddress)) Leave("its connection broke");
    }

    private void OnTick()
    {
        var waits = Context.Settings.WaitsForBusyLinks
            && Context.Map.Addresses.Any(address => Context.BusyLinks.Contains(Context.Settings.ServerSystem, address));
        Parts.Expiry.EndExpired(grace: waits ? LinkProgress.BusyMax : TimeSpan.Zero);
        Parts.WitnessedReads.OnTick();
        if (IsLeaderSilent())
        {
            Leave($"it did not answer in time (ServerTimeout {Context.Settings.ServerTimeout})");
            return;
        }

        Parts.Session.ResendIfDue(leader);
        Parts.Batches.ResendDue(leader);
        Parts.Readers.OnTick();
        Parts.Polls.OnTick();
        Context.ScheduleFlush();   // Calls that have ended have made room.
        if (leader.RenewalDue <= Context.Now || leader.ShouldAskAbout(Requests.Min(request => request.WaitingSince)))
            leader.SendKeepAlive(Parts.Session.Id);
        ScheduleTick();
    }

    private bool IsLeaderSilent()
    {
        if (leader.IsBusy) return false;

        // Do not short-circuit: TimesOut also updates each request's count of timeouts.
        var isSilent = leader.IsSilent;
        foreach (var request in Requests) isSilent |= request.TimesOut(Context.Now, Context.Settings.ServerTimeout);
        return isSilent;
    }

    private void ScheduleTick()
    {
        var due = leader.RenewalDue;
        if (leader.KeepAliveDeadline is { } deadline)
            due = WakeTimer.Earlier(due, leader.IsBusy ? Context.Now + OpenPolls.CheckInterval : deadline);
        if (Parts.Calls.Count > 0) due = WakeTimer.Earlier(due, Context.Now + DeadlineWheel.Tick);
        else if (Parts.Polls.Count > 0) due = WakeTimer.Earlier(due, NextTickOfPolls());
        Parts.Timer.WakeBy(due);
    }

    // Keep ticking often while a request is pending, even if its calls have ended: its timeout still detects
    // an unresponsive server.
    private TimeSpan NextTickOfPolls() => Requests.Any() || Parts.Batches.ToReaders.Count > 0
        ? Context.Now + OpenPolls.CheckInterval
        : Parts.Polls.NextTick();

    private void Leave(string why) => Parts.Frame.Enter(new Searching(Parts, leader, why));
}
