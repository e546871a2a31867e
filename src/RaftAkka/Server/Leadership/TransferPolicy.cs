using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Decides when a leader transfers leadership on its own. It does so if its disk or state machine fails, if
/// its storage has a severe backlog, or if it is still replaying its log, provided that another voter does
/// not have that problem. It also transfers to a voter with a higher priority.
/// </summary>
internal sealed class TransferPolicy(
    ServerContext server, Members members, Followers followers, DiskMonitor disk, Applier applier,
    VoterReadiness readiness, LeadershipTransfer transfer)
{
    // The pause, in election timeouts, between two transfers for priority. Repeated failed transfers would
    // block commands.
    private const int TimeoutsBetweenPreferences = 20;
    private const int PauseDoublingsMax = 5;

    private readonly TransferBackoff _backoff = new(server.Settings.ElectionTimeoutMax);
    private readonly TimeSpan _electedAt = server.Now;
    private readonly LogIndex _lastAtElection = server.State.Log.Last.Index;
    // For each responsive voter with a higher priority, the commit index when it first qualified.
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
        // A merely slow disk causes no transfer: entries commit without it, and the next leader's disk may be
        // as slow.
        if (disk.State == DiskState.Full || disk.Hangs)
            return TryTransfer(Stores, disk.State == DiskState.Full ? "disk is full" : "disk hangs") || !BlocksFollowers();

        // Log reads for followers queue behind the stalled write. If commits depend on those reads, transfer
        // now, without waiting until the disk counts as hanging.
        if (disk.IsOverdue && CommitsWaitForReads() && TryTransfer(Stores, "stalled disk blocks replication"))
            return true;

        if (server.MachineHealth.IsImpaired)
        {
            var needed = _appliedBySuccessor ??= applier.DispatchedIndex;

            // If no follower can take over, stay leader: stepping down would not get clients an answer
            // sooner. The exception is a membership change that waits for a snapshot that this leader cannot
            // send.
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

    /// <summary>
    /// Call when the server stops or was removed. Transfers without waiting for the target to replay its log.
    /// </summary>
    /// <returns>False if no voter is responding.</returns>
    public bool TryTransferAtOnce()
    {
        if (readiness.BestSuccessor() is not { } target) return false;

        transfer.Begin(target);
        return true;
    }

    // Whether another voter has finished its replay well before this leader. An election compares only the
    // logs, so a restarted server can win long before it can answer. After a restart of all servers, some
    // voter always finishes a little earlier, so a short lead does not count.
    private bool IsOutrunInReplay()
    {
        var isOutrun = applier.AppliedIndex < _lastAtElection
            && readiness.BestSuccessor(HasReplayed) is not null;
        _outrunSince = isOutrun ? _outrunSince ?? server.Now : null;
        return server.Now - _outrunSince >= readiness.AnswerTimeout;
    }

    // Also check Applied here, because CanTakeOver trusts a release that does not report its applied index,
    // and such a voter may still be replaying, too.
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

    // True if the followers form a majority without this server, but only by counting those that wait for
    // entries to be read from its disk.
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

    // Whether a voter has stored entries that this server's disk has not, or the whole log, which proves that
    // the voter's disk works. If all disks are full, no voter qualifies, so the term does not keep
    // increasing.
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
