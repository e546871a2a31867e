using System.Text;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>
/// The copies of aggregate states that this instance keeps up to date from its local replica, for all
/// classes. The journal's state machine adds each write to its id's copy; any other change to a history drops
/// the copy. Hold <see cref="Gate"/> to call any member other than the replica's callbacks.
/// </summary>
/// <remarks>
/// A full table admits no new id and evicts nothing. Otherwise, if more states were read than fit, each query
/// would cost a load, although the homes have those states in memory.
/// </remarks>
/// <param name="scheduler">Provides the current time.</param>
/// <param name="bytesMax">The budget for all states and their waiting writes.</param>
internal sealed class CopyTable(WorkScheduler scheduler, long bytesMax) : IReplicaWatcher
{
    private const int CopyBytes = 256;

    // Limits concurrent loads. A slow load continues after its queries have gone to the home, so loads could
    // pile up and delay the commands of this instance's own aggregates, which use the same load limiter.
    private const int LoadsMax = 256;

    // A copy that nobody queries is dropped when its unapplied writes exceed its state's size by this many
    // bytes, because reloading is then cheaper than applying them.
    private const int UnreadBytesMax = 1024;

    private static readonly TimeSpan UnreadAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<byte[], StateCopy>.AlternateLookup<ReadOnlySpan<byte>> _copies =
        NameComparer.NewTable<StateCopy>();

    private readonly Dictionary<AggregateType, int> _states = [];
    private TimeSpan _lastSweep = scheduler.Now;
    private int _loads;

    /// <summary>Guards the copies, their queries, and the <see cref="Storing.ReadRounds"/>.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The part of the budget that is used.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size limit of one state, and also of its unapplied writes.</summary>
    public long ShareMax => bytesMax / 8;

    /// <summary>Returns the memory budget for a given heap limit.</summary>
    public static long BytesMaxFor(long heapBytes) => Math.Min(heapBytes / 16, 64 << 20);

    /// <summary>Finds the copy of an id, or adds one that needs a load and <see cref="EndLoad"/>.</summary>
    /// <returns>Null if the id gets no copy now.</returns>
    public StateCopy? Open(EngineServices services, string id)
    {
        Span<byte> name = stackalloc byte[AggregateType.NameBytesMax + AggregateType.IdBytesMax];
        var prefix = Encoding.UTF8.GetBytes(services.Type.Options.IdPrefix, name);
        name = name[..(prefix + Encoding.UTF8.GetBytes(id, name[prefix..]))];
        if (_copies.TryGetValue(name, out var copy)) return copy.Phase == CopyPhase.Current ? copy : null;
        if (_loads >= LoadsMax || Bytes + ShareMax > bytesMax || services.Instance.Loads.IsShortOfMemory)
            return null;

        copy = new StateCopy(services.Type, name.ToArray());
        _copies.Dictionary.Add(copy.Name, copy);
        Bytes += CopyBytes + name.Length;
        _loads++;
        return copy;
    }

    /// <inheritdoc cref="Keep"/>
    public void EndLoad(StateCopy copy, SizedState? next)
    {
        _loads--;
        Keep(copy, next);
    }

    /// <summary>The number of a class's copies that have a state.</summary>
    public int CountOf(AggregateType type) => _states.GetValueOrDefault(type);

    /// <summary>The caller must apply the writes, and then call <see cref="Keep"/>.</summary>
    public ReadOnlyMemory<byte> TakeWrites(StateCopy copy)
    {
        var writes = copy.Writes;
        Bytes -= copy.WritesBytes;
        copy.Writes = default;
        return writes;
    }

    /// <param name="copy">It may have been dropped meanwhile.</param>
    /// <param name="next">Null if this instance cannot compute the state.</param>
    public void Keep(StateCopy copy, SizedState? next)
    {
        if (!copy.IsWatched) return;

        if (next is { } sized && sized.Bytes <= Math.Min(ShareMax, bytesMax - Bytes + copy.Sized.Bytes))
        {
            if (copy.Phase == CopyPhase.Loading) _states[copy.Type] = CountOf(copy.Type) + 1;
            Bytes += sized.Bytes - copy.Sized.Bytes;
            (copy.Phase, copy.Sized) = (CopyPhase.Current, sized);
        }
        else
        {
            Empty(copy, CopyPhase.Declined);
        }
    }

    public void Drop(StateCopy copy)
    {
        if (copy.Phase == CopyPhase.Dropped) return;

        Empty(copy, CopyPhase.Dropped);
        _copies.Dictionary.Remove(copy.Name);
        Bytes -= CopyBytes + copy.Name.Length;
    }

    /// <summary>Drops the copies that no query has used for as long as a home keeps an idle state.</summary>
    public void Sweep()
    {
        var now = scheduler.Now;
        if (now - _lastSweep < AggregateShard.Generation) return;

        _lastSweep = now;
        foreach (var (_, copy) in _copies.Dictionary)
            if (now - copy.LastUse >= AggregateShard.Generation) Drop(copy);
    }

    public void OnStored(StoreDecisions write)
    {
        lock (Gate)
        {
            if (!_copies.TryGetValue(write.Id.Span, out var copy) || !copy.IsWatched) return;

            try
            {
                if (!TryAdd(copy, write)) Drop(copy);
            }
            catch (OutOfMemoryException)
            {
                Drop(copy);
            }
        }
    }

    public void OnChanged(ReadOnlySpan<byte> id)
    {
        lock (Gate)
            if (_copies.TryGetValue(id, out var copy)) Drop(copy);
    }

    public void OnAllChanged() => DropAll();

    /// <summary>Acquires <c>Gate</c> itself.</summary>
    public void DropAll()
    {
        lock (Gate)
            foreach (var (_, copy) in _copies.Dictionary) Drop(copy);
    }

    private bool TryAdd(StateCopy copy, StoreDecisions write)
    {
        using var events = new Packer();
        foreach (var decision in StoredDecision.ReadAll(write.Decisions)) events.Raw(decision.Events.Span);
        if (events.Length == 0) return true;

        var before = copy.Writes;
        var waiting = before.Count + events.Length;
        if (waiting > UnreadBytesMax + copy.Sized.Bytes && scheduler.Now - copy.LastUse >= UnreadAfter)
            return false;

        // Keep all events in one array, so that the garbage collector need not move an object for each write.
        var array = before.Array ?? [];
        if (waiting > array.Length)
        {
            var room = Math.Min(ShareMax, bytesMax - Bytes + array.Length);
            if (waiting > room) return false;

            Array.Resize(ref array, (int)Math.Min(room, Math.Max(waiting, 2L * array.Length)));
            Bytes += array.Length - copy.WritesBytes;
        }

        events.Written.CopyTo(array.AsSpan(before.Count));
        copy.Writes = new(array, 0, waiting);
        return true;
    }

    private void Empty(StateCopy copy, CopyPhase next)
    {
        if (copy.Phase == CopyPhase.Current) _states[copy.Type]--;
        TakeWrites(copy);
        Bytes -= copy.Sized.Bytes;
        (copy.Phase, copy.Sized) = (next, default);
    }
}
