using System.Globalization;
using System.Text;
using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// The checkpoints of an engine: one directory each, which is a database that nobody writes. Tables never
/// change, so checkpoints and working copies share them by hard links. The manifest grows, so it is copied.
/// </summary>
/// <param name="root">The engine's directory.</param>
/// <param name="tryLink">Creates a hard link. If it fails, the table is copied.</param>
internal sealed class CheckpointStore(string root, Func<string, string, bool> tryLink)
{
    private const string Prefix = "checkpoint-";
    private const string Current = "CURRENT";

    public string PathOf(LogIndex index) => Path.Combine(root, NameOf(index));

    /// <summary>The checkpoints, oldest first.</summary>
    public IReadOnlyList<LogIndex> List() => StorageErrors.Guard<LogIndex[]>("list", root, () =>
    {
        try
        {
            var paths = Directory.GetDirectories(root, $"{Prefix}*");
            return [.. paths.Select(IndexOf).OfType<LogIndex>().Order()];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    });

    public CheckpointContents Check(LogIndex index) =>
        StorageErrors.Guard("open", PathOf(index), () => CheckpointContents.ReadAndCheck(PathOf(index)));

    /// <summary>The size of a checkpoint's tables; 0 if it is damaged or deleted.</summary>
    public long TableBytes(LogIndex index)
    {
        try
        {
            return Check(index).Files.Where(CheckpointContents.IsTable).Sum(file => file.Bytes);
        }
        catch (StorageException)
        {
            return 0;
        }
    }

    /// <summary>Fills a new directory with the database of a checkpoint.</summary>
    public CheckpointContents CopyTo(LogIndex index, string directory)
    {
        var contents = Check(index);
        StorageErrors.Guard("open", PathOf(index), () => Copy(contents.Files, PathOf(index), directory));
        return contents;
    }

    /// <summary>Stores the files of a working copy as a checkpoint, durably and atomically.</summary>
    public IReadOnlyList<CheckpointFile> Add(LogIndex index, WorkFolder from, CheckpointContents live) =>
        StorageErrors.Guard<CheckpointFile[]>("create", PathOf(index), () =>
        {
            var needed = live.Files
                .Where(file => CheckpointContents.IsTable(file) || CheckpointContents.IsManifest(file));
            var contents = live with { Files = [.. needed] };
            try
            {
                var current = Copy(contents.Files, from.Database, from.NextCheckpoint);
                var list = Seal(contents, from.NextCheckpoint);
                Directory.Move(from.NextCheckpoint, PathOf(index));
                SyncRoot();
                return [.. contents.Files.Append(current).Append(list)
                    .Select(file => file with { Path = $"{NameOf(index)}/{file.Path}" })];
            }
            catch
            {
                WorkFolder.TryDelete(from.NextCheckpoint);
                throw;
            }
        });

    /// <summary>Turns a directory of durable files from another server into a checkpoint.</summary>
    public void Adopt(string directory, LogIndex index) => StorageErrors.Guard("create", PathOf(index), () =>
    {
        Directory.Move(directory, PathOf(index));
        SyncRoot();
    });

    public void Delete(LogIndex index) => DeleteDirectory(PathOf(index));

    public void DeleteDirectory(string path) => StorageErrors.Guard("delete", path, () =>
    {
        if (!Directory.Exists(path)) return;

        // The name goes first, so a crash leaves no checkpoint without some of its files.
        var deleted = WorkFolder.NewPath(root);
        Directory.Move(path, deleted);
        SyncRoot();
        WorkFolder.TryDelete(deleted);
    });

    private static string NameOf(LogIndex index) => FormattableString.Invariant($"{Prefix}{index.Value:D20}");

    private static LogIndex? IndexOf(string path)
    {
        var name = Path.GetFileName(path);
        return long.TryParse(name[Prefix.Length..], CultureInfo.InvariantCulture, out var index)
            && name == NameOf(new LogIndex(index)) ? new LogIndex(index) : null;
    }

    // The last step of a checkpoint's directory, before its rename.
    private static CheckpointFile Seal(CheckpointContents contents, string path)
    {
        using var directory = DirectoryHandle.Open(path);
        var list = Write(directory, CheckpointContents.Name, contents.Encode(path));
        directory.Sync();
        return list;
    }

    private static CheckpointFile Write(DirectoryHandle directory, string name, ReadOnlySpan<byte> bytes)
    {
        using var file =
            directory.OpenFile("create", name, OpenFlags.Write | OpenFlags.Create | OpenFlags.Exclusive);
        file.Write(0, bytes);
        file.Sync();
        return new CheckpointFile(name, bytes.Length);
    }

    // Returns the file that names the manifest. The source's own may already name the next one.
    private CheckpointFile Copy(IReadOnlyList<CheckpointFile> files, string from, string to)
    {
        using var directory = DirectoryHandle.Open(Directory.CreateDirectory(to).FullName);
        foreach (var (name, _) in files.Where(CheckpointContents.IsTable))
        {
            if (tryLink(Path.Combine(from, name), Path.Combine(to, name))) continue;
            File.Copy(Path.Combine(from, name), Path.Combine(to, name));
            using var copy = directory.OpenFile("open", name, OpenFlags.Write);
            copy.Sync();
        }

        // A compaction may have appended to the manifest since the files were listed.
        var manifest = files.Single(CheckpointContents.IsManifest);
        var bytes = new byte[manifest.Bytes];
        using (var source = File.Open(
            Path.Combine(from, manifest.Path), FileMode.Open, FileAccess.Read, FileShare.ReadWrite))
        {
            source.ReadExactly(bytes);
        }

        Write(directory, manifest.Path, bytes);
        return Write(directory, Current, Encoding.UTF8.GetBytes($"{manifest.Path}\n"));
    }

    private void SyncRoot()
    {
        using var directory = DirectoryHandle.Open(root);
        directory.Sync();
    }
}
