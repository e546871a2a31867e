using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.State;

/// <summary>
/// The state that a server keeps in every role (figure 2): its durable term, vote and log, and the commit
/// index.
/// </summary>
/// <param name="log">The actor that writes to disk.</param>
/// <param name="clock">The clock.</param>
internal sealed class RaftState(IActorRef log, ITimeProvider clock)
{
    private HardState _hardState;

    /// <summary>The id of the disk on which the log was created.</summary>
    public DiskId Disk { get; private set; }

    public Term Term => _hardState.Term;

    public HardState HardState => _hardState;

    /// <summary>The write that makes the latest term and vote durable.</summary>
    public WriteTicket HardStateWrite { get; private set; }

    public ServerLog Log { get; private set; } = new(new LogTerms(), new MemoryShare("no cache", 0));

    /// <summary>Tracks which writes are durable.</summary>
    public WriteLedger Ledger { get; private set; } = new(LogIndex.Zero);

    public LogIndex CommitIndex { get; private set; }

    /// <summary>The last entry that this server has committed as a leader since its start.</summary>
    public EntryId CommittedAsLeader { get; set; } = EntryId.Zero;

    /// <summary>Whether the server is about to stop, and so never leads again.</summary>
    public bool IsRetired { get; set; }

    /// <summary>
    /// Values read from the snapshot and the log at startup, before the state machine has loaded them.
    /// </summary>
    public (UInt128 StateStart, long LastLoss) Stored { get; set; }

    /// <summary>The last digest that was appended to the log; null if none is known.</summary>
    public LoggedDigest? LatestDigest { get; private set; }

    /// <summary>
    /// The last entry of the latest snapshot that this process has loaded, or of an accepted replay that
    /// changed results. Another release, with different rules, may have applied the commands up to this
    /// entry.
    /// </summary>
    public LogIndex InheritedThrough { get; set; }

    /// <summary>Null unless the data began with a restore from a backup target.</summary>
    public RestoreNote? Restored { get; set; }

    /// <summary>
    /// Whether an entry of this term is committed. Only then does the commit index cover everything that was
    /// acknowledged in earlier terms.
    /// </summary>
    public bool HasCommittedInTerm => ReadRule.KnowsCommitted(Log.Terms, CommitIndex, Term);

    /// <summary>Whether the next term is within the limit, so that the server can campaign.</summary>
    public bool HasNextTerm => Headroom.IsPossible(Term.Next);

    /// <summary>Sets the state that the log has recovered.</summary>
    public void Recover(LogOpened opened, MemoryShare cache)
    {
        Invariant.Holds(opened.HardState.Term >= opened.Last.Term, "the term on disk is at least that of the last entry");

        (Disk, _hardState, LatestDigest) = (opened.Disk, opened.HardState, opened.LatestDigest);
        Log = new ServerLog(new LogTerms(opened.Base, opened.Terms, opened.Last), cache);
        Log.Remember(opened.Tail);
        Ledger = new WriteLedger(opened.Last.Index);
    }

    public void EnterTerm(Term term, ServerId? vote)
    {
        Invariant.Holds(term > Term, "a term never goes back");

        Ledger.DropDeferred();   // The deferred messages are for a leader or candidate of the old term.
        Save(new HardState(term, vote));
    }

    public void Vote(ServerId candidate) => Save(_hardState with { Vote = candidate });

    /// <summary>Writes appended entries to disk.</summary>
    public WriteTicket Write(LogSlice entries)
    {
        for (var i = 0; i < entries.Count; i++)
            if (entries[i].Kind == EntryKind.Digest)
                LatestDigest = LoggedDigest.Decode(entries[i].Payload.Span) ?? LatestDigest;

        var write = Ledger.Submit(entries, clock.MonotonicClock);
        log.Tell(new WriteLog(write, HardState: null, entries));
        return write;
    }

    /// <summary>Compacts the log up to an entry that is in a durable snapshot.</summary>
    /// <param name="base">The last entry to remove.</param>
    /// <param name="keepsEntries">Whether the entries after it remain; otherwise all are removed.</param>
    /// <param name="members">The members to store beside the log, if any.</param>
    public WriteTicket Compact(EntryId @base, bool keepsEntries, KeptMembers? members = null)
    {
        var write = Ledger.SubmitCompaction(@base.Index, keepsEntries, clock.MonotonicClock);
        Log.CompactTo(@base);
        log.Tell(new CompactLog(write, @base, members));
        return write;
    }

    public void Commit(LogIndex through)
    {
        Invariant.Holds(through > CommitIndex, "the commit index never goes back");
        Invariant.Holds(through <= Log.Last.Index, "committed entries are in the log");
        CommitIndex = through;
    }

    /// <summary>Call when a snapshot has replaced all entries up to its last one, which are all committed.</summary>
    public void ResumeFrom(LogIndex snapshot) => CommitIndex = snapshot;

    private void Save(HardState state)
    {
        _hardState = state;
        HardStateWrite = Ledger.Submit(clock.MonotonicClock);
        log.Tell(new WriteLog(HardStateWrite, state, LogSlice.Empty));
    }
}
