using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Reports what the <see cref="Scrubber"/> or a read of the log finds, and repairs proven damage from the
/// live state: a new snapshot replaces a damaged one, and makes a damaged segment obsolete.
/// </summary>
internal sealed class ScrubFindings(
    ServerContext server, Members members, Applier applier, SnapshotKeeper snapshots)
{
    // How long the machine may take to apply past a damaged segment, before the server gives up its log.
    private static readonly TimeSpan DropTimeout = TimeSpan.FromMinutes(1);

    // The sentences that tell the operator what happens after a finding.
    private const string Replaces = "The server replaces the file. Check the disk.";
    private const string WaitsForFile = "The server changes nothing yet, because the file may return. It "
        + "replaces a file that stays missing.";
    private const string WaitsForDirectory = "The directory of the server's state is no longer at its path, "
        + "or cannot be read, so the server changes nothing. Put it back, or mount its volume: the next "
        + "checkpoint needs it.";
    private const string WaitsForOthers = "Keep the server running. It is repaired when a leader and the "
        + "other voters allow it. Check the disk.";
    private const string OnlyReports = "The server continues and leaves the file as it is, but may stop when "
        + "it needs it. Check the disk, and replace the server, or back up its state if it is the only one.";

    // By the file's name.
    private readonly SortedDictionary<string, Finding> _findings = new(StringComparer.Ordinal);
    private readonly LostFiles _lost = new(server, snapshots);
    private TimeSpan _nextSnapshot;
    private TimeSpan _nextLine;
    private long _passes;

    public IEnumerable<string> Problems =>
        _findings.Values.Where(found => found.IsMended?.Invoke() != true).Select(found => found.Problem)
            .Append(_lost.Problem).OfType<string>();

    private bool HasOtherVoter => members.OtherVoters.Any();

    // If the newest snapshot is not sound, a restart may depend on an older snapshot and the log after it.
    private bool HasSoundSnapshot => snapshots.Newest is { } newest
        && !(_findings.TryGetValue(SnapshotFileNames.Of(newest.Last), out var found)
            && found.IsMended?.Invoke() != true);

    /// <summary>Handles a message of the scrubber, the file watch or the log.</summary>
    /// <param name="report">The message.</param>
    /// <param name="scrubber">Its sender.</param>
    /// <param name="tolerance">The cluster's failure tolerance if this server leads; otherwise null.</param>
    /// <returns>Whether the log was compacted.</returns>
    public bool Receive(IScrubReport report, IActorRef scrubber, FailureTolerance? tolerance)
    {
        if (_lost.Receive(report, scrubber) is { } lost) OnSnapshot(lost, tolerance);
        if (report is ScrubDue) scrubber.Tell(new BeginScrub(snapshots.Newest?.Last));
        if (report is ScrubEnded ended) OnEnded(ended.Bytes);
        if (report is SnapshotUnverified snapshot) OnSnapshot(snapshot, tolerance);
        return report is SegmentFound segment && OnSegment(segment);
    }

    private void OnEnded(long bytes)
    {
        foreach (var (name, _) in _findings.Where(found => found.Value.Pass < _passes).ToList())
            _findings.Remove(name);
        _passes++;
        server.Metrics.Scrubbed();
        if (server.Now < _nextLine) return;

        _nextLine = server.Now + TimeSpan.FromHours(1);
        server.Events.Inform(
            LogId.ScrubPassed, $"the scrub has completed pass {_passes}, and read {bytes} bytes in it");
    }

    private void OnSnapshot(SnapshotUnverified found, FailureTolerance? tolerance)
    {
        var (newest, isNewest) = (snapshots.Newest, found.Last == snapshots.Newest?.Last);
        if (isNewest ? snapshots.IsTaking : found.IsGone) return;   // It is being replaced, or was deleted.

        var next = NextStep(found, isNewest, tolerance);
        var finding = Note(SnapshotFileNames.Of(found.Last), found.Failure, next ?? Replaces);
        if (next is not null) return;

        // A new checkpoint would link to the same damaged file, so the node restarts without that file.
        if (found.OfLiveState is { } damage)
        {
            server.Parts.Observer.Tell(new GiveUpState(damage));
            return;
        }

        // Do not set a snapshot aside that only lacks a file: it keeps its name until it is replaced, unless
        // the next snapshot needs the same name.
        var keepsName = found.Absence == Absence.Lasting && isNewest
            && (snapshots.Obstacle is not null || applier.AppliedIndex > found.Last.Index);
        if (!found.IsGone && !keepsName) server.Parts.Snapshots.Tell(new SetSnapshotAside(found.Last));
        finding.IsMended = () => !isNewest || !ReferenceEquals(newest, snapshots.Newest);
        if (isNewest && snapshots.Obstacle is null) snapshots.Take();
    }

    /// <returns>What the server does instead of replacing the snapshot; null if it replaces it.</returns>
    private string? NextStep(SnapshotUnverified found, bool isNewest, FailureTolerance? tolerance)
    {
        if (found.Absence == Absence.StateIsAway) return WaitsForDirectory;
        if (!server.Settings.Heals || !(found.IsGone || found.Failure.Kind == ReadFailureKind.Damaged))
            return OnlyReports;
        if (found.Absence == Absence.New) return WaitsForFile;
        if (found.Absence == Absence.Lasting && !isNewest && !HasSoundSnapshot) return WaitsForFile;
        if (found.OfLiveState is null) return null;
        if (!HasOtherVoter) return OnlyReports;

        // A state with a damaged file still serves. It is given up only if others can replace it now.
        // A leader of two tolerates no failure, but gives up a deleted state anyway, because the next flush
        // would stop the server.
        var mayStepDown = tolerance is null || tolerance.Failures > 0
            || (found.Absence == Absence.StateIsDeleted && tolerance is { Failures: 0, HasSuccessor: true });
        var isReplaceable = server.View.Current.Leader is not null && mayStepDown;
        return isReplaceable ? null : WaitsForOthers;
    }

    private bool OnSegment(SegmentFound found)
    {
        var ((number, failure, drops), name) = (found.Request, SegmentHeader.NameOf(found.Request.Number));
        if (found.Last is not { } last)
        {
            if (_findings.Remove(name))
                server.Events.Inform(LogId.SegmentDropped, $"the log no longer needs {name}");
            return false;
        }

        var mayReturn = server.Settings.Heals && failure.Kind == ReadFailureKind.Missing;
        var finding = Note(
            name, failure, drops ? Replaces : mayReturn ? WaitsForFile : OnlyReports,
            found.Request.IsFromRead);
        if (!drops) return false;

        // Require only the applied entries: the segment's later entries may not commit until a follower has
        // received the snapshot.
        var applied = LogIndex.Min(last, applier.AppliedIndex);
        var before = server.State.Log.Base;
        if (snapshots.Newest?.Last.Index is { } newest && applied <= newest && HasSoundSnapshot)
        {
            snapshots.CompactTo(LogIndex.Min(last, newest));
            if (last <= newest || server.State.Log.Base != before) return true;
        }
        else if (server.Now >= _nextSnapshot)
        {
            _nextSnapshot = server.Now + SnapshotPolicy.RetryAfter;
            snapshots.TakeIfNew();
        }

        // Without a snapshot, the follower that needs the entry would wait for ever behind this leader.
        var starvesFollower = found.Request.IsFromRead && snapshots.Problem is not null;

        // Postpone giving up the log if that cannot help: a new identity needs a leader and other voters, and
        // a repair of the state makes a new identity unnecessary.
        if ((applied >= LogIndex.Min(last, server.State.CommitIndex) && !starvesFollower)
            || snapshots.Replica.Need != RepairNeed.None || snapshots.IsRestoring
            || !HasOtherVoter || server.View.Current.Leader is null)
            finding.Since = server.Now;
        if (server.Now - finding.Since >= DropTimeout)
            server.Parts.Observer.Tell(new GiveUpLog(new(DamageKind.NotMended, $"{failure.Facts}.")));
        return false;
    }

    private Finding Note(string name, ReadFailure failure, string next, bool isFromRead = false)
    {
        var isNew = !_findings.TryGetValue(name, out var finding) || finding.IsMended?.Invoke() == true;
        if (isNew) server.Metrics.ScrubFound();
        if (isNew || finding!.Next != next)
        {
            var finder = isFromRead ? "A read for a follower" : "The scrub";
            finding = new Finding($"{finder} could not verify {name}: {failure.Facts}. {next}", next);
            finding.Since = server.Now;
            _findings[name] = finding;
            server.Events.Warn(LogId.ScrubFinding, finding.Problem);
        }

        finding.Pass = _passes;
        return finding;
    }

    private sealed record Finding(string Problem, string Next)
    {
        /// <summary>The last scrub pass that reported this finding.</summary>
        public long Pass { get; set; }

        /// <summary>Since when the state machine has been the only obstacle to dropping the
        /// segment.</summary>
        public TimeSpan Since { get; set; }

        public Func<bool>? IsMended { get; set; }
    }
}
