using RaftAkka.Log;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// A directory of a working copy, which no restart needs. It is locked while it is in use, because a view may
/// outlive its engine, and the next engine deletes all such directories that it can lock.
/// </summary>
internal sealed class WorkFolder : IDisposable
{
    private const string Prefix = "work-";

    private readonly DirectoryHandle _locked;

    private WorkFolder(DirectoryHandle locked) => _locked = locked;

    /// <summary>The directory of the database.</summary>
    public string Database => Path.Combine(_locked.Location, "db");

    /// <summary>The directory in which a checkpoint is prepared.</summary>
    public string NextCheckpoint => Path.Combine(_locked.Location, "next");

    /// <summary>The table that an import writes.</summary>
    public string NextTable => Path.Combine(_locked.Location, "next.sst");

    public Whereabouts Whereabouts =>
        _locked.IsAtItsPath ? Whereabouts.AtItsPath
        : _locked.Lacks("db") ? Whereabouts.Deleted
        : Whereabouts.Away;

    /// <summary>An unused path for such a directory.</summary>
    public static string NewPath(string root) => Path.Combine(root, $"{Prefix}{Guid.NewGuid():N}");

    public static WorkFolder Create(string root) => StorageErrors.Guard("create a directory in", root, () =>
    {
        DirectoryHandle.Create(root);
        var directory = DirectoryHandle.Open(Directory.CreateDirectory(NewPath(root)).FullName);
        try
        {
            return directory.TryLock(isExclusive: true)
                ? new WorkFolder(directory)
                : throw new IOException("another engine uses the directory");
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    });

    /// <summary>Deletes the directories that nobody uses, unless the disk is read-only.</summary>
    public static void DeleteUnused(string root) => StorageErrors.Guard("list", root, () =>
    {
        if (!Directory.Exists(root)) return;
        foreach (var path in Directory.GetDirectories(root, $"{Prefix}*"))
        {
            if (IsUnused(path)) TryDelete(path);
        }
    });

    /// <summary>Whether the database of any working copy has a file.</summary>
    public static bool AnyHas(string root, string file) => Directory.Exists(root)
        && Directory.GetDirectories(root, $"{Prefix}*")
            .Any(path => File.Exists(Path.Combine(path, "db", file)));

    /// <summary>Deletes a directory. The next engine deletes whatever a failure leaves.</summary>
    public static void TryDelete(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception failure) when (StorageErrors.IsOfFile(failure))
        {
            // The next write reports a disk that has failed.
        }
    }

    /// <summary>Whether the engine has no other such directory, after the unused ones are deleted.</summary>
    public bool IsAlone()
    {
        var root = Path.GetDirectoryName(_locked.Location)!;
        DeleteUnused(root);
        var all = StorageErrors.Guard("list", root, () => Directory.GetDirectories(root, $"{Prefix}*"));

        // Waiting only helps while a view has the directory.
        foreach (var path in all.Where(path => IsUnused(path) && Directory.Exists(path)))
            StorageErrors.Guard("delete", path, () => Directory.Delete(path, recursive: true));
        return all.Length == 1;
    }

    public void Dispose()
    {
        _locked.Dispose();
        TryDelete(_locked.Location);
    }

    private static bool IsUnused(string path)
    {
        try
        {
            using var directory = DirectoryHandle.Open(path);
            return directory.TryLock(isExclusive: true);
        }
        catch (DiskException e)
        {
            // Its owner has just deleted it, or it belongs to another user, whose engine has stopped.
            return e.Failure == DiskFailure.Refused;
        }
    }
}
