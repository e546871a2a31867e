using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>How a leader replicates to a follower.</summary>
internal enum PeerMode
{
    /// <summary>The leader searches for the last entry at which the logs agree, with one message at a time.</summary>
    Probing,

    /// <summary>
    /// The logs agree up to a known entry. The leader sends the later entries, up to a window ahead of the
    /// follower's replies.
    /// </summary>
    Pipelining,

    /// <summary>
    /// The leader sends a snapshot, because its log starts after the entries that the follower needs.
    /// </summary>
    Installing,
}

/// <summary>The replication state of one follower.</summary>
/// <param name="peer">The follower.</param>
/// <param name="last">The leader's last entry.</param>
/// <param name="now">The current time.</param>
internal sealed class PeerProgress(ServerId peer, LogIndex last, TimeSpan now)
{
    private readonly FollowerContact _contact = new(now);

    public ServerId Peer { get; } = peer;

    /// <summary>The next index to send (figure 2, <c>nextIndex</c>).</summary>
    public LogIndex Next { get; private set; } = last.Next;

    /// <summary>The last index that is durable on the follower (figure 2, <c>matchIndex</c>).</summary>
    public LogIndex Match { get; private set; }

    /// <summary>The follower's latest acceptance, which also describes its state machine.</summary>
    public AppendAccepted? Report { get; set; }

    /// <summary>The last entry that the follower's state machine is known to have applied.</summary>
    public LogIndex Applied => Report?.Applied ?? LogIndex.Zero;

    /// <summary>Whether the follower has accepted an append in this term, and rejected none since.</summary>
    public bool HasReported => Report is { Release: not ReleaseLevel.Unknown };

    /// <summary>The follower's memory for its state machine; null until it accepts an append.</summary>
    public long? Capacity => Report?.Capacity;

    /// <inheritdoc cref="AppendAccepted.Backlog"/>
    public int Backlog => Report?.Backlog ?? 0;

    /// <summary>How the follower's state compares with that of the other servers.</summary>
    public ReplicaState Replica => Report?.Replica ?? ReplicaState.Unknown;

    public PeerMode Mode { get; private set; } = PeerMode.Probing;

    /// <summary>
    /// Whether probes are empty heartbeats, because the entry at <see cref="Next"/> is too large for a probe.
    /// </summary>
    public bool ProbesWithoutEntries { get; set; }

    /// <summary>The unacknowledged entries, and the commit index that was sent.</summary>
    public SendWindow Window { get; } = new();

    /// <summary>The snapshot that is being sent; null unless <see cref="PeerMode.Installing"/>.</summary>
    public InstallProgress? Install { get; private set; }

    /// <summary>The time of the follower's last sign of life in this term.</summary>
    public TimeSpan LastHeard => _contact.LastHeard;

    public bool HasAnswered => _contact.HasAnswered;

    /// <summary>The time of the last message to the follower; long ago if there was none.</summary>
    public TimeSpan LastSent => _contact.LastSent;

    /// <summary>The suspicion that the follower has lost acknowledged entries; null if there is none.</summary>
    public RollbackDoubt? Doubt { get; private set; }

    /// <summary>The catch-up progress of a learner; null for others.</summary>
    public CatchUp? CatchUp { get; set; }

    /// <summary>
    /// Whether the follower is a removed member, which still gets the log so that it learns of its removal.
    /// </summary>
    public bool IsBeingRemoved { get; set; }

    /// <summary>
    /// The index after which the follower still needs the log: its last matching entry, or the last entry of
    /// the snapshot that it is receiving. Null if the follower is silent, or if its transfer is stuck, so
    /// that it will get the newest snapshot.
    /// </summary>
    public LogIndex? NeedsLogAfter(TimeSpan now, TimeSpan timeout)
    {
        if (Install is { } install) return install.IsStuck(now, timeout) ? null : install.Snapshot.Last.Index;
        return now - LastHeard < timeout ? Match : null;
    }

    /// <summary>Whether more entries may be sent now.</summary>
    public bool HasRoom(int entriesMax, int bytesMax) => Mode switch
    {
        PeerMode.Probing => Window.IsEmpty && !ProbesWithoutEntries,
        PeerMode.Pipelining => Window.HasRoom(entriesMax, bytesMax),
        _ => false,
    };

    public void OnSent(LogSlice entries, LogIndex commit, TimeSpan now)
    {
        _contact.OnSent(entries, now);
        Window.OnAnnounced(commit);
        if (entries.IsEmpty) return;

        Window.OnSent(entries);
        if (Mode == PeerMode.Pipelining) Next = entries.Last.Index.Next;
    }

    /// <inheritdoc cref="FollowerContact.MayBeReceiving"/>
    public bool MayBeReceiving(TimeSpan now) => _contact.MayBeReceiving(now);

    public void OnHeard(TimeSpan now) => _contact.OnAnswer(now);

    /// <summary>
    /// Call while the connection to the follower is busy. The bytes in transit may include a snapshot's next
    /// chunk.
    /// </summary>
    public void OnReceiving(TimeSpan now)
    {
        if (_contact.OnBusy(now)) Install?.OnReceiving(now);
    }

    /// <summary>Call when the follower's log agrees up to an index.</summary>
    /// <returns>Whether this is new information.</returns>
    public bool OnAccepted(LogIndex matched)
    {
        switch (Mode)
        {
            case PeerMode.Probing:
                // A probe does not advance Next, so its entries are sent again unless this answer
                // acknowledges them. If they remained in the window, lost ones could fill it forever.
                Window.Clear();
                break;
            case PeerMode.Installing:
                Next = LogIndex.Max(Match, matched).Next;
                break;
        }

        (Mode, Install) = (PeerMode.Pipelining, null);
        _contact.OnAcknowledged(matched);
        if (matched <= Match) return false;

        Match = matched;
        Next = LogIndex.Max(Next, matched.Next);
        Window.OnAcknowledged(matched);
        return true;
    }

    /// <summary>Call when the follower does not have the entry before the sent ones.</summary>
    /// <param name="rejected">The index of that entry.</param>
    /// <param name="next">The next index to try, derived from the leader's log and the follower's answer.</param>
    /// <returns>Whether this is new information; false for an answer to an older probe.</returns>
    public bool OnRejected(LogIndex rejected, LogIndex next)
    {
        // An entry that matched once cannot conflict later, and during probing only the answer to the latest
        // probe counts. During a snapshot installation the leader already knows that entries are missing.
        if (rejected <= Match || (Mode == PeerMode.Probing && rejected != Next.Previous)) return false;
        if (Mode == PeerMode.Installing) return false;

        Next = LogIndex.Max(Match.Next, LogIndex.Min(next, rejected));
        StartProbing();
        return true;
    }

    /// <summary>
    /// Call when the follower rejects an entry that it had acknowledged. The rejection may just be delayed,
    /// so the replies to later rounds decide whether the follower has lost entries.
    /// </summary>
    public void StartDoubting(ReadRound round) => Doubt = new RollbackDoubt(round, Match);

    public void EndDoubt() => Doubt = null;

    /// <summary>Call when the follower has lost acknowledged entries.</summary>
    public void OnRolledBack()
    {
        (Match, Doubt, Install) = (LogIndex.Zero, null, null);
        StartProbing();
    }

    /// <summary>Call when the leader starts to send a snapshot instead of entries.</summary>
    public void StartInstalling(StoredSnapshot snapshot, TimeSpan now)
    {
        (Mode, Install) = (PeerMode.Installing, new InstallProgress(snapshot, now));
        Window.Clear();
    }

    // Ignores all unanswered messages. The next message probes again.
    private void StartProbing()
    {
        (Mode, ProbesWithoutEntries) = (PeerMode.Probing, false);
        Window.Clear();
    }
}
