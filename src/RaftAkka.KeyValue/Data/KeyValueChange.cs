namespace RaftAkka.KeyValue.Data;

/// <summary>The kind of a change.</summary>
public enum ChangeKind
{
    /// <summary>The key was created, or its value was replaced.</summary>
    Put,

    /// <summary>The key was deleted.</summary>
    Delete,
}

/// <summary>A change of one key.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Entry">
/// The key with its new value. A deleted key has an empty value, version 0, and the revision that deleted it as its mod revision.
/// </param>
/// <param name="Previous">
/// The entry before the change; null if the key did not exist, or if the watch does not return it (<see
/// cref="WatchQuery.WithPrevious"/>).
/// </param>
public sealed record KeyValueChange(ChangeKind Kind, KeyValueEntry Entry, KeyValueEntry? Previous = null)
{
    /// <summary>The store's revision that made the change. All changes of a transaction have the same one.</summary>
    public long Revision => Entry.ModRevision;

    /// <summary>Whether the key was deleted.</summary>
    public bool IsDelete => Kind == ChangeKind.Delete;

    /// <summary>The key as text. Invalid UTF-8 becomes U+FFFD.</summary>
    public string KeyText => Entry.KeyText;

    /// <summary>The new value as text; empty for a deleted key.</summary>
    public string ValueText => Entry.ValueText;

    /// <summary>Describes the change without the value, which may be large or confidential.</summary>
    public override string ToString() => $"KeyValueChange {{ Kind = {Kind}, Entry = {Entry} }}";
}

/// <summary>All changes of one revision that a watch returns.</summary>
/// <param name="Revision">The revision. To continue later, begin a watch with the next one (<see cref="WatchQuery.From"/>).</param>
/// <param name="Changes">
/// The changes in the order of the transaction. Empty if the watch only reports that there is nothing new up to this revision (<see
/// cref="WatchQuery.WithProgress"/>).
/// </param>
public sealed record RevisionChanges(long Revision, IReadOnlyList<KeyValueChange> Changes)
{
    /// <summary>Describes the first ten changes, without values.</summary>
    public override string ToString() =>
        $"RevisionChanges {{ Revision = {Revision}, Changes = {ResultText.List(Changes)} }}";
}
