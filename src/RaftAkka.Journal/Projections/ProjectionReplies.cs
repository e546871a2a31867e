using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>The token owns the worker's slices.</summary>
/// <param name="After">The offset after which the worker continues.</param>
/// <param name="FollowsLoss">Whether this claim has cleared <see cref="ProjectionRecord.HasLoss"/>.</param>
internal sealed record SlicesClaimed(long After, bool FollowsLoss) : JournalReply
{
    /// <summary>Whether the journal accepts <see cref="StoreOffset.Handled"/>.</summary>
    public bool WantsList { get; init; }
}

/// <summary>
/// The offset is stored, and the next one should be sent with <see cref="StoreOffset.Handled"/>.
/// </summary>
internal sealed record StoredUnlisted : JournalReply;

/// <summary>
/// After a reset, effects need <see cref="StoreOffset.Handled"/>. Only a worker of 0.8.0 gets this, because a
/// reset ends all claims.
/// </summary>
internal sealed record ListMissing : JournalRefusal;

/// <summary>The journal has no such projection, or an unfinished import hides it.</summary>
internal sealed record UnknownProjection : JournalRefusal;

/// <summary>The journal already has the maximum number of projections.</summary>
internal sealed record TooManyProjections : JournalRefusal;

/// <summary>The token does not own the slices: the worker is replaced, paused or removed.</summary>
internal sealed record NotOwner : JournalRefusal;

/// <summary>The offset is beyond the journal's end, or was lost.</summary>
internal sealed record UnknownOffset : JournalRefusal;

/// <summary>The projection has no event at that offset, or has handled it.</summary>
internal sealed record NotPending : JournalRefusal;

/// <summary>The projection has not reached that event: it is still at or before this offset.</summary>
internal sealed record NotReached(long Offset) : JournalRefusal;

/// <summary>An event is emitted to an id that has no sequence numbers left.</summary>
internal sealed record NumbersUsedUp(ReadOnlyMemory<byte> Id) : JournalRefusal;

/// <summary>A page of one worker's events.</summary>
/// <param name="Reached">The page has all of the worker's events after the query's offset, up to
/// here.</param>
/// <param name="LastOffset">The offset of the journal's last event.</param>
/// <param name="Passed">The number of other workers' events that the server has passed over.</param>
/// <param name="Items">The events, as in a <see cref="Page"/>.</param>
internal sealed record SlicePage(long Reached, long LastOffset, long Passed, ReadOnlyMemory<byte> Items)
{
    /// <summary>These pages are large, because workers must keep up with all writers.</summary>
    public const int BytesMax = 1024 * 1024;

    /// <summary>A worker stores its offset once it has skipped this many events of other workers.</summary>
    public const int PassedMax = 256;

    public IEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadItems() => Page.ReadItems(Items);
}

/// <summary>Keys and values, each with a length prefix.</summary>
internal sealed record PairPage(ReadOnlyMemory<byte> Bytes)
{
    /// <summary>A page of at least this size is full, so the list may continue on another page.</summary>
    public const int FullBytes = 1024 * 1024;

    public List<(byte[] Key, byte[] Value)> ReadPairs()
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        for (var fields = new Unpacker(Bytes.Span); fields.HasMore;)
            pairs.Add((fields.Bytes(ushort.MaxValue).ToArray(), fields.Bytes().ToArray()));
        return pairs;
    }
}

/// <summary>The progress of a projection, or of one of its workers.</summary>
/// <param name="Record">The projection.</param>
/// <param name="Offset">All events up to this offset are handled.</param>
/// <param name="LastOffset">The journal's last offset.</param>
/// <param name="PendingTicks">The timestamp of the event after <c>Offset</c>, if there is one.</param>
internal sealed record ProjectionProgress(
    ProjectionRecord Record, long Offset, long LastOffset, long PendingTicks);
