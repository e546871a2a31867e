using RaftAkka.Log;
using RaftAkka.Platform;

namespace RaftAkka.Targets;

/// <summary>
/// A folder as a backup target. Each object is a file, to which only its owner has access. Several servers
/// may share the folder. Reading creates nothing, so it works on a read-only mount.
/// </summary>
internal sealed class FolderTarget(string path) : IBackupTarget
{
    /// <inheritdoc/>
    public string Location { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>Whether a folder is known to have had backups. It is then never created.</summary>
    public Func<string, bool> HadBackups { get; init; } = _ => false;

    /// <inheritdoc/>
    public IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation)
    {
        List<TargetObject> found = [];
        Walk(ObjectNames.CheckedFolder(folder), (_, prefix, name) =>
        {
            if (ObjectNames.IsValid(name)) found.Add(new TargetObject(prefix + name));
        }, cancellation);
        if (found.Count == 0) Guarded(RefuseUnmounted, cancellation);
        return [.. found.OrderBy(item => item.Name, StringComparer.Ordinal)];
    }

    /// <inheritdoc/>
    public Stream Open(string name, CancellationToken cancellation) => Guarded(() =>
    {
        var file = PathOf(name);
        using var directory = DirectoryHandle.Open(Path.GetDirectoryName(file)!);
        return new Content(directory.OpenFile("open", Path.GetFileName(file), OpenFlags.Read), cancellation);
    }, cancellation);

    /// <inheritdoc/>
    public IUpload Begin(string name, CancellationToken cancellation) => Guarded(() =>
    {
        var file = PathOf(name);
        var folder = Location;
        RefuseUnmounted();
        DirectoryHandle.Create(folder);
        foreach (var part in name.Split('/')[..^1])
        {
            folder = Path.Combine(folder, part);
            DirectoryHandle.Create(folder);
        }

        return FolderUpload.Begin(file, cancellation);
    }, cancellation);

    /// <inheritdoc/>
    public void Delete(string name, CancellationToken cancellation)
    {
        try
        {
            Guarded(() =>
            {
                using var disk = FileDisk.Beside(PathOf(name));
                disk.Delete(name.Split('/')[^1]);
                disk.SyncDirectory();
            }, cancellation);
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            // Its folder does not exist.
        }
    }

    /// <inheritdoc/>
    public void DeleteAbandoned(string folder, CancellationToken cancellation) =>
        Walk(ObjectNames.CheckedFolder(folder), (directory, _, name) =>
        {
            if (!name.StartsWith(FolderUpload.Prefix, StringComparison.Ordinal)) return;

            // An upload locks its file just after creating it, so an empty one without a lock may be alive.
            var file = new FileInfo(Path.Combine(directory.Location, name));
            if (!file.Exists || file.Length == 0) return;

            using var disk = FileDisk.Beside(file.FullName);
            disk.DeleteAbandoned(name);
        }, cancellation);

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    /// <summary>Runs file operations, and reports their failure as the target's.</summary>
    internal static T Guarded<T>(Func<T> operation, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return operation();
        }
        catch (DiskException failure)
        {
            throw Failed(failure);
        }
    }

    internal static void Guarded(Action operation, CancellationToken cancellation) =>
        Guarded(() =>
        {
            operation();
            return true;
        }, cancellation);

    internal static BackupTargetException Failed(DiskException failure) =>
        new($"The backup target failed: {failure.Message}. {failure.Advice}", failure)
        {
            IsNotFound = failure.Failure == DiskFailure.NotFound,
        };

    // Where a share is not mounted, its mount point is missing, or is an empty folder on its parent's device.
    // A target that is the mount point itself looks like a folder that was made for a first start.
    private void RefuseUnmounted()
    {
        using var own = TryOpen(Location);
        if (own is not null || Path.GetDirectoryName(Location) is not { } place) return;

        if (HadBackups(Location))
            throw new BackupTargetException(
                $"There is no folder {Location}, in which this server has seen its cluster's backups, so it "
                + "stores none. If that is on a share, mount it. To begin anew without those backups, create "
                + "the folder, or set another raft.backup.target.");

        using var parent = TryOpen(place);
        if (parent is not null && (parent.Names().Count > 0 || IsMountPoint(parent))) return;

        throw new BackupTargetException(
            $"There is no folder {Location}, and {place} is {(parent is null ? "missing" : "empty")}, as if "
            + "a share were not mounted. Mount it. For a new target, create the folder.");
    }

    private static bool IsMountPoint(DirectoryHandle folder)
    {
        using var above = DirectoryHandle.Open(Path.Combine(folder.Location, ".."));
        return folder.Status?.Device != above.Status?.Device;
    }

    private string PathOf(string name) => Path.Combine([Location, .. ObjectNames.Checked(name).Split('/')]);

    // Visits each file with its directory, the folder's name and its own name.
    private void Walk(
        string folder, Action<DirectoryHandle, string, string> visit, CancellationToken cancellation) =>
        Guarded(() =>
        {
            using var directory = TryOpen(Path.Combine(Location, folder));
            if (directory is null) return;

            foreach (var name in directory.Files()) visit(directory, folder, name);

            // A name whose kind cannot be read may hide objects. Opening it fails with the reason.
            foreach (var name in directory.PossibleDirectories().Where(ObjectNames.IsValid))
                Walk($"{folder}{name}/", visit, cancellation);
        }, cancellation);

    private static DirectoryHandle? TryOpen(string folder)
    {
        try
        {
            return DirectoryHandle.Open(folder);
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.NotFound)
        {
            var path = Path.TrimEndingDirectorySeparator(folder);
            if (new FileInfo(path).LinkTarget is not { } missing) return null;

            throw new BackupTargetException(
                $"{path} is a link to {missing}, which does not exist. Mount or create that, or remove the "
                + "link.");
        }
    }

    private sealed class Content(IDiskFile file, CancellationToken cancellation) : ReadOnlyStream
    {
        private long _offset;

        public override int Read(Span<byte> buffer)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                var count = file.Read(_offset, buffer);
                _offset += count;
                return count;
            }
            catch (DiskException failure)
            {
                throw Failed(failure);
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) file.Dispose();
            base.Dispose(disposing);
        }
    }
}
