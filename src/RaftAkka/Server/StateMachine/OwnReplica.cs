using Akka.Actor;
using RaftAkka.Digests;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// This server's part in the comparison of replicas, in every role. It computes a digest of its state at the
/// index that the leader chooses, and acts on the leader's verdict.
/// </summary>
internal sealed class OwnReplica(ServerContext server, Applier applier)
{
    // After this many divergences within the period, stop repairing: the cause persists, and another repair
    // would only hide it.
    private const int DivergencesMax = 3;
    private const long DivergencePeriodMilliseconds = 60 * 60 * 1000;

    private readonly OwnRepair _repair = new();
    private AskDigest? _asked;
    private bool _isCopy;
    private string _loggedFailure = "";

    public ReplicaState State { get; private set; } = ReplicaState.NotCompared;

    /// <summary>The index of the last verdict; 0 if there was none.</summary>
    public LogIndex ComparedIndex { get; private set; }

    /// <summary>A difference that does not stop the server, for the operator; otherwise null.</summary>
    public string? Difference { get; private set; }

    /// <summary>The digest for the latest request; null while it is being computed.</summary>
    public Digest? Digest { get; private set; }

    public ComparisonSchedule Schedule { get; } = new(server.Settings.VerifyInterval, server.Now);

    public bool IsOutvoted => State == ReplicaState.Outvoted;

    /// <summary>Why the server wants a snapshot without an operator's request.</summary>
    public RepairNeed Need { get; private set; }

    public bool IsBeingRepaired => _repair.IsRestoring || Need != RepairNeed.None;

    /// <summary>
    /// Whether the state differs from another server's. A lost state does not count as diverged.
    /// </summary>
    public bool HasDiverged =>
        State is ReplicaState.Differs or ReplicaState.Outvoted && Need != RepairNeed.Lost;

    /// <summary>
    /// The progress of the server's own repair, for the operator; null if there is no repair.
    /// </summary>
    public string? RepairStep =>
        _repair.IsRestoring ? RepairProblems.Restores
        : !IsOutvoted || !server.Settings.Heals ? null
        : _repair.Received is var (percent, at) && server.Now - at < SnapshotPolicy.RetryAfter
            ? RepairProblems.Receives(percent)
        : Need == RepairNeed.None ? RepairProblems.IsRepeated(_repair.Divergences.Count)
        : RepairProblems.WaitsForLeader;

    /// <summary>Call at the start, after the machine has got the newest snapshot, if any.</summary>
    public void Recover(SnapshotsOpened found, bool isLost)
    {
        _repair.Divergences = found.Divergences;
        if (found.OutvotedAt is { } index) Suspend(index, "differs from the other servers");
        else if (isLost) SuspendAsLost();
        else if (server.State.Log.Last.Index > LogIndex.Zero) State = ReplicaState.Restored;
    }

    public void OnChunk(InstallSnapshot chunk) =>
        _repair.Received = ((long)(chunk.Offset * 100.0 / chunk.Bytes), server.Now);

    public void OnRestored() => _repair.IsRestoring = false;

    /// <summary>Call when the leader's snapshot replaces the state.</summary>
    public void OnInstalled(LogIndex snapshot)
    {
        if (IsOutvoted)
        {
            server.Parts.Snapshots.Tell(new MarkOutvoted(null));
            server.MachineHealth.Divergence = null;
            server.Events.ReplacesState(isLost: Need == RepairNeed.Lost, snapshot);
            server.Metrics.StateRepaired();
            _repair.IsRestoring = server.Settings.Heals;
        }

        (Need, _repair.Received) = (RepairNeed.None, null);
        (State, Difference, Digest, _asked, _isCopy) = (ReplicaState.Restored, null, null, null, true);
    }

    public void OnAsk(AskDigest ask)
    {
        if (ask.Header.Term != server.State.Term) return;
        if (_asked?.Header.Term == ask.Header.Term && _asked.Round >= ask.Round)
        {
            Reply();
            return;
        }

        (_asked, Digest) = (ask, null);
        Schedule.OnComparison(server.Now);
        if (server.MachineHealth.Suspension is null) applier.Schedule(new CaptureDigest(ask));
        else AnswerAsSuspended(ask);
    }

    public void OnComputed(DigestComputed computed)
    {
        if (computed.Duration > TimeSpan.Zero) Schedule.OnDigest(computed.Duration);
        if (!ReferenceEquals(computed.Ask, _asked)) return;

        Digest = computed.Digest with { IsCopy = _isCopy };
        if (Digest is { HasHash: false, IsTemporary: false, Problem: var failure }
            && failure != _loggedFailure && server.MachineHealth.Suspension is null)
            server.Events.HasNoDigest(_loggedFailure = failure);
        Reply();
    }

    public void OnVerdict(DigestVerdict verdict)
    {
        if (_asked is not { } ask || (ask.Header, ask.Round) != (verdict.Header, verdict.Round)) return;
        if (IsOutvoted || Digest is null) return;

        if (verdict.IsConfirmed) _isCopy = false;
        switch (verdict.State)
        {
            case ReplicaState.Equal:
                (State, ComparedIndex, Difference) = (ReplicaState.Equal, ask.Index, null);
                break;
            case ReplicaState.Differs:
                Difference = ServerProblems.StateDiffers(server.Id, ask.Index, verdict.Remark);
                if (State != ReplicaState.Differs) server.Events.StateDiffers(Difference);
                (State, ComparedIndex) = (ReplicaState.Differs, ask.Index);
                break;
            case ReplicaState.Outvoted:
                server.Parts.Snapshots.Tell(
                    new MarkOutvoted(ask.Index, server.Settings.Heals ? Count() : null));
                Suspend(ask.Index, verdict.Remark);
                break;
            case ReplicaState.NotCompared when State == ReplicaState.Restored:
                State = ReplicaState.NotCompared;
                break;
        }
    }

    /// <summary>
    /// Call when a replay has produced a state that does not match the logged digest. The verdict is not
    /// persisted: the snapshots are intact, and the next start, perhaps of another release, checks again.
    /// </summary>
    public void OnContradicted(LogIndex index)
    {
        (State, ComparedIndex, Difference) = (ReplicaState.Outvoted, index, null);
        if (server.Settings.Heals) Need = RepairNeed.Diverged;
        var latest = LogIndex.Max(index, server.State.LatestDigest!.Of.Index);
        var problem = RepairProblems.ContradictsLog(server.Id, index, latest);
        server.Events.ReplayDiffers(problem);
        applier.OnOutvoted(problem);
        if (_asked is not null && Digest is null) AnswerAsSuspended(_asked);
    }

    private void AnswerAsSuspended(AskDigest ask) =>
        OnComputed(new DigestComputed(ask, Digest.None("its state machine is suspended")));

    // Records a divergence. Uses wall-clock time, because the list outlives the process.
    private IReadOnlyList<long> Count()
    {
        var now = Math.Max(0, server.CalendarTime.ToUnixTimeMilliseconds());
        var recent = _repair.Divergences.Where(at => Math.Abs(now - at) < DivergencePeriodMilliseconds);
        return _repair.Divergences = [.. recent, now];
    }

    private void SuspendAsLost()
    {
        (State, Need) = (ReplicaState.Outvoted, RepairNeed.Lost);
        var problem = RepairProblems.IsLost(server.Id, server.State.Log.Base);
        server.Events.Warn(LogId.StateLost, problem);
        applier.OnOutvoted(problem);
    }

    private void Suspend(LogIndex index, string remark)
    {
        (State, ComparedIndex, Difference) = (ReplicaState.Outvoted, index, null);
        if (server.Settings.Heals && _repair.Divergences.Count < DivergencesMax) Need = RepairNeed.Diverged;
        var problem = Need == RepairNeed.None
            ? ServerProblems.IsOutvoted(server.Id, index, remark)
            : RepairProblems.HasDiverged(server.Id, index, remark);
        server.Events.StateDiffers(Need == RepairNeed.None ? $"{problem} {RepairStep}".TrimEnd() : problem);
        applier.OnOutvoted(problem);
    }

    private void Reply()
    {
        if (_asked is not { Header: var leader } || Digest is null) return;

        if (leader.Sender != server.Id && leader.Term == server.State.Term)
            server.Tell(leader.Sender, new DigestReply(server.Header, _asked.Round, Digest));
    }

    private sealed class OwnRepair
    {
        /// <summary>The times of the last divergence, and of those in the period before it.</summary>
        public IReadOnlyList<long> Divergences { get; set; } = [];

        /// <summary>The progress and arrival time of the latest chunk of the leader's snapshot.</summary>
        public (long Percent, TimeSpan At)? Received { get; set; }

        public bool IsRestoring { get; set; }
    }
}
