namespace RaftAkka.TestKit.Disks;

/// <summary>Counts a disk's operations and faults, for the summary.</summary>
internal sealed class DiskCounts
{
    public long Writes { get; set; }

    public long Syncs { get; set; }

    public long Errors { get; set; }

    /// <summary>How many of the errors were of reads.</summary>
    public long FailedReads { get; set; }

    public long Full { get; set; }

    public long Stalls { get; set; }

    public long Flips { get; set; }
}
