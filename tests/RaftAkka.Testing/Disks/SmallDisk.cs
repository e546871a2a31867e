using System.Globalization;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Testing.Disks;

/// <summary>
/// A file system of its own for one server's data, which can be filled and frozen. Disposing it unmounts it, also where a
/// process still uses it.
/// </summary>
[Needs(Need.Machine)]
internal sealed class SmallDisk : IDisposable
{
    private static readonly string[] Programs = ["mount", "umount", "mkfs.ext4", "fsfreeze", "fallocate", "truncate"];

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-disk-").FullName;
    private bool _isFrozen;

    private SmallDisk()
    {
        Directory.CreateDirectory(Root);
    }

    /// <summary>The path for a server's data directory, which does not exist yet.</summary>
    public string Data => Path.Combine(Root, "data");

    private string Root => Path.Combine(_directory, "root");

    private string Image => Path.Combine(_directory, "image");

    private string Ballast => Path.Combine(Root, "ballast");

    /// <summary>Why this machine cannot create such a disk; null if it can.</summary>
    public static string? Obstacle()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess) return "only root on Linux can mount a disk to fill or freeze";
        if (Programs.FirstOrDefault(program => !IsInstalled(program)) is { } missing) return $"{missing} is not installed";

        // Containers often forbid it, to root as well.
        try
        {
            using var disk = InFile(megabytes: 16);
            using (disk.Freeze())
            {
            }
            return null;
        }
        catch (InvalidOperationException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>A disk in memory (tmpfs).</summary>
    public static SmallDisk InMemory(int megabytes) => Mounted(disk =>
        Run("mount", "-t", "tmpfs", "-o", Text($"size={megabytes}m"), "raftakka-test", disk.Root));

    /// <summary>A disk in a file (ext4 on a loop device). It can be frozen.</summary>
    public static SmallDisk InFile(int megabytes) => Mounted(disk =>
    {
        Run("truncate", "-s", Text($"{megabytes}M"), disk.Image);
        Run("mkfs.ext4", "-q", disk.Image);
        Run("mount", "-o", "loop", disk.Image, disk.Root);
    });

    /// <summary>Fills the disk.</summary>
    public void Fill()
    {
        // Of the space that is left now, since a server may reserve some meanwhile; then the rest in small pieces.
        for (var bytes = new DriveInfo(Root).AvailableFreeSpace; bytes >= 4096; bytes /= 2)
            while (TryRun("fallocate", "-o", Text($"{Length(Ballast)}"), "-l", Text($"{bytes}"), Ballast))
            {
            }
    }

    /// <summary>Frees the space.</summary>
    public void Free() => File.Delete(Ballast);

    /// <summary>
    /// Freezes the disk: a process that writes to it hangs, and cannot be killed, until the returned object is disposed.
    /// </summary>
    public IDisposable Freeze()
    {
        Run("fsfreeze", "-f", Root);
        _isFrozen = true;
        return new Thawing(this);
    }

    public void Dispose()
    {
        Thaw();
        TryRun("umount", "-l", Root);
        Directory.Delete(_directory, recursive: true);
    }

    private void Thaw()
    {
        if (!_isFrozen) return;
        Run("fsfreeze", "-u", Root);
        _isFrozen = false;
    }

    private static SmallDisk Mounted(Action<SmallDisk> mount)
    {
        var disk = new SmallDisk();
        try
        {
            mount(disk);
            return disk;
        }
        catch
        {
            disk.Dispose();
            throw;
        }
    }

    private static long Length(string file) => File.Exists(file) ? new FileInfo(file).Length : 0;

    private static void Run(params string[] command) => ChildProcess.RunChecked(new(command));

    private static bool TryRun(params string[] command) => ChildProcess.Run(new(command)).Status == 0;

    private static bool IsInstalled(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Append("/usr/sbin").Append("/sbin").Any(folder => File.Exists(Path.Combine(folder, program)));

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private sealed class Thawing(SmallDisk disk) : IDisposable
    {
        public void Dispose() => disk.Thaw();
    }
}
