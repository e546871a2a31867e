namespace RaftAkka.KeyValue.Data;

/// <summary>The result of a delete.</summary>
/// <param name="Deleted">Whether the key existed. If not, nothing changed.</param>
/// <param name="Revision">The store's revision afterwards.</param>
public readonly record struct DeleteResult(bool Deleted, long Revision);

/// <summary>The result of a compare-and-swap.</summary>
/// <param name="Swapped">
/// Whether the key was as expected, and now has the new value. If not, nothing changed.
/// </param>
/// <param name="Revision">The store's revision afterwards.</param>
/// <param name="Current">The key's revisions afterwards; null if the key does not exist.</param>
/// <param name="CurrentValue">
/// The current value if it was not the expected one. Null after a swap, if the key does not exist, and if the
/// value is larger than <see cref="KeyValueLimits.ResultValueBytesMax"/>. Read such a value with a get.
/// </param>
public readonly record struct CompareAndSwapResult(
    bool Swapped, long Revision, KeyVersion? Current, ReadOnlyMemory<byte>? CurrentValue)
{
    /// <summary>Describes the result without the value.</summary>
    public override string ToString() =>
        $"CompareAndSwapResult {{ Swapped = {Swapped}, Revision = {Revision}, Current = {Current} }}";
}

/// <summary>One page of a list.</summary>
/// <param name="Revision">
/// The store's revision when the page was read. Pages with the same revision show the same state; otherwise
/// the store has changed in between.
/// </param>
/// <param name="Entries">The entries, sorted by the bytes of their keys.</param>
/// <param name="Next">The first key of the next page; null on the last page.</param>
public sealed record KeyValuePage(
    long Revision, IReadOnlyList<KeyValueEntry> Entries, ReadOnlyMemory<byte>? Next)
{
    /// <summary>Describes the first ten entries, without values.</summary>
    public override string ToString() =>
        $"KeyValuePage {{ Revision = {Revision}, Entries = {ResultText.List(Entries)}, Next = {ResultText.Key(Next ?? default)} }}";
}
