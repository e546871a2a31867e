using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Leadership transfer (dissertation §3.10): the leader brings the target up to date, and tells it to
/// campaign at once. Meanwhile the leader appends no commands; they wait for the next leader, or for this one
/// if the transfer fails.
/// </summary>
internal sealed class LeadershipTransfer(ServerContext server, Followers followers, LeaderLease lease)
{
    private Transfer? _current;
    private Action? _announceCommit;

    /// <summary>Whether a transfer is in progress. It ends within an election timeout and four commits.</summary>
    public bool IsPending => _current is not null;

    /// <summary>The target needs one round trip and sync to catch up, and another one to campaign.</summary>
    public TimeSpan Timeout => server.Settings.ElectionTimeoutMin + (2 * server.Pace.Allowance);

    /// <summary>
    /// Makes later transfers tell the followers that the whole log is committed before the target campaigns.
    /// If the followers are stopping, too, no new leader would tell them, and they could not save the writes
    /// that this leader has acknowledged.
    /// </summary>
    public void AnnounceCommitFirst(Action announce) => _announceCommit = announce;

    /// <summary>Call if a request arrives while a transfer is in progress.</summary>
    public void OnFurtherRequest(TransferLeadership request, IActorRef from)
    {
        // A client repeats its request if the transfer takes longer than its server timeout.
        if (from.Equals(_current!.Request?.From))
        {
            _current.Request = (from, request.Id);
            return;
        }

        var facts = $"a transfer of leadership to {_current.Target} is already in progress";
        from.Tell(new LeadershipNotTransferred(request.Id, facts, server.View.Current));
    }

    /// <param name="target">The next leader.</param>
    /// <param name="request">The request to answer when the transfer ends; null if there is none.</param>
    public void Begin(ServerId target, (IActorRef From, long Id)? request = null)
    {
        server.Events.TransfersLeadership(target);
        _current = new Transfer(target, server.Now, request);
        TellIfCaughtUp();
    }

    /// <summary>
    /// Tells the target to campaign if its log is complete. Then all voters would vote for it (§5.4.1).
    /// </summary>
    public void TellIfCaughtUp()
    {
        if (_current is not { IsTold: false } transfer) return;
        if (!followers.TryFind(transfer.Target, out var target) || target.Match < server.State.Log.Last.Index) return;
        if (_announceCommit is not null && server.State.CommitIndex < server.State.Log.Last.Index) return;

        _announceCommit?.Invoke();
        transfer.IsTold = true;
        lease.Revoke();
        server.Tell(transfer.Target, new TimeoutNow(server.Header));
    }

    /// <returns>Whether the transfer has timed out and was cancelled.</returns>
    public bool TryGiveUp()
    {
        if (_current is not { } transfer || server.Now - transfer.Since < Timeout) return false;

        _current = null;
        server.Events.GivesUpTransfer(transfer.Target, transfer.IsTold);
        if (transfer.Request is var (from, id))
        {
            var missed = transfer.IsTold ? "win an election" : "catch up";
            from.Tell(new LeadershipNotTransferred(
                id, $"{transfer.Target} did not {missed} within {Timeout.TotalMilliseconds:0} ms; {server.Id} still "
                    + "leads", server.View.Current));
        }

        return true;
    }

    /// <summary>Call when the leadership ends.</summary>
    public void End()
    {
        // After a successful transfer, the shutdown waits until this server has told its clients the new leader.
        if (_current is not { IsTold: true }) server.View.ReleaseShutdown();
        if (_current is not { Request: var (from, id) } transfer) return;

        if (transfer.IsTold) from.Tell(new LeadershipTransferred(id, transfer.Target));
        else from.Tell(new LeadershipNotTransferred(id, "", server.View.Current));
    }

    private sealed class Transfer(ServerId target, TimeSpan since, (IActorRef From, long Id)? request)
    {
        public ServerId Target { get; } = target;

        public TimeSpan Since { get; } = since;

        public (IActorRef From, long Id)? Request { get; set; } = request;

        /// <summary>Whether the target has been told to campaign.</summary>
        public bool IsTold { get; set; }
    }
}
