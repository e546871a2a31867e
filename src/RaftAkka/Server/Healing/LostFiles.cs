using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Reports the files that the <see cref="FileWatch"/> finds missing, and rewrites the missing snapshot of an
/// in-memory state. Replacing a checkpoint or a segment deletes other files, so that is left to the scrub,
/// after a longer absence. A stopping server cannot wait for the scrub, because the stop discards the live
/// state.
/// </summary>
internal sealed class LostFiles(ServerContext server, SnapshotKeeper snapshots)
{
    private TimeSpan _nextSnapshot;
    private StoredSnapshot? _triedAtStop;

    /// <summary>What the operator should know; null if no file is missing.</summary>
    public string? Problem { get; private set; }

    /// <returns>The snapshot that the server must replace now, because it stops; otherwise null.</returns>
    public SnapshotUnverified? Receive(IScrubReport report, IActorRef watch)
    {
        // A state that is being repaired or restored may do without its snapshot.
        var needed = snapshots.Obstacle is null ? snapshots.Newest : null;
        if (report is FileCheckDue) watch.Tell(new CheckFiles(needed));
        if (report is FilesComplete) Problem = null;
        if (report is not FilesMissing missing) return null;
        if (missing.Of is not null && !ReferenceEquals(missing.Of, needed)) return null;
        if (missing.IsStopping) return OnMissingAtStop(missing, watch);

        OnMissing(missing);
        return null;
    }

    private SnapshotUnverified? OnMissingAtStop(FilesMissing missing, IActorRef watch)
    {
        Report(
            $"The server stops, and lacks a file for its next start: {missing.Facts}. "
            + (server.Settings.Heals ? "It tries to replace the file first. " : "")
            + "If that start fails, put the file back, or replace the server, or restore a backup if it is "
            + "the only one.");
        if (snapshots.IsTaking) return null;

        if (!server.Settings.Heals || (missing.Of is not null && ReferenceEquals(missing.Of, _triedAtStop)))
        {
            watch.Tell(new CannotReplaceFiles());
            return null;
        }

        // As in the scrub, a checkpoint that lacks one of its files is damaged.
        var kind = missing.Of is null || missing.IsGone ? ReadFailureKind.Missing : ReadFailureKind.Damaged;
        var failure = new ReadFailure(kind, missing.Facts);
        if (missing.Segment is { } number)
            server.Parts.Log.Tell(new FindSegment(number, failure, Drops: true) { IsUrgent = true });
        if (missing.Of is not { } snapshot) return null;

        _triedAtStop = snapshot;
        return new SnapshotUnverified(snapshot.Last, failure, missing.IsGone) { Absence = Absence.Lasting };
    }

    private void Report(string problem)
    {
        if (problem != Problem) server.Events.Warn(LogId.FilesMissing, problem);
        Problem = problem;
    }

    private void OnMissing(FilesMissing missing)
    {
        var rewrites = server.Settings.Heals && missing.Of is { IsCheckpoint: false };
        var next = rewrites ? "It writes the snapshot again."
            : server.Settings.Heals ? "Put the file back, or wait until the scrub has replaced it."
            : "Put the file back, or replace the server, or back up its state if it is the only one.";
        Report($"The server lacks a file for its next start: {missing.Facts}. Keep it running. {next}");
        if (!rewrites || snapshots.IsTaking || server.Now < _nextSnapshot) return;

        _nextSnapshot = server.Now + SnapshotPolicy.RetryAfter;
        snapshots.Take();
    }
}
