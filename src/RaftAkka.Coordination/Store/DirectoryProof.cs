using System.Security.Cryptography;
using System.Text;
using RaftAkka.Log;

namespace RaftAkka.Coordination.Store;

/// <summary>
/// A node's lock on its data directory, which it keeps until it has given up its leases. The kernel lets one
/// process have that lock, so the holder knows that each earlier node with the same <see cref="Place"/> has
/// ended. A paused or partitioned node still has its lock.
/// </summary>
internal sealed class DirectoryProof : IDisposable
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";

    private readonly DirectoryHandle _directory;

    private DirectoryProof(DirectoryHandle directory, string facts)
    {
        _directory = directory;
        Place = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(facts)).AsSpan(0, 16));
    }

    /// <summary>
    /// A hash of the running kernel, the directory's device and inode, and the node's Raft address. A copy of
    /// the files has another inode, and a copy of the volume another device or kernel. Machines that start
    /// from one memory image differ in the address, unless two servers have the same one.
    /// </summary>
    public string Place { get; }

    /// <summary>Locks a directory; null if that fails, or if the system does not name its kernel.</summary>
    public static DirectoryProof? TryTake(string path, string address)
    {
        if (!OperatingSystem.IsLinux()) return null;

        DirectoryHandle? directory = null;
        try
        {
            var kernel = File.ReadAllText(BootIdFile).Trim();
            DirectoryHandle.Create(path);
            directory = DirectoryHandle.Open(path);
            if (kernel.Length > 0 && directory.TryLock(isExclusive: true) && directory.Status is { } status)
                return new DirectoryProof(directory, $"{kernel} {status.Device} {status.Inode} {address}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DiskException)
        {
            // Without a proof, a predecessor's leases expire. The servers report an unusable directory.
        }

        directory?.Dispose();
        return null;
    }

    public void Dispose() => _directory.Dispose();
}
