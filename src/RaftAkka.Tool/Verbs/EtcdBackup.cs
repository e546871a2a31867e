using RaftAkka.Etcd.Import;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>A temporary backup with the contents of a snapshot of etcd, for <c>restore</c>.</summary>
internal sealed class EtcdBackup : IDisposable
{
    private const string Prefix = "raftakka-from-etcd-";

    private readonly FileDisk _folder;
    private readonly string _name = $"{Prefix}{Guid.NewGuid():N}";
    private IDiskFile? _file;

    private EtcdBackup() => _folder = FileDisk.Beside(File = Path.Combine(Path.GetTempPath(), _name));

    public string File { get; }

    /// <summary>Checks and converts a snapshot, and says what it contains.</summary>
    /// <returns>Null if the file is not one of etcd.</returns>
    public static EtcdBackup? From(string path, ToolConsole console)
    {
        EtcdSetup.RefuseData(path);
        if (new FileInfo(path) is not { Exists: true, Length: > 0 } found) return null;

        using var disk = ReadOnlyDisk.Unlocked(found.DirectoryName!);
        using var file = disk.Open(found.Name);
        if (!BoltFile.IsDatabase(file)) return null;

        try
        {
            var snapshot = new EtcdSnapshot(file, MemoryPlan.Process);
            console.Error.WriteLine(Describe(snapshot));
            return Write(snapshot);
        }
        catch (InvalidDataException damaged)
        {
            throw new ToolException(
                ExitCode.Failed,
                $"etcd's snapshot {path} is damaged: {damaged.Message}. Nothing was changed. Copy it again, "
                + "or take a new one with 'etcdctl snapshot save', if need be from another member.");
        }
        catch (ImportRefusedException refused)
        {
            throw new ToolException(
                ExitCode.Usage, $"Nothing was restored from {path}, because {refused.Message}");
        }
    }

    public void Dispose()
    {
        using (_folder)
        {
            _file?.Dispose();
            if (_file is not null) _folder.Delete(_name);
        }
    }

    private static string Describe(EtcdSnapshot snapshot) =>
        $"etcd's snapshot: revision {snapshot.Revision}, keys {snapshot.Keys}, leases {snapshot.Leases}, "
        + $"users {snapshot.Accounts.Users.Count}, roles {snapshot.Accounts.Roles.Count}, authentication "
        + $"{(snapshot.Accounts.Enabled ? "on" : "off")}; the store takes {(snapshot.Memory >> 20) + 1} MiB "
        + $"of the {MemoryPlan.Process.StateBytesMax >> 20} MiB that this machine's memory allows";

    private static EtcdBackup Write(EtcdSnapshot snapshot)
    {
        EtcdBackup? backup = null;
        try
        {
            backup = new EtcdBackup();
            backup.Fill(snapshot);
            return backup;
        }
        catch (Exception failure)
        {
            backup?.Dispose();
            if (failure is not DiskException disk || disk.Failure == DiskFailure.Broken) throw;

            throw new ToolException(
                ExitCode.Failed,
                $"The temporary copy of the store could not be written: {disk.Message.TrimEnd('.')}. Nothing "
                + $"was changed. Set TMPDIR to a directory with {(snapshot.Memory >> 20) + 1} MiB of free "
                + "space.");
        }
    }

    // The file stays open, because its lock tells other restores that it is not abandoned.
    private void Fill(EtcdSnapshot snapshot)
    {
        _folder.DeleteAbandoned(Prefix);
        var (file, length) = (_file = _folder.Create(_name), 0L);
        snapshot.WriteBackup(bytes =>
        {
            file.Write(length, bytes);
            length += bytes.Length;
        });
    }
}
