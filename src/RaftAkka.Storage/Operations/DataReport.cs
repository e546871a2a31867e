using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>The overall result of inspecting a data directory.</summary>
internal enum DataVerdict
{
    /// <summary>A node can start with the data and loses nothing.</summary>
    Valid,

    /// <summary>The data is damaged. A node may refuse to start.</summary>
    Damaged,

    /// <summary>The directory does not contain a server's data.</summary>
    NotData,

    /// <summary>A running node has the directory open, so nothing was read.</summary>
    InUse,

    /// <summary>This process may not read the directory.</summary>
    Unreadable,
}

/// <summary>The contents of a data directory, and whether they are valid.</summary>
/// <param name="Directory">The directory's full path.</param>
/// <param name="Verdict">The overall result.</param>
internal sealed record DataReport(string Directory, DataVerdict Verdict)
{
    /// <summary>The owner of the data; null if no segment names one.</summary>
    public LogIdentity? Identity { get; init; }

    /// <summary>The log's files, the oldest first.</summary>
    public IReadOnlyList<SegmentReport> Segments { get; init; } = [];

    /// <summary>The term and vote after a start; in a damaged log, the last ones before the damage.</summary>
    public HardState HardState { get; init; }

    /// <summary>
    /// The entry after which the log starts; <see cref="EntryId.Zero"/> if it starts with the first entry.
    /// </summary>
    public EntryId Base { get; init; }

    /// <summary>The last entry of the log; in a damaged log, the last one before the damage.</summary>
    public EntryId LogLast { get; init; }

    /// <summary>
    /// The last entry of the newest valid snapshot, if the log does not contain that entry. A start then uses
    /// the snapshot and drops the log. Null if the log is used.
    /// </summary>
    public EntryId? SnapshotBeyondLog { get; init; }

    /// <summary>The last entry after a start.</summary>
    public EntryId Last => SnapshotBeyondLog ?? LogLast;

    /// <summary>
    /// The members of the cluster, committed or not; null if they are only in the servers' settings.
    /// </summary>
    public Configuration? Members { get; init; }

    /// <summary>The id of the disk on which the log was created.</summary>
    public DiskId Disk { get; init; }

    /// <summary>The log's doubt after a start; 0 if it has none, null if the log cannot be opened.</summary>
    public Term? Doubt { get; init; }

    /// <summary>The snapshots, the oldest first.</summary>
    public IReadOnlyList<SnapshotReport> Snapshots { get; init; } = [];

    /// <summary>A journal's last offset at one of the entries; null if the server has left none.</summary>
    public OffsetMarker? JournalEnd { get; init; }

    /// <summary>Where the data from before a repair is; null if there is none.</summary>
    public string? OldData { get; init; }

    /// <summary>Incomplete files that are harmless, because a start deletes or resumes them.</summary>
    public IReadOnlyList<string> Leftovers { get; init; } = [];

    /// <summary>The problems, their positions, and what to do.</summary>
    public IReadOnlyList<string> Damages { get; init; } = [];

    /// <summary>
    /// Whether a node can start with the data and loses nothing: it is valid, or damaged only in snapshots that
    /// a newer valid one replaces.
    /// </summary>
    public bool IsUsable { get; init; }
}

/// <summary>A segment of the log.</summary>
/// <param name="Name">The file.</param>
/// <param name="Bytes">The file's length, which is reserved at its creation.</param>
/// <param name="First">
/// The first entry of the log in this segment; null if there is none, or damage prevented reading it.
/// </param>
/// <param name="Last">The last entry of the log in this segment.</param>
internal sealed record SegmentReport(string Name, long Bytes, EntryId? First, EntryId? Last);

/// <summary>A complete snapshot.</summary>
/// <param name="Name">The file.</param>
/// <param name="Bytes">The file's length, with its checkpoint's if it has one.</param>
/// <param name="Last">The last entry that the snapshot includes, according to its name.</param>
/// <param name="IsValid">Whether the file is undamaged.</param>
internal sealed record SnapshotReport(string Name, long Bytes, EntryId Last, bool IsValid);
