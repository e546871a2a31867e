using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Takes snapshots according to the policy, and compacts the log after a snapshot is durable (§7). Also
/// installs the snapshots that the leader sends.
/// </summary>
internal sealed class SnapshotKeeper(
    ServerContext server, Members members, LogWriter log, Applier applier, OwnReplica replica,
    ILogArchive? archive = null)
{
    /// <summary>The maximum number of waiting requests for a snapshot. Further ones are refused, and may be repeated.</summary>
    public const int RequestsMax = 1024;

    private const string Unchecked = "it is still replaying its log";

    private readonly SnapshotPolicy _policy = new(server.Settings);
    private readonly SnapshotVerification _verification = new();
    private readonly BackupRequests _backups = new();
    private readonly List<IActorRef> _requesters = [];   // Waiting for the snapshot in progress.
    private readonly CompactionHold _hold = new(server, archive);
    private LogIndex _needed;
    private int _restoring;

    /// <summary>The newest snapshot on disk that this server has reached.</summary>
    public StoredSnapshot? Newest { get; private set; }

    /// <summary>Tracks whether this server's state is correct, and so fit for a snapshot.</summary>
    public OwnReplica Replica => replica;

    public Applier Applier => applier;

    /// <inheritdoc cref="CompactionHold.Archive"/>
    public ILogArchive? Archive => _hold.Archive;

    public CheckpointRetention Retention => _policy.Retention;

    public bool IsTaking => _policy.IsTaking;

    public bool IsRestoring => _restoring > 0;

    /// <summary>Why the machine's state must not be saved in a snapshot now; null if it may be.</summary>
    public string? Obstacle =>
        replica.IsOutvoted ? $"its state {(replica.HasDiverged ? "has diverged" : "is lost")}, and waits for its repair"
        : _restoring > 0 ? "it is still restoring its state"
        : server.MachineHealth.IsUnchecked ? Unchecked
        : null;

    /// <summary>The last entry that a snapshot can replace if the log fails to read it.</summary>
    public LogIndex Replaceable => server.Settings.Heals && Obstacle is null ? applier.AppliedIndex : LogIndex.Zero;

    /// <summary>Whether the leader's snapshot advances the log, or replaces a state that is wrong.</summary>
    public bool Needs(EntryId snapshot) =>
        server.Rules.Install(snapshot, replica.IsOutvoted ? applier.DispatchedIndex : server.State.CommitIndex);

    /// <summary>Why the last snapshot failed, for the operator; null if it did not.</summary>
    public string? Problem => _policy.Failure is { } facts ? ServerProblems.SnapshotFailed(facts) : null;

    /// <inheritdoc cref="DiskReserve.Problem"/>
    public string? SpaceProblem => _policy.Reserve.Problem;

    private bool LacksNeeded => _needed > (Newest?.Last.Index ?? LogIndex.Zero);

    /// <summary>How much new data fits on this server's disk, beyond the applied entries.</summary>
    public DiskRoom MeasureRoom()
    {
        // The size of a received state is unknown until it has a checkpoint.
        var bytes = (Newest?.TotalBytes ?? 0) + _policy.BytesSinceNewest;
        if (server.Parts.Growing is null || server.Parts.Meter?.Refresh(bytes) is not { } usage
            || Newest is { IsCheckpoint: false })
            return default;

        var before = SpaceProblem;
        var room = _policy.Reserve.RoomIn(usage, bytes, (applier.AppliedIndex, server.State.Log.Last.Index));
        if (SpaceProblem != before) server.Events.DiskRoomChanged(SpaceProblem);
        return room;
    }

    /// <summary>Starts without a state: see <c>LostState</c>.</summary>
    public void RecoverLost()
    {
        server.State.ResumeFrom(server.State.Log.Base.Index);
        applier.OnLost(server.State.Log.Base.Index);
    }

    public void Recover(StoredSnapshot? snapshot)
    {
        var (@base, last) = (server.State.Log.Base, snapshot?.Last ?? EntryId.Zero);
        if (@base.Index > last.Index) throw server.Events.SnapshotIsMissing(@base, snapshot);
        if (snapshot is null) return;

        Newest = snapshot;
        Invariant.Holds(last.Index > @base.Index || last == @base, "the log starts after a snapshot of its own");

        // A snapshot from the leader may reach the disk before the leader's term. There is no vote to lose,
        // because a vote in that term would have waited for the term.
        if (last.Term > server.State.Term) server.State.EnterTerm(last.Term, vote: null);

        // There was a crash between storing the snapshot and compacting the log. The entries in the log were
        // never committed, or are in the snapshot.
        if (!server.State.Log.Terms.Holds(last)) Compact(last);
        ResumeFrom(snapshot);
    }

    /// <summary>Call when the machine has applied entries.</summary>
    public void OnApplied(long bytes, bool wantsSnapshot = false)
    {
        _policy.OnApplied(bytes);
        var copied = Newest is { IsCheckpoint: false } ? Newest.Bytes : 0;
        var isWanted = wantsSnapshot || LacksNeeded;
        if (Obstacle is null && _policy.IsDue(applier.AppliedIndex, server.Now, isWanted, copied)) Take();
    }

    /// <summary>
    /// Takes a snapshot of everything applied so far, after the one in progress if there is one.
    /// </summary>
    public void TakeSoon()
    {
        _needed = applier.AppliedIndex;
        TakeIfNew();
    }

    public void OnRequest(IActorRef requester)
    {
        if (Obstacle is { } obstacle)
        {
            requester.Tell(new SnapshotTaken(server.Id, LogIndex.Zero, $"{obstacle}; try again later"));
            return;
        }

        if (_requesters.Count + _verification.RequestCount >= RequestsMax)
        {
            requester.Tell(new SnapshotTaken(
                server.Id, LogIndex.Zero, $"{RequestsMax} requests are already waiting for a snapshot; retry when it has been taken"));
            return;
        }

        if (!_policy.IsTaking && Newest is not null && Newest.Last.Index == applier.AppliedIndex)
        {
            // The snapshot is up to date, so only verify its file.
            if (_verification.TryBegin(server.Now, requester)) Verify(Newest);
            return;
        }

        _requesters.Add(requester);
        if (!_policy.IsTaking) Take();
    }

    // The requester's read was answered after all entries dispatched by then. A snapshot captured now
    // includes those entries, too.
    public void OnBackupRequest(IActorRef requester)
    {
        if (Obstacle is { } obstacle)
        {
            requester.Tell(new BackupSnapshotFailed(obstacle));
            return;
        }

        _backups.Add(requester, applier.DispatchedIndex);
        AnswerBackups();
    }

    /// <summary>Call when a snapshot is durable. Compacts the log.</summary>
    /// <param name="written">The machine's report.</param>
    /// <param name="needed">The entries after which followers need the log.</param>
    /// <param name="onDisk">What else they need if the snapshot is a checkpoint.</param>
    public void OnWritten(SnapshotWritten written, IEnumerable<LogIndex> needed, CheckpointNeeds onDisk = default)
    {
        var snapshot = written.Snapshot;
        Invariant.Holds(snapshot.Last.Index <= server.State.CommitIndex, "only committed entries are in a snapshot");

        server.Metrics.SnapshotWritten();
        _policy.Failure = null;
        AnswerRequesters(snapshot.Last.Index, problem: "");
        var isNews = _policy.OnWritten(snapshot.Last.Index, written.LaterBytes);
        // Also accept a snapshot with the same last entry: it was rewritten because its file was corrupted.
        if (isNews || snapshot.Last == Newest?.Last) Newest = snapshot;
        AnswerBackups();
        if (!isNews) return;

        _hold.WantedIfFull = _policy.Base;
        var current = server.State.Log.Base.Index;
        _hold.Wanted = snapshot.IsCheckpoint
            ? Retention.BaseFor(_policy, current, [.. needed], onDisk, snapshot.TotalBytes)
            : _policy.BaseFor(current, needed, snapshot.Bytes);
        CompactOnceStored(_hold.Wanted);
    }

    /// <summary>Call regularly if there is a backup target, for which a compaction may have waited.</summary>
    /// <returns>Whether the log was compacted.</returns>
    public bool ResumeCompaction()
    {
        _hold.OnTick();
        return CompactOnceStored(_hold.Wanted);
    }

    /// <summary>Compacts as far towards an entry as the <see cref="CompactionHold"/> allows.</summary>
    /// <returns>Whether the log was compacted.</returns>
    public bool CompactOnceStored(LogIndex @base)
    {
        var before = server.State.Log.Base;
        if (@base > before.Index) CompactTo(SpaceProblem is null ? _hold.Limit(@base) : @base);
        return server.State.Log.Base != before;
    }

    /// <summary>
    /// Call when the log has no disk space. Compacts the log even if followers still need old entries; they
    /// get a snapshot instead. Also discards a partly received snapshot. The log comes first, because without
    /// it the server could not even vote.
    /// </summary>
    public void FreeSpace()
    {
        CompactTo(_hold.WantedIfFull);
        server.Parts.Streams.Tell(DiscardReceived.Instance);
    }

    public void OnNotWritten(SnapshotNotWritten failed)
    {
        server.Metrics.SnapshotFailed();
        if (failed.WasTried) _policy.Failure = failed.Facts;
        AnswerRequesters(LogIndex.Zero, failed.Facts);
        _backups.RefuseAll(failed.Facts);
        _policy.OnNotWritten(server.Now);
    }

    /// <summary>
    /// Verifies the newest snapshot's file. Call when a receiver has found the snapshot corrupted, because
    /// the local file may be the cause.
    /// </summary>
    public void VerifyOnDoubt()
    {
        if (Newest is { } newest && _verification.TryBeginOnDoubt(server.Now)) Verify(newest);
    }

    public void OnVerified(SnapshotVerified verified)
    {
        var requesters = _verification.End();
        if (verified.Problem is null || verified.Snapshot != Newest)
        {
            foreach (var requester in requesters) requester.Tell(new SnapshotTaken(server.Id, Newest!.Last.Index, ""));
            return;
        }

        // The machine still has the state and writes it again, with the same name if no entry was applied since.
        server.Events.ReplacesSnapshot(verified.Problem);
        _requesters.AddRange(requesters);
        if (!_policy.IsTaking && _restoring == 0) Take();
    }

    public void OnNotSent(SnapshotNotSent failed)
    {
        if (failed.Snapshot != Newest) return;   // There is a newer one.

        server.Events.CannotSendSnapshot(failed);
        VerifyOnDoubt();
    }

    /// <summary>
    /// Call when a snapshot from a leader is complete. Its entries are committed, so it is valid regardless
    /// of this server's current role and leader.
    /// </summary>
    public void Install(StoredSnapshot snapshot, Term sentIn)
    {
        // The server has caught up through entries, or this is a duplicate.
        if (!Needs(snapshot.Last)) return;

        server.Events.Installs(snapshot);
        server.Metrics.SnapshotInstalled();
        _policy.Failure = null;
        var (isRepair, hadNone) = (replica.IsOutvoted, Newest is null);
        (Newest, _hold.Wanted) = (snapshot, LogIndex.Zero);
        var write = Compact(snapshot.Last);
        replica.OnInstalled(snapshot.Last.Index);
        ResumeFrom(snapshot, keepsCommit: isRepair && snapshot.Last.Index <= server.State.CommitIndex);
        if (isRepair && hadNone) members.ResumeFrom(snapshot);   // The members may have been lost, too.
        if (isRepair) applier.Dispatch();

        // Acknowledge only to the leader that sent the snapshot. A new leader finds the matching entry
        // itself, and its snapshot of that entry may have a different length.
        if (sentIn == server.State.Term && server.View.Current.Leader is { } leader && leader != server.Id)
            server.TellOnceDurable(write, leader, new SnapshotChunkStored(server.Header, snapshot.Last, snapshot.TotalBytes)
            {
                TakesFiles = snapshot.IsCheckpoint,
            });
    }

    /// <summary>Call when the machine has restored a snapshot.</summary>
    public void OnRestored(SnapshotRestored restored)
    {
        applier.OnRestored(restored.Through, restored.Sessions);
        if (--_restoring == 0) replica.OnRestored();
    }

    /// <summary>Deletes old snapshots, unless the machine is restoring one.</summary>
    /// <param name="inUse">The snapshots that are being sent to followers.</param>
    public void Prune(IReadOnlyCollection<EntryId> inUse)
    {
        if (_restoring == 0) server.Parts.Snapshots.Tell(new PruneSnapshots(server.Settings.SnapshotsKept, inUse));
    }

    /// <summary>Takes a snapshot, unless one is in progress or the newest has the applied state.</summary>
    public void TakeIfNew()
    {
        if (Obstacle is null && !_policy.IsTaking && Newest?.Last.Index != applier.AppliedIndex) Take();
    }

    /// <summary>Takes a snapshot. None must be in progress.</summary>
    public void Take()
    {
        _policy.OnCapture(server.Now);
        if (server.MachineHealth.IsUnchecked)
            server.Self.Tell(new SnapshotNotWritten(Unchecked, WasTried: false));
        else
            server.Parts.Machine.Tell(CaptureSnapshot.Instance);
    }

    private void Verify(StoredSnapshot snapshot) => server.Parts.Snapshots.Tell(new VerifySnapshot(snapshot));

    private void AnswerRequesters(LogIndex index, string problem)
    {
        foreach (var requester in _requesters) requester.Tell(new SnapshotTaken(server.Id, index, problem));
        _requesters.Clear();
    }

    // If the snapshot in progress was captured before the latest request, the next one will answer it.
    private void AnswerBackups()
    {
        if (replica.IsOutvoted) _backups.RefuseAll(Obstacle!);
        _backups.Answer(Newest);
        if ((_backups.HasWaiting || LacksNeeded) && !_policy.IsTaking && _restoring == 0) Take();
    }

    public void CompactTo(LogIndex @base)
    {
        if (@base > server.State.Log.Base.Index) Compact(server.State.Log.IdAt(@base));
    }

    /// <summary>Compacts the log up to an entry that is in a durable snapshot.</summary>
    private WriteTicket Compact(EntryId @base)
    {
        Invariant.Holds(Newest is not null && @base.Index <= Newest.Last.Index, "only entries in a snapshot are removed");

        return log.Compact(
            @base, server.Settings.Heals ? new KeptMembers(Newest!.Last.Index, Newest.Head.Configuration) : null);
    }

    /// <summary>Continues from a snapshot, which includes all entries that the machine has not applied yet.</summary>
    private void ResumeFrom(StoredSnapshot snapshot, bool keepsCommit = false)
    {
        var last = snapshot.Last.Index;
        if (!keepsCommit)
        {
            server.State.ResumeFrom(last);
            members.ResumeFrom(snapshot);
        }

        server.State.InheritedThrough = last;
        _policy.StartFrom(last);
        _restoring++;
        server.Parts.Machine.Tell(new RestoreSnapshot(snapshot));
        applier.ResumeFrom(last);
    }
}
