using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Reads;

/// <summary>
/// Linearizable reads at a follower: it asks the leader for a read index, once for all waiting reads, and its
/// own machine answers them. So read throughput grows with the number of servers.
/// </summary>
internal sealed class FollowerReads(ServerContext server, WaitingReads reads)
{
    private const int TimeoutsMax = 8;

    private readonly ReadIndexRequests _requests = new();

    // A read index takes up to two round trips. The timeout doubles each time that it ends.
    private TimeSpan _timeout = server.Settings.ElectionTimeoutMax;

    /// <summary>The message that sends a request to the leader.</summary>
    public SelfTick AskTick { get; } = new("AskLeader");

    public void OnRead(SendQueries read, IActorRef from)
    {
        if (!reads.TryAdmit(read, from, out var queued)) return;

        _requests.Add(queued);
        AskSoon();
    }

    /// <summary>Call when <see cref="AskTick"/> arrives.</summary>
    public void OnAsk(ServerId? leader)
    {
        AskTick.Clear();
        if (leader is { } known && _requests.HasWaiting && !_requests.IsInFlight) SendRequest(known);
    }

    /// <summary>
    /// Call when the leader was heard: repeats a lost request. If the leader does not answer, for example
    /// over a link that only works in one direction, the reads are refused so that clients try another
    /// server.
    /// </summary>
    public void OnLeaderHeard(ServerId leader)
    {
        if (!_requests.IsInFlight || server.Now - _requests.LastSent < server.Settings.HeartbeatInterval) return;

        if (!server.Parts.Peers.IsBusy(leader) && _requests.TakeOlder(server.Now - _timeout) is { Count: > 0 } overdue)
        {
            reads.Refuse(overdue);
            if (_timeout < TimeoutsMax * server.Settings.ElectionTimeoutMax) _timeout *= 2;
        }

        if (_requests.IsInFlight || _requests.HasWaiting) SendRequest(leader);
    }

    public void OnReply(ReadIndexReply reply)
    {
        reads.Answer(reply.Index, _requests.TakeThrough(reply.Id));
        AskSoon();
    }

    public void OnRefused(ReadIndexRefused refused)
    {
        reads.Refuse(_requests.TakeThrough(refused.Id));
        AskSoon();
    }

    /// <summary>Call when the leader is no longer known.</summary>
    public void RefuseAll() => reads.Refuse(_requests.TakeAll());

    // All reads that are in the mailbox now share one request.
    private void AskSoon()
    {
        if (_requests.HasWaiting && !_requests.IsInFlight) AskTick.Schedule(server.Self);
    }

    private void SendRequest(ServerId leader)
    {
        var id = reads.NextRequest();
        _requests.OnSent(id, server.Now);
        server.Tell(leader, new AskReadIndex(server.Header, id));
    }
}
