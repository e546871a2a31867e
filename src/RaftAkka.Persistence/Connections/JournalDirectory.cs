using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Connections;

/// <summary>What a directory shows of a journal, without a lock and without opening the state.</summary>
internal sealed class JournalDirectory
{
    /// <summary>The folder of the journal in the directory of <c>WithRaftCluster</c>.</summary>
    public const string JournalFolder = "journal";

    /// <summary>The folder of the leases' store beside it.</summary>
    public const string StoreFolder = "leases";

    private readonly Contents _contents;

    public JournalDirectory(string path)
    {
        FullPath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        try
        {
            if (!ReadOnlyDisk.NamesIn(FullPath).Any(name => SegmentHeader.TryParseName(name, out _))) return;

            // Release 0.2.0 recorded no offset. The key-value store has neither that nor a state on disk.
            var lastOffset = InSnapshots(disk => OffsetMarker.Find(disk)?.Offset);
            var hasState = Directory.Exists(StateStorage.DirectoryIn(FullPath));
            IsJournal = lastOffset is not null || hasState || HasSnapshotOfJournal();
            IsUnusedRestore = IsJournal && !hasState;

            // A restore records the offset of its full backup. The log after that may have all the events.
            _contents = lastOffset > 0 ? Contents.Events
                : lastOffset == 0 && !IsUnusedRestore ? Contents.NoEvents
                : Contents.Unknown;
        }
        catch (DiskException)
        {
            // The start of a server in this directory reports the reason.
            _contents = Contents.Unknown;
        }
    }

    // In the order of the evidence that the directory has the user's events.
    private enum Contents
    {
        NoLog,
        NoEvents,
        Unknown,
        Events,
    }

    public string FullPath { get; }

    public bool HasLog => _contents != Contents.NoLog;

    public bool IsJournal { get; }

    /// <summary>Whether a restore has written it, and no server has opened its state since.</summary>
    public bool IsUnusedRestore { get; }

    public bool MayHaveEvents => _contents >= Contents.Unknown;

    /// <summary>Whose log it has; null if it has none.</summary>
    public LogIdentity? Identity => StoredIdentity.In(FullPath);

    /// <summary>The directory above; null for a root.</summary>
    public JournalDirectory? Parent => Path.GetDirectoryName(FullPath) is { } up ? new(up) : null;

    /// <summary>Whether it has the name of a journal's folder in the directory of a cluster.</summary>
    public bool IsJournalFolder => Path.GetFileName(FullPath) == JournalFolder;

    public JournalDirectory Below(string name) => new(Path.Combine(FullPath, name));

    /// <summary>Whether a start here would look empty to a user who means the other journal.</summary>
    public bool IsEmptierThan(JournalDirectory other) => !MayHaveEvents && _contents < other._contents;

    /// <summary>Whether this is the data directory of a journal, or of its <c>WithRaftCluster</c>.</summary>
    public bool IsDataDirectoryOf(JournalDirectory journal) => journal.FullPath == FullPath
        || (journal.FullPath == Path.Combine(FullPath, JournalFolder) && Below(StoreFolder).HasLog);

    /// <summary>The journals above this directory, in its folders, and in the clusters among them.</summary>
    public IEnumerable<JournalDirectory> JournalsAround()
    {
        List<JournalDirectory> around = [];
        for (var above = Parent; above is not null; above = above.Parent) around.Add(above);
        foreach (var folder in Folders().Select(Below)) around.AddRange(folder, folder.Below(JournalFolder));
        return around.Where(directory => directory.IsJournal);
    }

    private IEnumerable<string> Folders()
    {
        try
        {
            using var disk = ReadOnlyDisk.Unlocked(FullPath);
            return [.. ReadOnlyDisk.NamesIn(FullPath).Where(disk.HasDirectory)];
        }
        catch (DiskException)
        {
            return [];
        }
    }

    // A restore records no offset if the full backup precedes the first write. That of release 0.4.0 also
    // recorded none for a journal with its own rules.
    private bool HasSnapshotOfJournal() => Identity is { } owner
        && InSnapshots(disk => StateLabel.OfNewest(disk, owner)).Kind == StateKind.Journal;

    private T? InSnapshots<T>(Func<IDisk, T> read)
    {
        var snapshots = Path.Combine(FullPath, SnapshotFileNames.Directory);
        if (!Directory.Exists(snapshots)) return default;

        using var disk = ReadOnlyDisk.Unlocked(snapshots);
        return read(disk);
    }
}
