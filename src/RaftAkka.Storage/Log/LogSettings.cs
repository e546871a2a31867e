using System.Security.Cryptography;

namespace RaftAkka.Log;

/// <summary>The settings of a <see cref="DurableLog"/>.</summary>
internal sealed record LogSettings
{
    /// <summary>
    /// The size of a segment in bytes, reserved when the segment is created. A larger record gets a segment
    /// of its own size. Existing segments keep their size. Default 64 MiB.
    /// </summary>
    public int SegmentBytes
    {
        get;
        init => field = value is >= SegmentBytesMin and <= SegmentBytesMax
            ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value,
                $"A log segment has {SegmentBytesMin} to {SegmentBytesMax} bytes.");
    } = 64 * 1024 * 1024;

    /// <summary>Measures the disk, so that a small one gets small segments; null if nothing does.</summary>
    public DiskMeter? Meter { get; init; }

    /// <summary>Keeps the data of the server's earlier identities; null if the server never gets a new one.</summary>
    public IOldData? OldData { get; init; }

    /// <summary>Throws if a directory with a damaged log has files that a repair must not touch.</summary>
    public Action<LogIdentity>? RefuseForeign { get; init; }

    /// <summary>
    /// Whether others can delete or move the files, so that the log needs a <see cref="DirectoryWatch"/>.
    /// </summary>
    public bool WatchesDirectory { get; init; }

    /// <summary>Whether the server replaces a deleted segment by a snapshot.</summary>
    public bool Heals { get; init; }

    /// <summary>
    /// The size of a segment. The first ones are smaller, so that a group that is nearly idle needs little space.
    /// </summary>
    public int BytesOfSegment(long number) => (int)Math.Min(
        Math.Min(SegmentBytes, (Meter?.Last?.Step ?? long.MaxValue) / SegmentBytesMin * SegmentBytesMin),
        (long)FirstSegmentBytes << (2 * (int)Math.Min(number - 1, 8)));

    /// <summary>
    /// The maximum size, in bytes, of the entries in <see cref="LogOpened.Tail"/>. Default 32 MiB.
    /// </summary>
    public int TailBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>The time between attempts to write to a full disk. Default 1 s.</summary>
    public TimeSpan NoSpaceRetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Creates a segment's mark key, which must not be predictable. With the key a client could put a valid
    /// sync mark into a command, and a write that a crash interrupted there would look like damage. Default:
    /// a cryptographic random number.
    /// </summary>
    public Func<long> DrawMarkKey { get; init; } = static () =>
        BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1;   // Never 0.

    private const int FirstSegmentBytes = 1024 * 1024;
    private const int SegmentBytesMin = 4 * 1024;
    private const int SegmentBytesMax = 1024 * 1024 * 1024;
}
