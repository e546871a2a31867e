using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Log;

namespace RaftAkka.Snapshots;

/// <summary>
/// Checks every second that the files of a restart still have their names: the newest snapshot, its
/// checkpoint, and the sealed segments. A running server rarely opens them, and a pass of the
/// <c>Scrubber</c> may take days. The log watches its current segment itself.
/// Before a stop, it checks at once, and again until the server has replaced what is missing.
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

    // An operator who has moved the state to another volume must find its snapshot unchanged.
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

    // The newest comes first, because the snapshot that replaces it also replaces the older ones.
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
            // A server whose directory was wiped is meant to start empty.
            if (IsStopping && (!CanWriteState || !segments.Disk.List().Any(SetAside.IsOfLog)))
                AllowStop(isDirectoryAway: true);
            else
                Report((_newest is null ? null : FindIn(_newest)) ?? FindIn(segments));
        }
        catch (Exception)
        {
            // A failed read says nothing about a name, and must not stop the node. The scrub reports it.
            AllowStop();
        }
    }

    // The server may have replaced a file since it named it, so only a second miss in a row counts.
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

        // The paths say nothing about the files of a directory that was moved.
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

/// <summary>The watch asks to check. A server that has recovered sends <see cref="CheckFiles"/>.</summary>
internal sealed record FileCheckDue : IScrubReport;

/// <summary>Starts a check, which expects this snapshot to exist.</summary>
internal sealed record CheckFiles(StoredSnapshot? Newest) : INoSerializationVerificationNeeded;

/// <summary>The watch repeats this with each check that misses a file.</summary>
/// <param name="Facts">Names one such file.</param>
/// <param name="Of">The snapshot that lacks it; null for a segment.</param>
internal sealed record FilesMissing(string Facts, StoredSnapshot? Of = null) : IScrubReport
{
    /// <summary>The number of the segment; null for a snapshot.</summary>
    public long? Segment { get; init; }

    /// <summary>Whether the snapshot's own file is missing, and not one of its checkpoint.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether a stop waits for the file's replacement.</summary>
    public bool IsStopping { get; init; }
}

/// <summary>The files that the watch has missed are back, or are no longer needed.</summary>
internal sealed record FilesComplete : IScrubReport;

/// <summary>A stop need not wait: the server still recovers, does not heal, or has tried in vain.</summary>
internal sealed record CannotReplaceFiles : INoSerializationVerificationNeeded;

/// <summary>
/// The node is about to stop. It answers <see cref="FilesFinished"/>; the sender limits the wait.
/// </summary>
internal sealed record FinishFiles : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>No file is missing that the server could replace.</summary>
/// <param name="IsDirectoryAway">Whether the data was moved or wiped, so that nothing may be written.</param>
internal sealed record FilesFinished(bool IsDirectoryAway = false) : INoSerializationVerificationNeeded;
