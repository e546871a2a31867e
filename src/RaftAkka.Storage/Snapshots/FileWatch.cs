using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>
/// Checks every second that the files that a restart needs still exist: the newest snapshot, its checkpoint,
/// and the sealed segments. A running server rarely opens them, and a pass of the <c>Scrubber</c> may take
/// days. The log watches its current segment itself. When the server is about to stop, this actor checks
/// immediately, and keeps checking until the server has replaced any missing files.
/// </summary>
internal sealed class FileWatch(SnapshotStore store, IActorRef log, IActorRef server) : UntypedActor
{
    private static readonly TimeSpan StoppingInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<IActorRef> _stoppingHosts = [];
    private ICancelable? _due;
    private bool _awaitsLog;
    private StoredSnapshot? _newest;
    private CheckpointManifest? _manifest;
    private FilesMissing? _previous;
    private bool _hasReported;

    private bool IsStopping => _stoppingHosts.Count > 0;

    // False if the state's directory has left its path: an operator who has moved the state to another volume
    // needs its snapshot to stay unchanged.
    private bool CanWriteState =>
        store.State.Copy is not IBoundToPath { Whereabouts: not Whereabouts.AtItsPath };

    public static Props Props(SnapshotStore store, IActorRef log, IActorRef server) =>
        Akka.Actor.Props.Create(() => new FileWatch(store, log, server))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    protected override void PreStart() => CheckEvery(DirectoryWatch.Interval);

    protected override void PostStop() => _due?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FileCheckDue or CheckFiles when _awaitsLog: break;
            case FileCheckDue: server.Tell(message); break;
            case CheckFiles check: OnCheck(check.Newest); break;
            case SegmentScrub segments: OnSegments(segments); break;
            case FinishFiles: OnFinish(); break;
            case CannotReplaceFiles: AllowStop(); break;
            default: Unhandled(message); break;
        }
    }

    private void CheckEvery(TimeSpan interval)
    {
        _due?.Cancel();
        _due = Context.System.Scheduler.TellEvery(interval, Self, new FileCheckDue());
    }

    private void OnFinish()
    {
        _stoppingHosts.Add(Sender);
        CheckEvery(StoppingInterval);
        Self.Tell(new FileCheckDue());
    }

    private void AllowStop(bool isDirectoryAway = false)
    {
        if (!IsStopping) return;

        foreach (var host in _stoppingHosts) host.Tell(new FilesFinished(isDirectoryAway));
        _stoppingHosts.Clear();
        CheckEvery(DirectoryWatch.Interval);
    }

    // Reports the newest missing segment, because a snapshot that replaces it also replaces the older ones.
    private FilesMissing? FindIn(SegmentScrub segments)
    {
        var names = segments.Disk.List().ToHashSet();
        var newest = IsStopping ? segments.Active : segments.Active - 1;
        for (var number = newest; number >= segments.Oldest; number--)
        {
            var name = SegmentHeader.NameOf(number);
            if (!names.Contains(name))
                return new($"{name} is not in {segments.Disk.Location}") { Segment = number };
        }

        return null;
    }

    private void OnCheck(StoredSnapshot? newest)
    {
        // A checkpoint that was taken again has the same name, but other files.
        if (!ReferenceEquals(newest, _newest)) _manifest = null;
        _newest = newest;
        _awaitsLog = true;
        log.Tell(new ListSegments());
    }

    private void OnSegments(SegmentScrub segments)
    {
        _awaitsLog = false;
        try
        {
            // Do not recreate files in a wiped directory: the server is meant to restart empty.
            if (IsStopping && (!CanWriteState || !segments.Disk.List().Any(SetAside.IsOfLog)))
                AllowStop(isDirectoryAway: true);
            else
                Report((_newest is null ? null : FindIn(_newest)) ?? FindIn(segments));
        }
        catch (Exception)
        {
            // A failed read does not show that a file is missing, and must not stop the node. The scrub
            // reports it.
            AllowStop();
        }
    }

    // Reports a file only if two checks in a row miss it: the server may have replaced it during a check.
    private void Report(FilesMissing? missing)
    {
        if (missing is not null && missing == _previous)
        {
            server.Tell(missing with { IsStopping = IsStopping });
            _hasReported = true;
        }
        else if (missing is null && _hasReported)
        {
            server.Tell(new FilesComplete());
            _hasReported = false;
        }

        _previous = missing;
        if (missing is null) AllowStop();
    }

    private FilesMissing? FindIn(StoredSnapshot snapshot)
    {
        var name = SnapshotFileNames.Of(snapshot.Last);
        if (!HasSnapshot(name))
            return new($"{name} is not in {store.Disk.Location}", snapshot) { IsGone = true };
        if (!snapshot.IsCheckpoint || store.StateDirectory is not { } directory) return null;

        // If the state's directory was moved, its files cannot be checked by their old paths.
        if (store.State.Copy is IBoundToPath { Whereabouts: Whereabouts.Away }) return null;

        _manifest ??= store.ManifestOf(snapshot);
        return _manifest.ProblemIn(directory) is { } problem ? new(problem, snapshot) : null;
    }

    private bool HasSnapshot(string name)
    {
        try
        {
            return store.Disk.List().Contains(name);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            return false;
        }
    }
}

/// <summary>A check is due. The server replies with <see cref="CheckFiles"/> once it has recovered.</summary>
internal sealed record FileCheckDue : IScrubReport;

/// <summary>Starts a check, which expects this snapshot to exist.</summary>
internal sealed record CheckFiles(StoredSnapshot? Newest) : INoSerializationVerificationNeeded;

/// <summary>Reports a missing file to the server. Sent again with each check that misses the file.</summary>
/// <param name="Facts">Describes one missing file.</param>
/// <param name="Of">The snapshot that the file belongs to; null for a segment.</param>
internal sealed record FilesMissing(string Facts, StoredSnapshot? Of = null) : IScrubReport
{
    /// <summary>The number of the segment; null for a snapshot.</summary>
    public long? Segment { get; init; }

    /// <summary>Whether the snapshot file itself is missing, rather than a file of its checkpoint.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether a stop waits for the file's replacement.</summary>
    public bool IsStopping { get; init; }
}

/// <summary>The files that the watch has missed are back, or are no longer needed.</summary>
internal sealed record FilesComplete : IScrubReport;

/// <summary>
/// Tells the watch not to delay a shutdown, because the server cannot replace missing files: it is still
/// recovering, healing is off, or an attempt has failed.
/// </summary>
internal sealed record CannotReplaceFiles : INoSerializationVerificationNeeded;

/// <summary>
/// The node is about to stop. The reply is <see cref="FilesFinished"/>; the sender must apply its own
/// timeout.
/// </summary>
internal sealed record FinishFiles : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>No file is missing that the server could replace.</summary>
/// <param name="IsDirectoryAway">Whether the data was moved or wiped, so that nothing may be written.</param>
internal sealed record FilesFinished(bool IsDirectoryAway = false) : INoSerializationVerificationNeeded;
