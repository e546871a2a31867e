using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.KeyValue;

/// <summary>
/// A replicated key-value store, sorted by the bytes of the keys. Every command that changes something increases the store's
/// revision by one. Deleting a missing key and a failed compare-and-swap change nothing. Earlier revisions can be read for a while
/// (<see cref="KeyValueSettings"/>). Use <see cref="KeyValueClient"/> to access it. Invalid requests, and requests beyond <see
/// cref="KeyValueLimits"/>, get a result that says so.
/// </summary>
public sealed partial class KeyValueMachine
    : IStateMachine, IManagedState, ITimedMachine, IStateDigest, IBuiltInMachine, IGuardedMachine
{
    // After this many leases and keys, the other overdue leases wait for the next tick, so that requests run in between.
    private const int ExpiredPerTickMax = 10_000;

    private const long RevisionsSkippedWithoutClock = 1L << 40;

    private readonly WaitingWatches _watches = new();
    private readonly StoreShares _shares = new(MemoryPlan.ProcessHeap);
    private KeyValueState _state = new();
    private volatile bool _hasSkippedCommand;

    /// <summary>Creates an empty store.</summary>
    public KeyValueMachine() => Replace(_state);

    /// <inheritdoc/>
    public TimeSpan? NextTick => _state.Leases.NextTick;

    /// <inheritdoc/>
    public string DigestFormat => CanonicalState.Format;

    StateKind IBuiltInMachine.Kind => StateKind.Store;

    bool IBuiltInMachine.HasSkippedCommand => _hasSkippedCommand;

    IKeyPolicy IGuardedMachine.Policy => KeyValuePolicy.Instance;

    bool IGuardedMachine.RequiresLogin => _state.Records.RequiresLogin;

    string IGuardedMachine.LoginRefusal => RecordTable.LoginRefusal;

    long IManagedState.PlannedMemoryLimit { get; set; }

    IReadOnlyList<MemoryShare> IManagedState.Shares => _shares.All;

    StateUsage IManagedState.Usage => new(
        Count, _state.Bytes, _state.Settings.StoreBytesMax is < long.MaxValue and var limit ? limit : null,
        _state.HistoryBytes, _state.Memory, _state.MemoryLimit);

    /// <summary>The number of changes to the store.</summary>
    internal long Revision => _state.Revision;

    /// <summary>The number of keys.</summary>
    internal int Count => _state.Count;

    /// <summary>
    /// Counters for the live page. Any thread may read them: each is one field, but together they are not a
    /// consistent snapshot.
    /// </summary>
    internal (long Revision, int Keys, long Bytes, int Leases, int Watches) Counters =>
        (Revision, Count, _state.Bytes, _state.Leases.Count, _watches.Count);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        if (command.FeatureLevel > Request.FeatureLevelMax) throw UnknownFeatureLevel(command);
        if (command.IsFromLeader) return Apply(LeaderCommand.Decode(command.Body.Span)!.Value);

        _state.Time = command.Time.UtcTicks;
        var body = command.Body.Span;
        if (command.IsFromFirstRelease && FirstReleaseLimits.RefusalOf(body) is { } refusal)
            return Reply.Refused(refusal);

        // The leader that logged this command was too old to know it. Reject it, as servers of that version
        // do.
        if (Request.ClaimedLevelOf(body) > command.FeatureLevel) return SkipUndecodable();
        if (RecordChange.Decode(body) is { } change) return change.ApplyTo(_state);
        if (Guard.Remove(ref body)?.RefusalOf(body, _state) is { } unmet) return unmet;
        if (Request.TryDecodePut(body, out var key, out var value)) return Put(key, value);

        if (!Request.TryDecode(body, out var request)) return SkipUndecodable();
        if (request.Kind == RequestKind.Hash) return Reply.Refused(ReplyStatus.Malformed);
        if (request.Dialect != Dialect.Native) _state.OpenForEtcd();
        if (request.Lease is { } lease) return new LeaseScope(_state, request.Key.ToArray()).Apply(lease, request.Dialect);

        switch (request.Kind)
        {
            case RequestKind.Transaction:
                // Bound reads by OpenedAt: servers that started from different snapshots may differ in
                // earlier history.
                var earliest = Math.Max(_state.EarliestRevision, _state.Etcd?.OpenedAt ?? 0);
                return new TransactionRun(_state, request.Dialect, earliest).Execute(request.Transaction!);
            case RequestKind.Watch when request.Watch.IsRunning:
                return Reply.Refused(ReplyStatus.Malformed);   // As on servers that do not know the flag.
            case RequestKind.Compact:
                return request.Dialect == Dialect.Etcd ? CompactAsEtcd(request.Revision) : Compact(request.Revision);
            case RequestKind.Configure:
                _state.Configure(request.Settings!);
                return Reply.Revision(Revision);
        }

        var sizes = TransactionRules.CheckSizes(
            request.Key.Length, request.ExpectedValue.Length + (long)request.Value.Length);
        if (sizes != ReplyStatus.Done) return Reply.Refused(sizes);

        return request.Kind switch
        {
            RequestKind.Delete => Delete(request),
            RequestKind.SwapIfValue => SwapIfValue(request),
            RequestKind.SwapIfRevision => SwapIfRevision(request),
            _ => Reply.Refused(ReplyStatus.Malformed),
        };
    }

    /// <inheritdoc/>
    public void Tick(TimeSpan elapsed, DateTimeOffset time)
    {
        _state.Time = time.UtcTicks;
        _state.Leases.Tick(elapsed);
        for (var expired = 0; expired < ExpiredPerTickMax && _state.Leases.Overdue is { } lease;)
        {
            expired += 1 + lease.KeyCount;
            _state.Revoke(lease);
        }
    }

    /// <inheritdoc/>
    public ISnapshotSource CaptureSnapshot() => new StateSnapshot(_state.Capture(), _state.Leases.Capture());

    /// <inheritdoc/>
    public ISnapshotSource CaptureDigest() => new CanonicalState(_state.Capture(), _state.Leases.Capture());

    /// <inheritdoc/>
    public void Restore(Stream snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);

        // Frees the old state first, so that the heap never has to hold both.
        Replace(new KeyValueState());
        Replace(SnapshotReader.Read(snapshot));
    }

    internal KeyValueState State => _state;

    // In every snapshot format, the revision follows the first byte.
    long IManagedState.NumberAfterLoss(long now, UInt128 stateStart, long lastLoss) =>
        RevisionClock.At(now, Math.Max(long.CreateTruncating(stateStart >> 8), lastLoss));

    string IManagedState.DescribeFilling(long? capacity)
    {
        IManagedState store = this;
        if (capacity is { } own)
            return $"the store takes {Size(_state.Memory)} of memory, this server has room for {Size(own)}, "
                + "and no limit stops it there. Delete keys, give the server more memory, or set a lower "
                + "limit with 'raftakka store set'";

        var (used, limit) = store.Usage.Quota(store.PlannedMemoryLimit);
        return $"the store has {Size(used)}, and refuses new data at {Size(limit ?? 0)}. "
            + (store.Usage.BytesMax is null
                ? "Delete keys, or give every voter more memory"
                : "Delete keys, or raise the limit with 'raftakka store set'");

        static string Size(long bytes) => bytes < 10 << 20 ? $"{bytes} bytes" : $"{bytes >> 20} MiB";
    }

    private byte[] Apply(LeaderCommand command)
    {
        // Skip to the command's number, which is from the RevisionClock, and so ahead of all lost revisions.
        // The fixed step is only for a clock that is behind, because it repeats revisions if one backup is
        // restored twice.
        if (command.Kind == LeaderCommandKind.LimitMemory) _state.MemoryLimit = command.Number;
        else Replace(_state.SkipTo(command.Number > Revision ? command.Number : Revision + RevisionsSkippedWithoutClock));
        return [];
    }

    private byte[] SkipUndecodable()
    {
        _hasSkippedCommand = true;
        return Reply.Refused(ReplyStatus.Malformed);
    }

    private byte[] Quota()
    {
        IManagedState store = this;
        return QuotaCodec.Write(Revision, store.Usage.Quota(store.PlannedMemoryLimit));
    }

    private byte[] Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var status = TransactionRules.CheckSizes(key.Length, value.Length);
        if (status != ReplyStatus.Done) return Reply.Refused(status);

        var current = _state.Find(key, out var place);
        return HasRoomFor(key, value, current)
            ? Reply.Put(Put(key, value, current, place))
            : Reply.Refused(ReplyStatus.StoreFull);
    }

    private KeyVersion Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, StoredEntry? current, EntryTree.Place place)
    {
        var version = _state.Put(key, value, current, place);
        _state.Commit();
        return version;
    }

    private bool HasRoomFor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, StoredEntry? current) =>
        _state.HasRoomFor(Footprint.Of(key.Length, value.Length) - Footprint.Of(current));

    private byte[] Delete(in Request request)
    {
        var current = _state.Find(request.Key);
        if (current is { } entry) _state.Delete(entry);
        _state.Commit();
        return Reply.Delete(current is not null, Revision);
    }

    private byte[] Compact(long revision)
    {
        if (revision > Revision) return Reply.Refused(ReplyStatus.FutureRevision);

        _state.Erase(revision);
        return Reply.Revision(Revision);
    }

    // Only earlier compaction requests count as compacted, so a client's request succeeds even if the store
    // has already dropped more history by itself.
    private byte[] CompactAsEtcd(long revision)
    {
        var etcd = _state.Etcd!.Value;
        if (revision <= etcd.CompactedAt) return Reply.Compacted(etcd.CompactedAt);
        if (revision > Revision) return Reply.Refused(ReplyStatus.FutureRevision);

        // Compact to revision - 1, so that a watch can still begin with the revision's own changes.
        _state.Etcd = etcd with { CompactedAt = revision };
        return Compact(revision - 1);
    }

    private byte[] SwapIfValue(in Request request)
    {
        var current = _state.Find(request.Key, out var place);
        var isAsExpected = request.ExpectsValue
            ? current is { } entry && request.ExpectedValue.SequenceEqual(entry.Value)
            : current is null;
        return isAsExpected ? Swap(request, current, place) : Reply.NotSwapped(Revision, current);
    }

    private byte[] SwapIfRevision(in Request request)
    {
        var current = _state.Find(request.Key, out var place);
        var isAsExpected = request.ExpectedModRevision == (current?.Version.ModRevision ?? 0);
        return isAsExpected ? Swap(request, current, place) : Reply.NotSwapped(Revision, current);
    }

    private byte[] Swap(in Request request, StoredEntry? current, EntryTree.Place place)
    {
        if (!HasRoomFor(request.Key, request.Value, current)) return Reply.Refused(ReplyStatus.StoreFull);

        var version = Put(request.Key, request.Value, current, place);
        return Reply.Swapped(Revision, version);
    }
}
