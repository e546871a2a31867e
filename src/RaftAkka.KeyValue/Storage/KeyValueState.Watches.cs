namespace RaftAkka.KeyValue.Storage;

// What watches need.
internal sealed partial class KeyValueState
{
    /// <summary>The watches that hear of each revision; null for a captured state.</summary>
    public WaitingWatches? Watches { get; set; }

    /// <summary>The revision of a key's last change; 0 if the history has none and the key does not exist.</summary>
    public long LastRevisionOf(ReadOnlySpan<byte> key) => (_entries.Find(key) ?? _deleted.Find(key))?.Version.ModRevision ?? 0;

    /// <summary>The position of the last change of a key that has one in the history.</summary>
    public long LastChangeOf(ReadOnlySpan<byte> key) => (_entries.Find(key) ?? _deleted.Find(key))!.Value.LastChange;
}
