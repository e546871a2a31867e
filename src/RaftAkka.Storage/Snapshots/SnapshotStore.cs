using System.Runtime.ExceptionServices;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Snapshots.SnapshotFileNames;

namespace RaftAkka.Snapshots;

/// <summary>
/// The snapshots of one server on disk. <see cref="Open"/> is called first, until it succeeds. After that
/// several actors may use the store at the same time, each for its own files: one writes, one receives, any
/// number read. Every method throws a <see cref="DiskException"/> if the disk fails.
/// </summary>
/// <param name="openDisk">Opens the store's directory.</param>
/// <param name="stateDirectory">Where the files of checkpoints are; null if they are not in the file system.</param>
internal sealed class SnapshotStore(Func<IDisk> openDisk, string? stateDirectory = null) : IDisposable
{
    /// <summary>The maximum size of a snapshot, 128 TiB, which fits into a file name.</summary>
    public const long BytesMax = 1L << 47;

    public const string OnDiskMarker = "state-on-disk";

    private readonly List<string> _findings = [];
    private readonly HashSet<EntryId> _unreadable = [];
    private readonly FinishedSnapshots _finished = new();
    // The open snapshots. Also the lock that keeps a snapshot from being deleted while it is opened.
    private readonly List<SnapshotFileReader> _readers = [];
    private readonly List<IDisk> _deleted = [];   // Directories that other threads may still use.
    private volatile OpenedStore? _opened;
    private JournalEndFile? _end;
    private LogIndex? _newestAtPrune;

    /// <summary>Whether a server writes a file of this name beside its snapshots.</summary>
    public static bool IsOwnFile(string name) =>
        name is OnDiskMarker or OffsetMarker.Name or RestoreNote.Name
        || SnapshotFileNames.IsAny(name) || OutvotedMarker.IsAny(name) || KindMarker.IsAny(name);

    /// <summary>The server to which the snapshots belong.</summary>
    public ServerId Server => Identity.Server;

    public string? StateDirectory => stateDirectory;

    /// <summary>
    /// The storage engine and checkpoints of an on-disk state machine. The store disposes them.
    /// </summary>
    public StateStorage State { get; set; } = new(() => null);

    /// <summary>
    /// Whether an on-disk state machine has used this directory: see <see cref="MarkOnDisk"/>.
    /// </summary>
    public bool IsOnDisk { get; private set; }

    /// <summary>The problems that <see cref="Open"/> found: damaged snapshots.</summary>
    public IReadOnlyList<string> Findings => _findings;

    /// <summary>
    /// Everything that <see cref="Open"/> found other than the snapshot, such as marker files.
    /// </summary>
    public SnapshotsOpened Found { get; private set; } = new(Newest: null);

    /// <summary>
    /// The corruption that made the node restart its actors. Cleared once the store is open.
    /// </summary>
    public Exception? Damage { get; set; }

    public JournalEndFile JournalEnd => LazyInitializer.EnsureInitialized(ref _end, () => new(() => Disk));

    /// <summary>
    /// Opens the directory after a clean stop or a crash: deletes incomplete files, and finds the newest
    /// snapshot that is completely valid. A damaged snapshot is renamed, and the next older one is tried. A
    /// partially received newer snapshot remains, so that receiving can resume.
    /// </summary>
    /// <returns>The newest valid snapshot; null if there is none.</returns>
    /// <exception cref="UnusableLogException">
    /// The newest snapshot belongs to another cluster or group, or has an unknown format.
    /// </exception>
    public StoredSnapshot? Open(LogIdentity identity, bool heals = false, bool mayFetch = false)
    {
        Invariant.Holds(_opened is null, "a store of snapshots is opened once");
        if (Damage is not null && !mayFetch) ExceptionDispatchInfo.Throw(Damage);

        _opened = new OpenedStore(openDisk(), identity, heals, mayFetch);
        try
        {
            return Recover();
        }
        catch (DiskException)
        {
            _opened.Disk.Dispose();
            _opened = null;
            throw;
        }
    }

    /// <summary>Starts writing a snapshot. Only one at a time.</summary>
    public SnapshotFileWriter Begin(SnapshotHead head)
    {
        // Delete the file of any failed snapshot that could not be cleaned up when it failed.
        foreach (var name in Disk.List().Where(SnapshotFileNames.IsUnfinished)) Disk.Delete(name);
        var file = UnfinishedOf(head.Last);
        return Create(disk => new SnapshotFileWriter(
            disk, Identity, head, file, snapshot => _finished.NameOwn(disk, file, snapshot)));
    }

    /// <summary>
    /// Starts or resumes receiving an announced snapshot: valid bytes from an earlier attempt need not be
    /// sent again. Only one at a time. Bytes of any other snapshot are deleted, so its <see cref="IncomingSnapshot"/> must be
    /// disposed before.
    /// </summary>
    /// <exception cref="ArgumentException">The announced values are impossible.</exception>
    /// <remarks>For a checkpoint, this receives only the snapshot file, not the checkpoint's files.</remarks>
    public IncomingSnapshot BeginReceive(StoredSnapshot announced)
    {
        if (announced.Bytes is < SnapshotFileHeader.FixedBytes or > BytesMax
            || announced.Last.Index < new LogIndex(1) || announced.Last.Term < new Term(1))
            throw new ArgumentException($"impossible {announced}", nameof(announced));

        var name = SnapshotFileNames.ReceivedOf(announced);
        var names = Disk.List();
        foreach (var other in names.Where(other => SnapshotFileNames.ReceivedIn(other) is not null && other != name))
            Disk.Delete(other);
        if (!announced.IsCheckpoint) DiscardIncomingFiles();
        return Create(disk => new IncomingSnapshot(
            disk, Identity, announced, name, isThere: names.Contains(name), ErrorsOf(name), _finished));
    }

    /// <summary>Deletes partially received snapshots. Their <see cref="IncomingSnapshot"/> must be disposed before.</summary>
    /// <returns>Whether there was one.</returns>
    public bool DiscardReceived()
    {
        List<string> received = [.. Disk.List().Where(name => SnapshotFileNames.ReceivedIn(name) is not null)];
        received.ForEach(Disk.Delete);
        DiscardIncomingFiles();
        if (received.Count > 0) Disk.SyncDirectory();   // The space of the deleted files is freed only after this.
        return received.Count > 0;
    }

    /// <summary>Opens a complete snapshot, to restore or send it. It is not deleted before the reader is disposed.</summary>
    public SnapshotFileReader Read(StoredSnapshot snapshot)
    {
        var name = SnapshotFileNames.Of(snapshot.Last);
        lock (_readers)
        {
            var file = _finished.Open(Disk, snapshot);
            var reader = new SnapshotFileReader(file, Identity, snapshot, ErrorsOf(name), OnClosed);
            _readers.Add(reader);
            return reader;
        }
    }

    /// <summary>Reads the list of a checkpoint's files.</summary>
    public CheckpointManifest ManifestOf(StoredSnapshot snapshot)
    {
        using var reader = Read(snapshot);
        return CheckpointManifest.Read(reader.Open(SnapshotSection.Machine));
    }

    /// <summary>Opens a complete snapshot to send it. It is not deleted before the result is disposed.</summary>
    public IOutgoingSnapshot Export(StoredSnapshot snapshot, bool offersFiles = false)
    {
        if (!snapshot.IsCheckpoint) return Read(snapshot);

        StoredSnapshot found;
        try
        {
            found = Verify(SnapshotFileNames.Of(snapshot.Last), snapshot.Last);
        }
        catch (DamagedSnapshotException e)
        {
            throw new DiskException(e.Message.TrimEnd('.'), DiskFailure.Broken, e);
        }

        if (!found.IsCheckpoint) return Read(found);
        return offersFiles && State.Files is { } files
            ? new OutgoingCheckpoint(Read(found), files)
            : new CheckpointExport(Read(found), () => Read(found), Identity, State);
    }

    /// <summary>Takes the checkpoint for a snapshot.</summary>
    /// <exception cref="StorageException">The engine failed.</exception>
    public CheckpointManifest Checkpoint(IWorkingCopy copy, EntryId last)
    {
        using var naming = State.Naming.EnterScope();

        // Keep the newest snapshot's checkpoint until there is a newer one, even if its snapshot file was
        // moved away, so that putting the file back makes the snapshot usable again.
        DeleteUnnamedCheckpoints(spared: _newestAtPrune == last.Index ? null : _newestAtPrune);

        // Do not replace an existing checkpoint at this index. Its snapshot was temporarily unreadable, and
        // the log may already depend on it.
        if (State.Engine.ListCheckpoints().Contains(last.Index))
            throw new DiskException($"there is already one of {last}", DiskFailure.OutOfResources);

        State.LastAdded = last.Index;
        lock (State.InUse) return new CheckpointManifest(copy.Checkpoint(last.Index));
    }

    /// <summary>Verifies a complete snapshot. A damaged one is renamed and no longer available.</summary>
    /// <exception cref="DamagedSnapshotException">The snapshot is damaged.</exception>
    public void Verify(StoredSnapshot snapshot)
    {
        if (_finished.IsReplaced(snapshot)) return;   // The new file must not be taken for a damaged one.

        var name = SnapshotFileNames.Of(snapshot.Last);
        try
        {
            var found = Verify(name, snapshot.Last);
            if (found.Checksum != snapshot.Checksum)
                throw ErrorsOf(name).Damaged(0, $"it is the {found}, not the {snapshot}");
        }
        catch (DamagedSnapshotException)
        {
            SetAside(snapshot.Last);
            throw;
        }
    }

    /// <summary>
    /// Deletes all but the newest complete snapshots, and the damaged or partial ones that are older than the
    /// remaining ones. A snapshot that is being read stays until a later call.
    /// </summary>
    /// <param name="keep">The number of newest snapshots to keep, at least 1.</param>
    /// <param name="inUse">Snapshots to keep regardless of their age.</param>
    /// <returns>The number of deleted complete snapshots.</returns>
    public int Prune(int keep, IReadOnlyCollection<EntryId> inUse)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keep, 1);

        var names = Disk.List();
        var finished = Finished(names).Where(last => !_unreadable.Contains(last)).ToList();
        if (finished.Count == 0) return 0;

        _newestAtPrune = finished[0].Index;

        // If the newest snapshot is a checkpoint, keep no older imported snapshot, which is as large as the
        // state.
        var checkpoints = State.HasEngine ? State.Engine.ListCheckpoints() : [];
        if (checkpoints.Contains(finished[0].Index))
            keep = Math.Min(keep, finished.TakeWhile(last => checkpoints.Contains(last.Index)).Count());

        var old = DeleteUnread(finished.Skip(keep).Where(last => !inUse.Contains(last)));

        var oldest = finished[Math.Min(keep, finished.Count) - 1];
        foreach (var name in names)
            if (SnapshotFileNames.SetAsideIn(name) is { } last && last.Index < oldest.Index) Disk.Delete(name);
        foreach (var last in _unreadable.Where(last => last.Index < oldest.Index)) Disk.Delete(SnapshotFileNames.Of(last));
        DeleteReceived(names, through: oldest.Index.Previous);
        Disk.SyncDirectory();   // The space of the deleted files is freed only after this.
        if (checkpoints.Count > 0) DeleteUnnamedCheckpoints();
        if (Disk.List().All(name => SnapshotFileNames.ReceivedIn(name) is null)) DiscardIncomingFiles();
        return old;
    }

    /// <summary>
    /// Marks the directory so that an in-memory state machine cannot use it. Without the marker, before the
    /// first checkpoint exists, such a machine would apply the log by its own rules and then compact the log.
    /// </summary>
    public void MarkOnDisk()
    {
        if (IsOnDisk) return;

        Disk.Create(OnDiskMarker).Dispose();
        Disk.SyncDirectory();
        IsOnDisk = true;
    }

    /// <summary>Prunes all snapshots that are older than the given one.</summary>
    public void DeleteOlder(EntryId than) =>
        Prune(Math.Max(1, Finished(Disk.List()).Count(last => last.Index >= than.Index)), inUse: [than]);

    /// <summary>Whether a snapshot or a checkpoint from before an entry exists.</summary>
    public bool HasOlder(LogIndex than) => Finished(Disk.List()).Select(last => last.Index)
        .Concat(State.Engine.ListCheckpoints()).Any(index => index < than);

    /// <inheritdoc/>
    public void Dispose()
    {
        State.Dispose();
        _end?.Dispose();
        _opened?.Disk.Dispose();
        _deleted.ForEach(disk => disk.Dispose());
    }

    public IDisk Disk => Opened.Disk;

    public LogIdentity Identity => Opened.Identity;

    private OpenedStore Opened => _opened ?? throw new InvalidOperationException("the snapshot store is not open");

    private StoredSnapshot? Recover()
    {
        var names = Disk.List();
        foreach (var name in names.Where(SnapshotFileNames.IsUnfinished)) Disk.Delete(name);
        Found = Found with
        {
            OutvotedAt = OutvotedMarker.Find(names), Divergences = OutvotedMarker.History(names), JournalEnd = JournalEnd.Load(),
            Restored = RestoreNote.Find(Disk),
            RecordedKind = KindMarker.Find(names),
        };
        IsOnDisk = names.Contains(OnDiskMarker);
        var newest = FindNewest(names);
        DeleteReceived(names, through: newest?.Last.Index ?? LogIndex.Zero);

        // The previous process may have ended between the rename and the sync of the directory. The name then
        // exists but would be lost in a power failure, after the log has been compacted.
        Disk.SyncDirectory();
        Damage = null;
        return newest;
    }

    // If the directory was deleted and healing is on, opens it again: no file can be created in a deleted
    // one.
    private T Create<T>(Func<IDisk, T> create)
    {
        var opened = Opened;
        try
        {
            return create(opened.Disk);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound && opened.Heals && opened.Disk.List() is [])
        {
            lock (_deleted)
            {
                if (_opened == opened) _opened = opened with { Disk = openDisk() };
                _deleted.Add(opened.Disk);
            }

            return create(Disk);
        }
    }

    private StoredSnapshot? FindNewest(IReadOnlyList<string> names)
    {
        DiskException? unreadable = null;
        foreach (var last in Finished(names))
        {
            try
            {
                return Verify(SnapshotFileNames.Of(last), last);
            }
            catch (DamagedSnapshotException e)
            {
                SetAside(last);
                _findings.Add(
                    $"{e.Message}\nThe node does not load it, and keeps it as {SnapshotFileNames.SetAsideOf(last)}. "
                    + "The node continues with the previous snapshot, if that and the log are sufficient. Check the "
                    + "disk.");
            }
            catch (DiskException e) when (e.Failure == DiskFailure.Broken)
            {
                // The snapshot may be readable at the next start, so it keeps its name.
                if (e.InnerException is not DamagedSnapshotException) Found = Found with { HasReadErrors = true };
                if (Found.HasReadErrors || !Opened.MayFetch) unreadable = e;
                if (!_unreadable.Add(last)) continue;   // From an earlier attempt to open the store.
                _findings.Add(
                    $"raft {Server}: {e.Message}.\nThe node does not load the snapshot, and leaves it unchanged. It "
                    + $"continues with the previous snapshot, if that and the log are sufficient. {e.Advice}");
            }
        }

        // If no snapshot can be read, the disk itself may be broken.
        return unreadable is null ? null : throw unreadable;
    }

    // Skips snapshots that are being read. Deletion truncates a file step by step even while it is open, so
    // the reader would find it shortened.
    private int DeleteUnread(IEnumerable<EntryId> old)
    {
        lock (_readers)
        {
            var unread = old.Except(_readers.Select(reader => reader.Snapshot.Last)).ToList();
            foreach (var last in unread) Disk.DeleteInBackground(SnapshotFileNames.Of(last));
            unread.ForEach(_finished.Forget);
            return unread.Count;
        }
    }

    private void DiscardIncomingFiles()
    {
        using var naming = State.Naming.EnterScope();
        try
        {
            State.Files?.DiscardIncoming();
        }
        catch (StorageException)
        {
            // The next snapshot tries again, and the next write reports a disk that has failed.
        }
    }

    // Deletes the checkpoints that no snapshot refers to. This cannot hit a new one: the thread that takes
    // checkpoints also deletes them, and a received checkpoint gets its snapshot file under the Naming lock.
    private void DeleteUnnamedCheckpoints(LogIndex? spared = null)
    {
        using var naming = State.Naming.EnterScope();
        HashSet<LogIndex> named = [.. Finished(Disk.List()).Select(last => last.Index)];
        if (spared is { } index) named.Add(index);
        lock (_readers) named.UnionWith(_readers.Select(reader => reader.Snapshot.Last.Index));
        foreach (var checkpoint in State.Engine.ListCheckpoints().Except(named)) State.Engine.Delete(checkpoint);
    }

    private void OnClosed(SnapshotFileReader reader)
    {
        lock (_readers) _readers.Remove(reader);
    }

    public void SetAside(EntryId last)
    {
        Disk.Rename(SnapshotFileNames.Of(last), SnapshotFileNames.SetAsideOf(last));
        Disk.SyncDirectory();
    }

    private StoredSnapshot Verify(string name, EntryId last)
    {
        using var file = Disk.Open(name);
        var verified = IncomingSnapshot.Verify(file, Identity, ErrorsOf(name));
        if (verified.Last != last) throw ErrorsOf(name).Damaged(16, $"it is the snapshot of {verified.Last}");
        if (!verified.IsCheckpoint || (stateDirectory is null && Damage is null)) return verified;

        ManifestOf(verified).Check(name, stateDirectory, Damage);
        return verified;
    }

    private void DeleteReceived(IReadOnlyList<string> names, LogIndex through)
    {
        foreach (var name in names)
            if (SnapshotFileNames.ReceivedIn(name) is { } last && last.Index <= through) Disk.Delete(name);
    }

    private SnapshotFileErrors ErrorsOf(string name) => new(Identity, Disk.Location, name);

    private sealed record OpenedStore(IDisk Disk, LogIdentity Identity, bool Heals, bool MayFetch);
}
