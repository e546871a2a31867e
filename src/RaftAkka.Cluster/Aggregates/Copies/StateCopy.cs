using RaftAkka.Cluster.Aggregates.Storing;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>A state, with an estimate of its size.</summary>
/// <param name="State">Its revision and its snapshot mark are not kept current.</param>
/// <param name="MeasuredBytes">Its serialized size at the last measurement.</param>
/// <param name="AddedBytes">The size of the events since then.</param>
internal readonly record struct SizedState(CommittedState State, long MeasuredBytes, long AddedBytes)
{
    /// <summary>Objects take about so many times the bytes of their serialized form.</summary>
    public const int HeapFactor = 3;

    public long Bytes => (HeapFactor * MeasuredBytes) + AddedBytes;
}

/// <summary>What a <see cref="StateCopy"/> can do. It only moves down this list.</summary>
internal enum CopyPhase
{
    /// <summary>It collects writes, but has no state yet.</summary>
    Loading,

    /// <summary>Its state and its writes together have all events that the replica has applied.</summary>
    Current,

    /// <summary>It has nothing, and keeps this instance from loading the id again for a while.</summary>
    Declined,

    /// <summary>It has left the table, and hears of no more writes.</summary>
    Dropped,
}

/// <summary>One aggregate in the <see cref="CopyTable"/>, which alone changes it.</summary>
internal sealed class StateCopy(AggregateType type, byte[] name)
{
    public AggregateType Type => type;

    /// <summary>The persistence id in UTF-8.</summary>
    public byte[] Name => name;

    public CopyPhase Phase { get; set; }

    public bool IsWatched => Phase is CopyPhase.Loading or CopyPhase.Current;

    /// <summary>The default unless the phase is <see cref="CopyPhase.Current"/>.</summary>
    public SizedState Sized { get; set; }

    /// <summary>The events that wait for the next query. They fill the start of their array.</summary>
    public ArraySegment<byte> Writes { get; set; }

    public int WritesBytes => Writes.Array?.Length ?? 0;

    public TimeSpan LastUse { get; set; }
}
