using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// A backup that is being received. The file has a temporary name until it is complete, verified and durable.
/// If the object is disposed earlier, the file is deleted.
/// </summary>
internal sealed class BackupFile : IDisposable
{
    private readonly IDisk _disk;
    private readonly string _name;
    private readonly string _unfinishedName;
    private readonly bool _overwrites;
    private IDiskFile? _file;
    private FileAppender? _appender;
    private bool _isFinished;

    /// <param name="disk">The directory, which is disposed with this object.</param>
    /// <param name="name">The final file name.</param>
    /// <param name="tag">Makes the temporary name unique among concurrent backups to the same file.</param>
    /// <param name="overwrites">Whether an existing file may be replaced.</param>
    /// <exception cref="OperationRefusedException">The file exists.</exception>
    public BackupFile(IDisk disk, string name, string tag, bool overwrites)
    {
        (_disk, _name, _overwrites) = (disk, name, overwrites);
        _unfinishedName = $"{name}.unfinished-{tag}";
        if (!overwrites && disk.List().Contains(name)) throw Exists();
        disk.DeleteAbandoned($"{name}.unfinished-");
    }

    /// <summary>The number of received bytes.</summary>
    public long Length => _appender?.Length ?? 0;

    /// <summary>The last offset, once the backup of a journal is finished.</summary>
    public long? LastOffset { get; private set; }

    /// <summary>Adds the next bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _file ??= _disk.Create(_unfinishedName);
        (_appender ??= new FileAppender(_file)).Append(bytes);
    }

    /// <summary>Verifies all bytes, makes them durable, and gives the file its final name.</summary>
    /// <exception cref="DamagedSnapshotException">The file is damaged, or is not the announced backup.</exception>
    /// <exception cref="UnusableLogException">
    /// The file is valid, but belongs to another cluster, group or format.
    /// </exception>
    /// <exception cref="OperationRefusedException">A file with this name was created meanwhile.</exception>
    public void Finish(LogIdentity identity, StoredSnapshot announced)
    {
        Invariant.Holds(Length == announced.Bytes, "a backup is finished after all of it was received");
        var file = _file ?? throw new InvariantBrokenException("a backup is not empty");
        var errors = new SnapshotFileErrors(identity, _disk.Location, _unfinishedName);
        var verified = IncomingSnapshot.Verify(file, identity, errors);
        if (verified.Last != announced.Last || verified.Checksum != announced.Checksum)
            throw errors.Damaged(0, $"it is the {verified}, but the {announced} was announced");

        file.Sync();
        file.Dispose();
        using (var reader = new SnapshotFileReader(_disk.Open(_unfinishedName), identity, verified, errors))
            LastOffset = StateLabel.Of(reader).LastOffset;
        if (_overwrites) _disk.Rename(_unfinishedName, _name);
        else if (!_disk.TryRenameNew(_unfinishedName, _name)) throw Exists();
        _isFinished = true;
        _disk.SyncDirectory();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_file is not null && !_isFinished)
        {
            _file.Dispose();
            _disk.Delete(_unfinishedName);
        }

        _isFinished = true;
        _disk.Dispose();
    }

    private OperationRefusedException Exists() => new(
        $"{_disk.Location} already has a file {_name}, which was not changed. Choose another name, or use --force to "
        + "replace the file.");
}
