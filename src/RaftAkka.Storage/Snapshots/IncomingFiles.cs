using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>
/// The files of an <see cref="IncomingCheckpoint"/>. A file gets its name once it is durable, so another
/// attempt with the same origin resumes at the first file that has none.
/// </summary>
internal sealed class IncomingFiles : IDisposable
{
    private const string Partial = ".part";
    private const long SyncEveryBytes = 8 * 1024 * 1024;   // For the same reason as in SnapshotFileWriter.

    private readonly IDisk _directory;
    private readonly CheckpointLayout _layout;
    private readonly string _origin;
    private IDiskFile? _file;
    private long _synced;

    private IncomingFiles(IDisk directory, CheckpointLayout layout, string origin) =>
        (_directory, _layout, _origin) = (directory, layout, origin);

    /// <summary>The offset in the transfer of the next bytes.</summary>
    public long NextOffset { get; private set; }

    /// <summary>Deletes files of another origin, and reserves the space for all that are missing.</summary>
    /// <param name="engine">Has the directory.</param>
    /// <param name="layout">The files.</param>
    /// <param name="origin">A file name that identifies their bytes.</param>
    public static IncomingFiles Open(ICheckpointFiles engine, CheckpointLayout layout, string origin)
    {
        bool resumes;
        using (var earlier = engine.OpenIncoming()) resumes = earlier.List().Contains(origin);
        if (!resumes) engine.DiscardIncoming();

        var files = new IncomingFiles(engine.OpenIncoming(), layout, origin);
        try
        {
            files.Reserve();
            return files;
        }
        catch
        {
            // A checkpoint that does not fit must not keep the space that the log needs.
            files.Dispose();
            engine.DiscardIncoming();
            throw;
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        var place = _layout.At(NextOffset);
        if (bytes.Length > place.End - NextOffset) throw FilesDeclinedException.ChunkSpansFiles();

        try
        {
            Write(place, bytes);
        }
        catch (DiskException)
        {
            // After a failed sync, the kernel may have dropped any page of the file.
            Close();
            NextOffset = _synced = place.Start;
            throw;
        }
    }

    /// <summary>Leaves only the checkpoint's files, durably, and closes the directory.</summary>
    public void Finish()
    {
        _directory.Delete(_origin);
        _directory.SyncDirectory();
        Dispose();
    }

    public void Dispose()
    {
        Close();
        _directory.Dispose();
    }

    private void Reserve()
    {
        var names = _directory.List().ToHashSet();
        _directory.Create(_origin).Dispose();
        foreach (var place in _layout.Files.Where(place => !names.Contains(place.Name)))
        {
            using var file = _directory.Create(place.Bytes == 0 ? place.Name : place.Name + Partial);
            if (place.Bytes > 0) file.Allocate(place.Bytes);
        }

        var first = _layout.Files.FirstOrDefault(place => place.Bytes > 0 && !names.Contains(place.Name));
        NextOffset = _synced = first?.Start ?? _layout.Files[^1].End;

        // A power loss may have kept a later rename without an earlier one.
        foreach (var later in _layout.Files.Where(place => place.End > NextOffset && place.Bytes > 0))
            if (names.Contains(later.Name))
                _directory.Rename(later.Name, later.Name + Partial);
    }

    private void Write(PlacedFile place, ReadOnlySpan<byte> bytes)
    {
        _file ??= _directory.Open(place.Name + Partial);
        _file.Write(NextOffset - place.Start, bytes);
        NextOffset += bytes.Length;
        if (NextOffset < place.End && NextOffset - _synced < SyncEveryBytes) return;

        _file.Sync();
        _synced = NextOffset;
        if (NextOffset < place.End) return;

        Close();
        _directory.Rename(place.Name + Partial, place.Name);
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }
}
