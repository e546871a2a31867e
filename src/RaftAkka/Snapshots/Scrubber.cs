using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Settings;

namespace RaftAkka.Snapshots;

/// <summary>
/// Reads all snapshots, checkpoints and segments slowly, on its own thread, and tells the server what it
/// could not verify. It changes no file, and no error stops it.
/// </summary>
internal sealed class Scrubber(
    SnapshotStore store, IActorRef log, IActorRef server, RaftNodeSettings settings) : UntypedActor
{
    private const int StepsPerSecond = 4;

    private readonly Queue<(IEnumerator<int> Steps, Action<Exception> Failed)> _files = [];
    private readonly MissingFiles _missing = new();
    private ICancelable? _due;
    private Action? _then;   // What follows the queued files; null between passes.
    private long _credit;
    private long _bytes;

    public static Props Props(
        SnapshotStore store, IActorRef log, IActorRef server, RaftNodeSettings settings) =>
        Akka.Actor.Props.Create(() => new Scrubber(store, log, server, settings))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    protected override void PreStart() =>
        _due = Context.System.Scheduler.TellEvery(settings.ScrubInterval, Self, new ScrubDue());

    protected override void PostStop()
    {
        _due?.Cancel();
        foreach (var (steps, _) in _files) steps.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ScrubDue when _then is null: server.Tell(message); break;
            case BeginScrub begin when _then is null: OnBegin(begin.Newest); break;
            case ScrubDue or BeginScrub: break;
            case SegmentScrub segments: OnSegments(segments); break;
            case Step: OnStep(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnBegin(EntryId? newest)
    {
        if (newest is { } last) _files.Enqueue((AddSnapshots(last).GetEnumerator(), e => Report(last, e)));
        (_then, _bytes) = (() => log.Tell(new ListSegments()), 0);
        OnStep();
    }

    // A step of its own, because listing the directory may fail like any read.
    private IEnumerable<int> AddSnapshots(EntryId newest)
    {
        var older = SnapshotFileNames.Finished(store.Disk.List()).Where(last => last.Index < newest.Index);
        foreach (var scrub in older.Prepend(newest)
            .Select(last => new SnapshotScrub(store, last, last == newest)))
            _files.Enqueue((scrub.Read().GetEnumerator(), e => Report(scrub.Last, e, isGone: !scrub.Exists)));
        yield break;
    }

    private void Report(EntryId snapshot, Exception cause, bool isGone = false)
    {
        var state = (store.State.Copy as IBoundToPath)?.Whereabouts;
        var absence = state == Whereabouts.Away ? Absence.StateIsAway
            : isGone || cause is StorageException { IsMissing: true }
                ? _missing.Note(SnapshotFileNames.Of(snapshot))
            : Absence.None;
        if (absence == Absence.Lasting && state == Whereabouts.Deleted && cause is StorageException)
            absence = Absence.StateIsDeleted;

        var isShared = absence == Absence.None && cause is StorageException { IsDamage: true } damage
            && store.State.Engine is IScrubbable engine && engine.IsInUse(damage.DamagedFile);
        server.Tell(new SnapshotUnverified(snapshot, StateErrors.FailureOf(cause), isGone)
        {
            Absence = absence,
            OfLiveState = isShared || absence == Absence.StateIsDeleted ? (StorageException)cause : null,
        });
    }

    private void OnSegments(SegmentScrub segments)
    {
        for (var next = segments.Oldest; next <= segments.Active; next++)
        {
            var number = next;
            _files.Enqueue((segments.Read(number).GetEnumerator(), cause => OnSegmentFailed(number, cause)));
        }

        _then = () =>
        {
            server.Tell(new ScrubEnded(_bytes));
            _missing.EndPass();
            _then = null;
        };
        OnStep();
    }

    private void OnSegmentFailed(long number, Exception cause)
    {
        var failure = ReadFailure.Of(cause);
        var isLost = failure.Kind == ReadFailureKind.Missing
            ? _missing.Note(SegmentHeader.NameOf(number)) == Absence.Lasting
            : failure.Kind == ReadFailureKind.Damaged;
        log.Tell(new FindSegment(number, failure, Drops: settings.Heals && isLost));
    }

    // Unused credit expires, so a pause is never followed by a burst.
    private void OnStep()
    {
        _credit = Math.Min(_credit, 0) + (settings.ScrubBytesPerSecond / StepsPerSecond);
        while (_credit > 0 && _files.TryPeek(out var file))
            if (!TryMove(file.Steps, file.Failed)) _files.Dequeue().Steps.Dispose();

        if (_files.Count == 0) _then!();
        else Context.System.Scheduler.TellAfter(TimeSpan.FromSeconds(1) / StepsPerSecond, Self, new Step());
    }

    private bool TryMove(IEnumerator<int> steps, Action<Exception> failed)
    {
        try
        {
            if (!steps.MoveNext()) return false;

            (_credit, _bytes) = (_credit - steps.Current, _bytes + steps.Current);
            return true;
        }
        catch (Exception cause)
        {
            // A lack of resources or the node's stop says nothing about a file. The next pass reads it again.
            if (cause is DiskException { IsTemporary: true } or ObjectDisposedException
                || StateErrors.LacksFiles(cause))
                return false;

            try
            {
                failed(cause);
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                // The directory cannot tell whether the file was deleted.
            }

            return false;
        }
    }

    private sealed record Step;
}

/// <summary>
/// The scrubber asks to begin a pass. A server that has recovered sends <see cref="BeginScrub"/>.
/// </summary>
internal sealed record ScrubDue : IScrubReport;

/// <summary>Starts a pass, which expects the server's newest snapshot to exist.</summary>
internal sealed record BeginScrub(EntryId? Newest);

/// <summary>A pass is complete, and has read so many bytes.</summary>
internal sealed record ScrubEnded(long Bytes) : IScrubReport;

/// <summary>The scrub could not verify a snapshot, perhaps only because that is gone.</summary>
internal sealed record SnapshotUnverified(EntryId Last, ReadFailure Failure, bool IsGone) : IScrubReport
{
    /// <summary>Whether the cause is a missing file, and since when.</summary>
    public Absence Absence { get; init; }

    /// <summary>The engine's error if the damage is also in the live state; otherwise null.</summary>
    public StorageException? OfLiveState { get; init; }
}
