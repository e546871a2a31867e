using RaftAkka.Log;

namespace RaftAkka.Targets;

/// <summary>
/// A file of a <see cref="FolderTarget"/> that is being written. It has a temporary name until it is durable,
/// and a lock that tells others that its process is alive.
/// </summary>
internal sealed class FolderUpload : IUpload
{
    /// <summary>The start of temporary names. No object's name begins with a dot.</summary>
    public const string Prefix = ".unfinished-";

    private readonly FileDisk _disk;
    private readonly IDiskFile _file;
    private readonly FileAppender _appender;
    private readonly string _name;
    private readonly string _temporaryName = $"{Prefix}{Incarnations.Draw():x16}";
    private readonly CancellationToken _cancellation;
    private bool _isRenamed;

    private FolderUpload(FileDisk disk, string name, CancellationToken cancellation)
    {
        (_disk, _name, _cancellation) = (disk, name, cancellation);
        _file = disk.Create(_temporaryName);
        _appender = new FileAppender(_file);
    }

    /// <summary>Begins the file at a path, whose directory must exist.</summary>
    public static FolderUpload Begin(string path, CancellationToken cancellation)
    {
        var disk = FileDisk.Beside(path);
        try
        {
            return new FolderUpload(disk, Path.GetFileName(path), cancellation);
        }
        catch
        {
            disk.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _cancellation.ThrowIfCancellationRequested();
        try
        {
            _appender.Append(bytes);
        }
        catch (DiskException failure)
        {
            throw FolderTarget.Failed(failure);
        }
    }

    /// <inheritdoc/>
    public void Commit() => FolderTarget.Guarded(() =>
    {
        _file.Sync();
        _disk.Rename(_temporaryName, _name);
        _isRenamed = true;
        _disk.SyncDirectory();
    }, _cancellation);

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        try
        {
            if (!_isRenamed) _disk.Delete(_temporaryName);
        }
        catch (DiskException)
        {
            // The file has no lock any more, so DeleteAbandoned finds it.
        }

        _disk.Dispose();
    }
}
