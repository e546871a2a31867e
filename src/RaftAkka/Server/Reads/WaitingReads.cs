using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Reads;

/// <summary>
/// The reads that wait for the state machine. Reads are not written to the log. Each read gets an index that
/// covers everything that was acknowledged before the read arrived, and is passed to the machine after the
/// entries up to this index.
/// </summary>
internal sealed class WaitingReads(ServerContext server, DiskMonitor? disk = null)
{
    /// <summary>
    /// How long a read waits for the entries up to its index. They may never come: the server may have been removed or
    /// partitioned since, or the leader may have sent a wrong index.
    /// </summary>
    public static readonly TimeSpan EntriesTimeout = TimeSpan.FromSeconds(10);

    // By read index.
    private readonly PriorityQueue<(IReadOnlyList<QueuedRead> Reads, TimeSpan Since), long> _ahead = new();
    private readonly ReadQuota _quota = new(server.Settings.ReadsWaitingBytesMax);
    private readonly ReadQuota _polls = ReadQuota.OfPolls(server.Memory.Polls);
    private LogIndex _dispatched;   // The last index whose entry was passed to the machine.
    private LogIndex _applied;
    private ReadId _lastRequest = new(server.Parts.Start.Incarnation);
    private TimeSpan? _lastPoll;
    private TimeSpan? _behindSince;
    private bool _isCatchingUp;

    /// <summary>
    /// Whether long polls or an endpoint's calls read this server's state, so it wants each commit announced
    /// at once.
    /// </summary>
    public bool WantsCommits =>
        server.Now - _lastPoll < 2 * ILongPolling.TimeMax || server.Parts.Start.HasEndpoint?.Invoke() == true;

    /// <summary>Whether a read waits for entries that were not passed to the machine yet.</summary>
    public bool WaitsForEntries => _ahead.Count > 0;

    /// <summary>
    /// Call when a follower has handled a message from its leader. If the follower stays behind, it ends its
    /// long polls, so that their clients get the changes from another server.
    /// </summary>
    public void OnLeaderCommit(LogIndex committed)
    {
        _behindSince = server.State.CommitIndex >= committed ? null : _behindSince ?? server.Now;
        var wasCatchingUp = _isCatchingUp;
        _isCatchingUp = _behindSince is { } since && server.Now - since > server.Settings.ElectionTimeoutMax;
        if (_isCatchingUp && !wasCatchingUp && _lastPoll is not null) server.Parts.Machine.Tell(new EndPolls());
    }

    /// <summary>A new id for a request to the leader, unique across restarts of this server.</summary>
    public ReadId NextRequest() => _lastRequest = _lastRequest.Next;

    /// <returns>Whether the read is accepted. If not, it has been refused as busy.</returns>
    public bool TryAdmit(SendQueries read, IActorRef from, out QueuedRead queued)
    {
        queued = default;
        if (ObstacleTo(read) is { } obstacle)
        {
            server.Refuse(from, read.Batch, RefusalReason.Busy, obstacle);
            return false;
        }

        queued = new QueuedRead(from, read.Batch, read.Payload) { Polls = read.IsLongPoll ? _polls : null };
        if (read.IsLongPoll)
        {
            _lastPoll = server.Now;

            // Check the quota here, too. The sessions have an equal quota, but they stop counting the polls
            // of a client that has left.
            if (_polls.TryTake(QueuedRead.BytesOfPoll(read.Payload.Length))) return true;

            server.Refuse(from, read.Batch, RefusalReason.Busy, _polls.Refusal);
            return false;
        }

        if (_quota.TryTake(read.Payload.Length)) return true;

        server.Refuse(from, read.Batch, RefusalReason.Busy, _quota.Refusal);
        return false;
    }

    /// <summary>Lets the machine answer a read from its current state, which may be stale.</summary>
    public void AnswerStale(SendQueries read, IActorRef from)
    {
        if (TryAdmit(read, from, out var queued)) GiveToMachine(LogIndex.Zero, [queued]);
    }

    /// <summary>Lets the machine answer reads after it has applied the log up to an index.</summary>
    public void Answer(LogIndex index, IReadOnlyList<QueuedRead> reads)
    {
        if (reads.Count == 0) return;

        if (server.MachineHealth.Suspension is not null)
        {
            Refuse(reads);
            return;
        }

        if (_dispatched >= index)
        {
            GiveToMachine(index, reads);
            return;
        }

        // The reads remain valid regardless of the time and of changes of leader, because the index covers
        // everything that was acknowledged before they arrived.
        _ahead.Enqueue((reads, server.Now), index.Value);
    }

    /// <summary>
    /// Like <c>Answer</c>, but holds the answer because the read is not confirmed yet. Pass the result to
    /// <see cref="Release"/>, or refuse it.
    /// </summary>
    public HeldAnswer AnswerAndHold(LogIndex index, QueuedRead read)
    {
        var held = new HeldAnswer(read.From, read.Batch);
        Answer(index, [read with { Held = held }]);
        return held;
    }

    /// <summary>Call when the read of a held answer is confirmed.</summary>
    public void Release(HeldAnswer held)
    {
        // Refuse if the machine is suspended by now, because the answer may come from a wrong state.
        if (server.MachineHealth.Suspension is null) held.OnConfirmed();
        else Refuse(held);
    }

    /// <summary>Call when the entries up to an index were passed to the machine.</summary>
    public void OnDispatched(LogIndex through)
    {
        _dispatched = through;
        while (_ahead.TryPeek(out var waiting, out var index) && index <= through.Value)
        {
            _ahead.Dequeue();
            GiveToMachine(new LogIndex(index), waiting.Reads);
        }
    }

    /// <summary>Call when the machine has applied the entries up to an index.</summary>
    public void OnApplied(LogIndex through) => _applied = through;

    /// <summary>
    /// Call regularly: refuses the reads that have waited for their entries for too long, so that their clients ask another
    /// server.
    /// </summary>
    public void RefuseOverdue()
    {
        if (_ahead.Count == 0) return;

        var byOverdue = _ahead.UnorderedItems.ToLookup(item => server.Now - item.Element.Since >= EntriesTimeout
            || (_isCatchingUp && item.Element.Reads.Any(read => read.Polls is not null)));
        _ahead.Clear();
        _ahead.EnqueueRange(byOverdue[false]);
        foreach (var (waiting, _) in byOverdue[true]) Refuse(waiting.Reads);
    }

    /// <summary>
    /// Refuses accepted reads, because no leader confirms an index for them, its entries do not come, or the machine is suspended.
    /// </summary>
    public void Refuse(IEnumerable<QueuedRead> reads)
    {
        foreach (var read in reads)
        {
            if (read.Polls is { } polls) polls.Return(QueuedRead.BytesOfPoll(read.Payload.Length));
            else _quota.Return(read.Payload.Length);
            if (read.Held is { } held) Refuse(held);
            else Refuse(read.From, read.Batch);
        }
    }

    /// <summary>Refuses the read of a held answer. Its bytes count until the machine has answered or returned it.</summary>
    public void Refuse(HeldAnswer held)
    {
        if (held.TryDiscard()) Refuse(held.Reader, held.Batch);
    }

    /// <summary>Refuses the reads that wait for entries, because the machine is suspended.</summary>
    public void RefuseAhead()
    {
        Refuse(_ahead.UnorderedItems.SelectMany(waiting => waiting.Element.Reads));
        _ahead.Clear();
    }

    private void Refuse(IActorRef reader, long batch)
    {
        var suspension = server.MachineHealth.Suspension;
        server.Refuse(reader, batch, suspension is null ? RefusalReason.NotLeader : RefusalReason.Busy, suspension ?? "");
    }

    // Whether a stale read would see a machine that has no snapshot or entry yet, where all data would look
    // deleted.
    private bool MeetsUnloadedState(SendQueries read) => _dispatched == LogIndex.Zero
        && read is { Consistency: ReadConsistency.Stale, AcceptsUnloadedState: false };

    // Why a read is refused here, so that another server can answer it. An impaired leader keeps its reads,
    // because it transfers leadership by itself.
    private string? ObstacleTo(SendQueries read)
    {
        if (server.MachineHealth.Suspension is { } suspension) return suspension;
        if (MeetsUnloadedState(read))
            return $"{server.Id} has not loaded its state yet: it waits for committed entries from a leader";
        if (server.MachineHealth.IsUnchecked && read.Consistency == ReadConsistency.Stale)
            return $"{server.Id} is replaying its log";
        if (server.View.Current.Leader == server.Id) return null;
        if (server.MachineHealth.IsImpaired)
            return server.MachineHealth.Problem ?? $"{server.Id} is restoring a snapshot";
        if (read.IsLongPoll && _isCatchingUp && server.View.Current.Leader is not null)
            return $"{server.Id} is catching up";

        var needsEntries = read.IsLongPoll || read.Consistency != ReadConsistency.Stale;
        return needsEntries && disk is { State: DiskState.Full } ? $"the disk of {server.Id} is full" : null;
    }

    // The machine's mailbox already contains the entries, so they are applied before the reads.
    private void GiveToMachine(LogIndex index, IReadOnlyList<QueuedRead> reads)
    {
        // A barrier has no query, so it need not wait while the machine applies later entries. It does
        // wait for a restore, which may replace a wrong state.
        if (_applied >= index && reads is [{ From: LocalBarrier barrier, Held: null } read]
            && !server.MachineHealth.IsImpaired)
        {
            _quota.Return(read.Payload.Length);
            barrier.Pass();
            return;
        }

        server.Parts.Machine.Tell(new AnswerQueries(index, reads, _quota));
    }
}
