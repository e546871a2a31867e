using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Disks;

/// <summary>
/// A disk with a page cache and one directory. It outlives the processes that use it: a killed process leaves the
/// cache as it is, a power loss leaves what was synced, and of the rest whatever <see cref="CrashMode"/> says.
/// </summary>
internal sealed class SimulatedDisk(string location, Dice dice)
{
    private FileNames _names = new();

    public string Location { get; } = location;

    public Dice Dice { get; } = dice;

    public DiskFaults Faults { get; } = new();

    public DiskCounts Counts { get; } = new();

    /// <summary>How many of a file's first bytes may be damaged. Damage after them would be undetectable.</summary>
    public Func<Inode, long> DamageableBytes { get; init; } = file => file.Length;

    /// <summary>The names as a process sees them.</summary>
    public IReadOnlyDictionary<string, Inode> Files => _names.Current;

    /// <summary>The names that would be there after a power loss now.</summary>
    public IReadOnlyDictionary<string, Inode> DurableFiles => _names.Durable;

    /// <summary>Opens the disk for a process. What it then does fails once the process is dead.</summary>
    public MountedDisk Mount(Host host) => new(this, host);

    public void LosePower()
    {
        var mode = Faults.CrashMode ?? Dice.Pick(Enum.GetValues<CrashMode>());
        // The file system's journal keeps changes of names in order, so a prefix of them survives.
        var kept = mode switch
        {
            CrashMode.LoseUnsynced => 0,
            CrashMode.KeepUnsynced => _names.Unsynced,
            _ => Dice.Below(_names.Unsynced + 1),
        };
        _names.LosePower(_ => kept-- > 0);

        // A file that was opened and renamed has two names until the directory is synced; both share its bytes.
        foreach (var inode in DurableFiles.Values.Distinct()) inode.LosePower(mode, Dice);
    }

    /// <summary>A new disk in the place of the old one.</summary>
    public void Wipe() => _names = new FileNames();

    internal void Change(string name, Inode? inode) => _names.Set(name, inode);

    internal void Rename(string from, string to) => _names.Rename(from, to);

    internal void SyncNames() => _names.Sync();
}
