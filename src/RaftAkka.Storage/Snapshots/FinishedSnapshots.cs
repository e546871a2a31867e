using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// Gives finished snapshots their file names, and knows which snapshot each name stands for. A name has only
/// the last entry, but two servers may write different bytes for that entry. Several threads use this object.
/// </summary>
/// <remarks>
/// Files from before the start need no record: the server has reached their entries, and so receives no
/// snapshot of them, or it could not read them, and needs their replacement.
/// </remarks>
internal sealed class FinishedSnapshots
{
    private readonly Lock _lock = new();
    private readonly Dictionary<EntryId, StoredSnapshot> _named = [];

    /// <summary>The finished snapshot of an entry; null if there is none, or if its file is gone.</summary>
    public StoredSnapshot? Find(IDisk disk, EntryId last)
    {
        using var held = _lock.EnterScope();
        return _named.TryGetValue(last, out var snapshot) && disk.List().Contains(SnapshotFileNames.Of(last))
            ? snapshot
            : null;
    }

    /// <summary>
    /// Names a snapshot of the server's own state. It replaces a file of the same entry, which the server has
    /// either found damaged, or has received too late to use it.
    /// </summary>
    public void NameOwn(IDisk disk, string file, StoredSnapshot snapshot)
    {
        using var held = _lock.EnterScope();
        Name(disk, file, snapshot);
    }

    /// <summary>Names a received snapshot, unless its entry has one, which may be in use.</summary>
    /// <returns>That earlier snapshot; null if the received one has got the name.</returns>
    public StoredSnapshot? NameReceived(IDisk disk, string file, StoredSnapshot snapshot)
    {
        using var held = _lock.EnterScope();
        var earlier = Find(disk, snapshot.Last);
        if (earlier is null) Name(disk, file, snapshot);
        return earlier;
    }

    /// <summary>Whether a snapshot's name now stands for other bytes.</summary>
    public bool IsReplaced(StoredSnapshot snapshot)
    {
        using var held = _lock.EnterScope();
        return _named.TryGetValue(snapshot.Last, out var named)
            && (named.Bytes, named.Checksum) != (snapshot.Bytes, snapshot.Checksum);
    }

    /// <summary>Opens the file of this very snapshot.</summary>
    /// <exception cref="DiskException">The file cannot be opened, or was replaced.</exception>
    public IDiskFile Open(IDisk disk, StoredSnapshot snapshot)
    {
        using var held = _lock.EnterScope();
        return IsReplaced(snapshot)
            ? throw new DiskException($"a new file has replaced the {snapshot}", DiskFailure.NotFound)
            : disk.Open(SnapshotFileNames.Of(snapshot.Last));
    }

    /// <summary>Call when the snapshot of an entry is deleted.</summary>
    public void Forget(EntryId last)
    {
        using var held = _lock.EnterScope();
        _named.Remove(last);
    }

    private void Name(IDisk disk, string file, StoredSnapshot snapshot)
    {
        disk.Rename(file, SnapshotFileNames.Of(snapshot.Last));
        _named[snapshot.Last] = snapshot;
    }
}
