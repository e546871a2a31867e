using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Decides when a leader transfers leadership on its own: to a voter with a working disk or state machine if its
/// own fails, to one without a backlog if its own is severe, to a ready one while it replays its log, and to
/// a voter with a higher priority.
/// </summary>
internal sealed class TransferPolicy(
    ServerContext server, Members members, Followers followers, DiskMonitor disk, Applier applier,
    VoterReadiness readiness, LeadershipTransfer transfer)
{
    // The pause between two attempts, because failing transfers to a member with a higher priority would
    // block commands.
    private const int TimeoutsBetweenPreferences = 20;
    private const int PauseDoublingsMax = 5;

    private readonly TransferBackoff _backoff = new(server.Settings.ElectionTimeoutMax);
    private readonly TimeSpan _electedAt = server.Now;
    private readonly LogIndex _lastAtElection = server.State.Log.Last.Index;
    // For each voter with a higher priority that is heard, the commit index when it became one.
    private readonly Dictionary<ServerId, LogIndex> _preferredSince = [];
    private TimeSpan? _lastPreference;
    private TimeSpan? _outrunSince;
    private int _failedPreferences;   // After a successful transfer, this server no longer leads.

    // A successor must have applied the entries on which this server's state machine was stuck. If all state machines are
    // equally slow, there is no successor.
    private LogIndex? _appliedBySuccessor;

    /// <summary>Call with each heartbeat, unless a transfer is in progress.</summary>
    /// <returns>Whether this server continues to lead; otherwise it must step down.</returns>
    public bool Check()
    {
        // A slow disk is no reason: entries commit without it, and the next leader's may be as slow.
        if (disk.State == DiskState.Full || disk.Hangs)
            return TryTransfer(Stores, disk.State == DiskState.Full ? "disk is full" : "disk hangs") || !BlocksFollowers();

        // Reads wait behind the stalled write. If commits depend on them, the leader cannot wait for a hang.
        if (disk.IsOverdue && CommitsWaitForReads() && TryTransfer(Stores, "stalled disk blocks replication"))
            return true;

        if (server.MachineHealth.IsImpaired)
        {
            var needed = _appliedBySuccessor ??= applier.DispatchedIndex;

            // Without a successor, nobody could answer clients earlier.
            return TryTransfer(follower => follower.Applied >= needed, "state machine does not apply entries") || !WithholdsSnapshot();
        }

        if (applier.Backlog.HindersLeading)
        {
            var needed = _appliedBySuccessor ??= server.State.CommitIndex;
            TryTransfer(
                one => one.Backlog == 0 && readiness.CanTakeOver(one.Peer, needed), "storage is far behind");
            return true;
        }

        if (IsOutrunInReplay())
        {
            TryTransfer(HasReplayed, "state machine is still replaying the log");
            return true;
        }

        _appliedBySuccessor = null;
        _backoff.Reset();
        PreferPriority();
        return true;
    }

    /// <summary>Call when the server stops or was removed. It cannot wait for a replay.</summary>
    /// <returns>False if no voter is heard.</returns>
    public bool TryTransferAtOnce()
    {
        if (readiness.BestSuccessor() is not { } target) return false;

        transfer.Begin(target);
        return true;
    }

    // An election compares only the logs, so a restarted server can win it long before it can answer. After a
    // restart of all servers, some voter always ends its replay a little earlier, which is worth no transfer.
    private bool IsOutrunInReplay()
    {
        var isOutrun = applier.AppliedIndex < _lastAtElection
            && readiness.BestSuccessor(HasReplayed) is not null;
        _outrunSince = isOutrun ? _outrunSince ?? server.Now : null;
        return server.Now - _outrunSince >= readiness.AnswerTimeout;
    }

    // CanTakeOver trusts a release that does not report what it has applied. Such a voter may replay, too.
    private bool HasReplayed(PeerProgress follower) => follower.Applied >= _lastAtElection
        && follower.Backlog == 0 && readiness.CanTakeOver(follower.Peer, _lastAtElection);

    private bool TryTransfer(Func<PeerProgress, bool> works, string reason)
    {
        if (!_backoff.IsDue(server.Now)) return true;

        if (readiness.BestSuccessor(works) is not { } named) return false;

        _backoff.OnAttempt(server.Now);
        server.Events.TransfersAfterFault(named, reason);
        transfer.Begin(named);
        return true;
    }

    // The followers are a majority without this server, but only with those that wait for its disk.
    private bool CommitsWaitForReads()
    {
        return server.State.CommitIndex < server.State.Log.Last.Index
            && HearsMajorityOf(_ => true) && !HearsMajorityOf(follower => !follower.Window.IsReading);

        bool HearsMajorityOf(Func<PeerProgress, bool> counts) => members.Current.HasMajority(voter =>
            followers.TryFind(voter, out var follower) && readiness.IsHeard(follower) && counts(follower));
    }

    // A hanging disk cannot return old entries either. A voter may then wait forever for entries that must be read from
    // this disk, so that nothing commits. Another voter that has all committed entries can lead without them.
    private bool BlocksFollowers()
    {
        if (disk.State != DiskState.Slow || server.State.CommitIndex == server.State.Log.Last.Index) return false;

        var (waiting, successor) = ((ServerId?)null, false);
        foreach (var follower in followers.All)
        {
            if (!members.Current.IsVoter(follower.Peer) || !readiness.IsHeard(follower)) continue;

            if (follower.Window.IsReading) waiting = follower.Peer;
            if (follower.Match >= server.State.CommitIndex) successor = true;
        }

        if (waiting is not { } voter || !successor) return false;

        server.Events.StepsDownOverItsDisk(voter);
        return true;
    }

    // A diverged leader sends no snapshots. If all new voters of a joint configuration wait for one, the change cannot commit,
    // and no transfer has a target. An old voter with the whole log can still win an election, and finish the change.
    private bool WithholdsSnapshot()
    {
        if (server.MachineHealth.Divergence is null || !members.Current.IsJoint) return false;

        var voters = followers.All.ToArray().Where(one => members.Current.IsVoter(one.Peer) && readiness.IsHeard(one)).ToList();
        if (voters.Find(voter => voter.Mode == PeerMode.Installing) is not { } waiting
            || !voters.Exists(voter => voter.Match >= server.State.Log.Last.Index))
            return false;

        server.Events.StepsDownOverItsState(waiting.Peer);
        return true;
    }

    // The voter has stored entries that this server's disk has not, which proves that its disk works. If all disks are full,
    // there is no such voter, and the term does not keep increasing.
    private bool Stores(PeerProgress follower) =>
        follower.Match >= server.State.CommitIndex
        && (follower.Match > server.State.Ledger.Durable || follower.Match >= server.State.Log.Last.Index);

    private void PreferPriority()
    {
        var timeout = server.Settings.ElectionTimeoutMax;
        if (!server.State.HasCommittedInTerm || members.Current.IsJoint || server.Now - _electedAt < timeout
            || server.Now - _lastPreference < timeout * (TimeoutsBetweenPreferences << _failedPreferences))
            return;

        var own = members.Current.Find(server.Id)?.Priority ?? 0;
        foreach (var member in members.Current.Members.OrderByDescending(member => member.Priority))
        {
            if (member.Priority <= own || !member.IsVoter
                || !followers.TryFind(member.Id, out var follower) || !readiness.IsHeard(follower))
            {
                _preferredSince.Remove(member.Id);
                continue;
            }

            _preferredSince.TryAdd(member.Id, server.State.CommitIndex);
            if (follower.Backlog > 0) continue;
            if (!readiness.CanTakeOver(member.Id, _preferredSince[member.Id])) continue;

            _preferredSince.Clear();
            if (_lastPreference is not null && _failedPreferences < PauseDoublingsMax) _failedPreferences++;
            _lastPreference = server.Now;
            transfer.Begin(member.Id);
            return;
        }
    }
}
