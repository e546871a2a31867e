using System.Runtime.ExceptionServices;
using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>
/// Writes one snapshot, section by section, in blocks. The file gets its final name in <see cref="Commit"/>.
/// If the writer is disposed earlier, the file is deleted.
/// </summary>
internal sealed class SnapshotFileWriter : IDisposable
{
    private readonly IDisk _disk;
    private readonly IDiskFile _file;
    private readonly FileAppender _appender;
    private readonly Action<StoredSnapshot> _rename;
    private readonly string _unfinishedName;
    private readonly SnapshotEncoder _encoder;
    private bool _isCommitted;
    private DiskException? _error;

    public SnapshotFileWriter(IDisk disk, LogIdentity identity, SnapshotHead head, string name, string unfinishedName)
        : this(disk, identity, head, unfinishedName, _ => disk.Rename(unfinishedName, name))
    {
    }

    /// <summary>A writer whose file gets its final name from <paramref name="rename"/>.</summary>
    public SnapshotFileWriter(
        IDisk disk, LogIdentity identity, SnapshotHead head, string unfinishedName,
        Action<StoredSnapshot> rename)
    {
        (_disk, _rename, _unfinishedName) = (disk, rename, unfinishedName);
        _file = disk.Create(unfinishedName);

        // Otherwise the page cache holds the whole snapshot until it is deleted. A virtual machine that
        // returns a gigabyte of freed memory to its host can pause its disk for 200 ms.
        _appender = new FileAppender(_file, onSynced: _file.Evict);
        try
        {
            _encoder = new SnapshotEncoder(new SnapshotFileHeader(identity.Cluster, identity.Group, head), Append);
        }
        catch (DiskException)
        {
            Dispose();   // The caller has no reference yet with which it could dispose the writer.
            throw;
        }
    }

    /// <summary>
    /// Throws the disk's error, if there was one. A state machine may have caught it while writing.
    /// </summary>
    public void ThrowIfFailed()
    {
        if (_error is not null) ExceptionDispatchInfo.Throw(_error);
    }

    /// <inheritdoc cref="SnapshotEncoder.Begin"/>
    public Stream Begin(SnapshotSection section) => _encoder.Begin(section);

    /// <summary>Makes the snapshot durable and gives the file its final name.</summary>
    public StoredSnapshot Commit()
    {
        ThrowIfFailed();
        var snapshot = _encoder.Finish();
        _file.Sync();
        _file.Dispose();
        _rename(snapshot);
        _isCommitted = true;
        _disk.SyncDirectory();
        return snapshot;
    }

    /// <summary>
    /// Closes the file, and deletes it unless the snapshot was committed. If the disk refuses that, <see
    /// cref="SnapshotStore.Begin"/> deletes the file before the next snapshot.
    /// </summary>
    public void Dispose()
    {
        _file.Dispose();
        if (_isCommitted) return;

        _isCommitted = true;
        try
        {
            _disk.Delete(_unfinishedName);
        }
        catch (DiskException)
        {
            // An exception from here would hide why the snapshot failed.
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _appender.Append(bytes);
        }
        catch (DiskException e)
        {
            _error = e;
            throw;
        }
    }
}
