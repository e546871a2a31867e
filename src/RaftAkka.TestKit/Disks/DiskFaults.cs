namespace RaftAkka.TestKit.Disks;

/// <summary>A disk's faults and delays. They can be changed while the world runs.</summary>
internal sealed class DiskFaults
{
    public TimeSpan WriteTime { get; set; } = TimeSpan.FromMicroseconds(5);

    public TimeSpan SyncTime { get; set; } = TimeSpan.FromMicroseconds(150);

    /// <summary>The additional duration of every sync.</summary>
    public TimeSpan SlowedBy { get; set; }

    /// <summary>The probability that a write or sync takes up to <see cref="StallMax"/> longer.</summary>
    public double StallRate { get; set; }

    public TimeSpan StallMax { get; set; }

    /// <summary>The probability that a write fails with EIO.</summary>
    public double WriteErrorRate { get; set; }

    /// <summary>The probability that a sync, of a file or of the directory, fails with EIO.</summary>
    public double SyncErrorRate { get; set; }

    /// <summary>The probability that a read fails with EIO.</summary>
    public double ReadErrorRate { get; set; }

    /// <summary>The probability that a read returns one flipped bit.</summary>
    public double ReadFlipRate { get; set; }

    /// <summary>No space is left: creating, growing and writing fail.</summary>
    public bool IsFull { get; set; }

    /// <summary>The probability that a write finds no space, regardless of <see cref="IsFull"/>.</summary>
    public double FullRate { get; set; }

    /// <summary>Whether a sync reports success without syncing. This is not a fault of real disks, but a bug to be caught.</summary>
    public bool IgnoresSyncs { get; set; }

    /// <summary>The same for syncs of the directory.</summary>
    public bool IgnoresDirectorySyncs { get; set; }

    /// <summary>What a power loss leaves; null to let chance decide each time.</summary>
    public CrashMode? CrashMode { get; set; }

    public void Heal()
    {
        StallRate = WriteErrorRate = SyncErrorRate = ReadErrorRate = ReadFlipRate = FullRate = 0;
        SlowedBy = TimeSpan.Zero;
        IsFull = false;
    }
}
