using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// The checks' own record of a server's writes and of the log's acknowledgements. It survives the server's
/// crashes.
/// </summary>
internal sealed class ServerShadow(ServerId server, Func<LogIndex, EntryStamp> committed)
{
    private readonly Queue<Pending> _pending = new();
    private readonly List<ShadowLog> _lostWithDisks = [];
    private LogIndex _recoveredBase;   // Where the log began at the start; 0 once a snapshot reaches there.
    private long _heard;   // The last write that was acknowledged to the running server.

    public ServerId Server => server;

    /// <summary>The log as the running server has it in memory.</summary>
    public ShadowLog Submitted { get; private set; } = new();

    /// <summary>The hard state as the running server has it in memory.</summary>
    public HardState State { get; private set; }

    /// <summary>The log that must be on disk.</summary>
    public ShadowLog Durable { get; private set; } = new();

    /// <summary>
    /// The durable log at the time of each loss of data on disk. Acknowledgements from before a loss may
    /// still be in flight.
    /// </summary>
    public IReadOnlyList<ShadowLog> LostWithDisks => _lostWithDisks;

    /// <summary>The hard state as it was promised to be on disk.</summary>
    public HardState DurableState { get; private set; }

    /// <summary>The latest term in which the server promised something that it must remember.</summary>
    public Term PromisedIn { get; private set; }

    /// <summary>How often the server has recovered.</summary>
    public int Recoveries { get; private set; }

    /// <summary>The last index that the running server has passed to its state machine.</summary>
    public LogIndex Fed { get; set; }

    /// <summary>The newest snapshot that was promised to be on disk.</summary>
    public EntryId Snapshot { get; private set; }

    /// <summary>The snapshot that the running server found at its start.</summary>
    public EntryId StartsFrom { get; set; }

    /// <summary>Whether an entry was compacted, and the running server has no snapshot of it yet.</summary>
    public bool HasLost(LogIndex index) => _recoveredBase >= index && StartsFrom.Index < index;

    /// <summary>The bytes of entries that are on their way to the disk.</summary>
    public long WaitingBytes => _pending.Sum(write => (long)write.Entries.RecordBytes);

    /// <summary>
    /// The sizes of the current term's entries that the state machine has not received yet.
    /// </summary>
    public (long Total, int Largest) UnfedBytes
    {
        get
        {
            var bytes = (Total: 0L, Largest: 0);
            for (var index = Submitted.LastIndex; index > Fed && Submitted.At(index) is { } stamp; index = index.Previous)
            {
                if (stamp.Term != State.Term) break;
                bytes = (bytes.Total + stamp.RecordBytes, Math.Max(bytes.Largest, stamp.RecordBytes));
            }

            return bytes;
        }
    }

    /// <summary>Call when the server learns that writes are durable.</summary>
    /// <returns>The number of newly acknowledged writes.</returns>
    public long Hear(LogWritten written)
    {
        var news = Math.Max(0, written.Through.Value - _heard);
        _heard += news;
        return news;
    }

    /// <summary>A copy of the current state.</summary>
    public ServerShadow Copy()
    {
        var copy = new ServerShadow(server, committed);
        copy.Take(this);
        return copy;
    }

    /// <summary>Call when the server's disk was reset to an earlier state.</summary>
    public void RollBackTo(ServerShadow before)
    {
        _lostWithDisks.Add(Durable);
        Take(before);
    }

    /// <summary>Call when the log has lost its last records. Term and vote must have survived.</summary>
    public void LoseEnd(LogOpened opened, Func<EntryId, EntryStamp> stampOf)
    {
        _lostWithDisks.Add(Durable);
        Durable = new ShadowLog();
        Durable.CompactTo(opened.Base, committed);
        var terms = new LogTerms(opened.Base, opened.Terms, opened.Last);
        for (var index = opened.Base.Index.Next; index <= opened.Last.Index; index = index.Next)
            Durable.Append(index, stampOf(new EntryId(terms.TermAt(index)!.Value, index)));
    }

    public void Store(EntryId snapshot)
    {
        if (snapshot.Index > Snapshot.Index) Snapshot = snapshot;
        if (snapshot.Index >= _recoveredBase) _recoveredBase = LogIndex.Zero;
    }

    public void Promise(Term term)
    {
        if (term > PromisedIn) PromisedIn = term;
    }

    public void Submit(WriteLog write)
    {
        _pending.Enqueue(new Pending(write.Ticket, write.HardState, write.Entries, null));
        Submitted.Append(write.Entries);
        if (write.HardState is { } state) State = state;
    }

    public void Submit(CompactLog compact)
    {
        _pending.Enqueue(new Pending(compact.Ticket, null, LogSlice.Empty, compact.Base));
        Submitted.CompactTo(compact.Base, committed);
    }

    public void Confirm(LogWritten written)
    {
        while (_pending.TryPeek(out var write) && write.Ticket <= written.Through)
        {
            _pending.Dequeue();
            Durable.Append(write.Entries);
            if (write.HardState is { } state) DurableState = state;
            if (write.Base is { } @base) Durable.CompactTo(@base, committed);
        }
    }

    /// <summary>
    /// Whether this is a valid result of recovery: all acknowledged writes, and any prefix of the pending
    /// ones. On a full disk, a compaction may have been written before writes that were queued earlier.
    /// </summary>
    public bool MayRecover(LogOpened opened)
    {
        if (MayRecover(opened, new ShadowLog(Durable))) return true;

        var ahead = _pending.Where(write => write.Base?.Index <= Durable.LastIndex).Select(write => write.Base!.Value);
        return ahead.Any(@base =>
        {
            var log = new ShadowLog(Durable);
            log.CompactTo(@base, committed);
            return MayRecover(opened, log);
        });
    }

    private bool MayRecover(LogOpened opened, ShadowLog log)
    {
        var terms = new LogTerms(opened.Base, opened.Terms, opened.Last);
        var state = DurableState;
        if (IsIt()) return true;

        foreach (var write in _pending)
        {
            // A write has several records, of which a crash may leave a prefix. The hard state may be written
            // before or after the entries.
            var (before, after) = (state, write.HardState ?? state);
            state = after;
            if (write.Base is { } @base) log.CompactTo(@base, committed);
            if (IsIt()) return true;
            foreach (var entry in write.Entries)
            {
                log.Append(entry);
                state = before;
                if (IsIt()) return true;
                state = after;
                if (IsIt()) return true;
            }
        }

        return false;

        // The control file's copy of the term and vote may have become durable before earlier entries did.
        bool IsIt() => log.Matches(terms, opened.Tail) && (state == opened.HardState
            || (opened.Doubt == opened.HardState.Term && _pending.Any(write => write.HardState == opened.HardState)));
    }

    public void Recover(LogOpened opened)
    {
        _recoveredBase = opened.Base.Index;
        // Pending writes may have survived or not, so the recovered state counts from now on.
        var found = new LogTerms(opened.Base, opened.Terms, opened.Last);
        var stamps = new ShadowLog(Durable);
        stamps.CompactTo(opened.Base, committed);
        foreach (var write in _pending)
            foreach (var entry in write.Entries)
                if (entry.Index > opened.Base.Index && found.Holds(entry.Id)) stamps.Append(entry);
        foreach (var entry in opened.Tail)
            if (!stamps.Holds(entry)) stamps.Append(entry);

        (Durable, DurableState) = (stamps, opened.HardState);
        (Submitted, State) = (new ShadowLog(stamps), opened.HardState);
        (Fed, _heard) = (LogIndex.Zero, 0);
        Recoveries++;
        _pending.Clear();
    }

    /// <summary>The server got an empty disk.</summary>
    public void Wipe()
    {
        _lostWithDisks.Add(Durable);
        (Durable, DurableState, Submitted, State) = (new ShadowLog(), default, new ShadowLog(), default);
        (PromisedIn, Fed, Snapshot) = (Term.Zero, LogIndex.Zero, EntryId.Zero);
        _pending.Clear();
    }

    private void Take(ServerShadow other)
    {
        (Submitted, State) = (new ShadowLog(other.Submitted), other.State);
        (Durable, DurableState) = (new ShadowLog(other.Durable), other.DurableState);
        (PromisedIn, Snapshot, Fed, Recoveries) = (other.PromisedIn, other.Snapshot, other.Fed, other.Recoveries);
        _pending.Clear();
        foreach (var write in other._pending) _pending.Enqueue(write);
    }

    private sealed record Pending(WriteTicket Ticket, HardState? HardState, LogSlice Entries, EntryId? Base);
}
