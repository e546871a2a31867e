using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>
/// Mending a file must not delete what a start still needs. Sam has five entries, and has applied three.
/// </summary>
public sealed class DamagedFilesTests
{
    private static readonly ReadFailure Damaged = new(ReadFailureKind.Damaged, "byte 7 is damaged");
    private static readonly SnapshotUnverified BadNewest = new(Id(3, 5), Damaged, IsGone: false);
    private static readonly SnapshotUnverified BadOlder = BadNewest with { Last = Id(1, 5) };
    private static readonly SnapshotUnverified BadState =
        BadNewest with { OfLiveState = new StorageException("A table is damaged.") };

    private readonly ServerFixture _sam = new(log: [5, 5, 5, 5, 5], commit: 3);
    private readonly LeaderFixture _parts;
    private readonly ScrubFindings _findings;

    public DamagedFilesTests()
    {
        _parts = new LeaderFixture(_sam);
        _parts.Applies();
        _sam.Server.View.PublishLeader(new Term(5), Ann);
        _findings = new ScrubFindings(_sam.Server, _sam.Members, _parts.Applier, _parts.Keeper);
    }

    private LogIndex Base => _sam.Server.State.Log.Base.Index;

    [Theory, InlineData(true, "the file may return"), InlineData(false, "leaves the file")]
    public void A_segment_is_not_dropped_without_proof(bool isMissing, string advice)
    {
        HasSnapshot();
        var failure = isMissing ? Damaged with { Kind = ReadFailureKind.Missing } : Damaged;

        Assert.False(Receives(new SegmentFound(new FindSegment(1, failure, Drops: false), At(2))));

        Assert.Equal(LogIndex.Zero, Base);
        Assert.Matches(advice, Assert.Single(_findings.Problems));
    }

    [Fact]
    public void A_segment_is_not_dropped_for_a_snapshot_that_is_damaged_too()
    {
        HasSnapshot();
        Receives(BadNewest);

        Assert.False(Receives(SegmentUpTo(2)));
        Assert.Equal(LogIndex.Zero, Base);

        _parts.Keeper.OnWritten(new SnapshotWritten(Snapshot(3, 5)), needed: []);
        Assert.True(Receives(SegmentUpTo(3)));
        Assert.True(Receives(SegmentUpTo(3)));
        Assert.False(Receives(SegmentUpTo(3) with { Last = null }));
    }

    [Fact]
    public void A_segment_with_unapplied_entries_is_dropped_as_far_as_the_snapshot_goes()
    {
        HasSnapshot();

        Assert.True(Receives(SegmentUpTo(5)));
        Assert.False(Receives(SegmentUpTo(5)));

        Assert.Equal(At(3), Base);
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_segment_with_entries_after_the_snapshot_needs_a_new_one_which_is_retried_after_a_pause()
    {
        _parts.TakesSnapshot(Snapshot(1, 5));

        Assert.False(Receives(SegmentUpTo(3)));
        FailsToSave();
        Receives(SegmentUpTo(3));
        _sam.Machine.HearsNothing();

        _sam.MonotonicClock += SnapshotPolicy.RetryAfter;
        Receives(SegmentUpTo(3));
        _sam.Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void The_log_is_given_up_after_a_minute_in_which_the_machine_does_not_pass_the_damage()
    {
        _sam.Server.State.Commit(At(5));

        Assert.False(GivesUpLogAfter(59_999, SegmentUpTo(5)));
        Assert.True(GivesUpLogAfter(1, SegmentUpTo(5)));
    }

    [Fact]
    public void That_minute_begins_only_when_a_missing_segment_counts_as_lost()
    {
        _sam.Server.State.Commit(At(5));
        var missing = new FindSegment(1, Damaged with { Kind = ReadFailureKind.Missing }, Drops: false);
        Receives(new SegmentFound(missing, At(5)));
        _sam.Pass(60_000);

        Assert.False(GivesUpLogAfter(0, new SegmentFound(missing with { Drops = true }, At(5))));
    }

    [Theory, InlineData(3), InlineData(5)]
    public void The_log_is_kept_while_all_its_committed_entries_are_applied(int last) =>
        Assert.False(GivesUpLogAfter(60_000, SegmentUpTo(last)));

    [Theory]
    [InlineData("no leader"), InlineData("no other voter"), InlineData("repair"), InlineData("restore")]
    public void The_log_is_kept_if_no_new_identity_is_possible_or_needed(string reason)
    {
        _sam.Server.State.Commit(At(5));
        if (reason == "no leader") _sam.Server.View.PublishLeader(new Term(6), null);
        if (reason == "no other voter") HasMembers("ann+ sam");
        if (reason == "repair") _parts.Keeper.Replica.Recover(new SnapshotsOpened(null), isLost: true);
        if (reason == "restore") _parts.Keeper.Install(Snapshot(7, 5), new Term(5));

        Assert.False(GivesUpLogAfter(60_000, SegmentUpTo(9)));
    }

    [Theory, InlineData(true, true, true), InlineData(true, false, false), InlineData(false, true, false)]
    public void A_leader_gives_up_its_log_if_a_follower_can_get_neither_an_entry_nor_a_snapshot(
        bool isFromRead, bool snapshotFails, bool givesUp)
    {
        var found = SegmentUpTo(3);
        found = found with { Request = found.Request with { IsFromRead = isFromRead } };
        Receives(found);
        if (snapshotFails) FailsToSave();

        Assert.Equal(givesUp, GivesUpLogAfter(60_000, found));
        Assert.Matches(isFromRead ? "^A read for a follower" : "^The scrub", _findings.Problems.Single());
    }

    [Fact]
    public void A_damaged_older_snapshot_is_set_aside_without_a_new_one()
    {
        HasSnapshot();

        Receives(BadOlder);

        Assert.Equal(Id(1, 5), _sam.Snapshots.Hears<SetSnapshotAside>().Last);
        _sam.Machine.HearsNothing();
        Assert.Empty(_findings.Problems);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_older_snapshot_that_lacks_a_file_stays_while_the_newest_is_damaged(bool isNewestDamaged)
    {
        HasSnapshot();
        if (isNewestDamaged) Receives(BadNewest);

        Receives(BadOlder with { Absence = Absence.Lasting });

        Assert.Equal(!isNewestDamaged, _sam.Snapshots.HearsAll().Contains(new SetSnapshotAside(Id(1, 5))));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_newest_snapshot_keeps_its_name_meanwhile_if_it_only_lacks_a_file(bool lacksFile)
    {
        _parts.TakesSnapshot(Snapshot(1, 5));

        Receives(BadOlder with { Absence = lacksFile ? Absence.Lasting : Absence.None });

        Assert.Equal(!lacksFile, _sam.Snapshots.HearsAll().OfType<SetSnapshotAside>().Any());
        _sam.Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void A_deleted_newest_snapshot_is_only_written_again()
    {
        HasSnapshot();

        Receives(BadNewest with
        {
            Failure = Damaged with { Kind = ReadFailureKind.Missing },
            IsGone = true,
            Absence = Absence.Lasting,
        });

        _sam.Snapshots.HearsNothing();
        _sam.Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void A_state_that_must_not_be_saved_replaces_no_snapshot()
    {
        HasSnapshot();
        _parts.Keeper.Replica.Recover(new SnapshotsOpened(null) { OutvotedAt = At(3) }, isLost: false);

        Receives(BadNewest with { Absence = Absence.Lasting });

        Assert.Empty(_sam.Machine.HearsAll().OfType<CaptureSnapshot>());
        _sam.Snapshots.HearsNothing();
    }

    [Fact]
    public void A_server_without_healing_only_reports_a_damaged_snapshot()
    {
        var sam = new ServerFixture(log: [5, 5, 5], commit: 3, settings => settings with { Heals = false });
        var parts = new LeaderFixture(sam);
        var findings = new ScrubFindings(sam.Server, sam.Members, parts.Applier, parts.Keeper);

        findings.Receive(BadOlder, sam.Cora, tolerance: null);

        sam.Snapshots.HearsNothing();
        Assert.Matches("leaves the file", Assert.Single(findings.Problems));
    }

    [Fact]
    public void A_newest_snapshot_that_stays_missing_is_replaced_although_it_is_a_finding_already()
    {
        HasSnapshot();
        Receives(BadNewest with { Absence = Absence.New });

        Receives(BadNewest with { Absence = Absence.Lasting });

        _sam.Machine.Hears<CaptureSnapshot>();
        Assert.Matches("The server replaces the file", Assert.Single(_findings.Problems));
    }

    [Fact]
    public void A_damaged_older_snapshot_is_set_aside_even_while_the_newest_is_damaged()
    {
        HasSnapshot();
        Receives(BadNewest);

        Receives(BadOlder);

        Assert.Contains(new SetSnapshotAside(Id(1, 5)), _sam.Snapshots.HearsAll());
    }

    [Fact]
    public void The_only_voter_keeps_its_damaged_state()
    {
        HasSnapshot();
        HasMembers("ann+ sam");

        Assert.False(GivesUpState(BadState, tolerance: null));
    }

    [Theory]
    [InlineData("ann bea sam", true, false, true)]
    [InlineData("ann sam", true, false, false)]
    [InlineData("ann sam", true, true, true)]
    [InlineData("ann sam", false, true, false)]
    public void A_leader_gives_up_its_state_only_if_the_cluster_can_do_without_it_or_it_is_deleted(
        string members, bool othersAnswer, bool isDeleted, bool givesUp)
    {
        HasSnapshot();
        HasMembers(members);
        if (othersAnswer)
            foreach (var other in _sam.Members.Others) _parts.Hears(other);

        var found = isDeleted ? BadState with { Absence = Absence.StateIsDeleted } : BadState;

        Assert.Equal(givesUp, GivesUpState(found, new(_sam.Server, _sam.Members, _parts.Readiness)));
    }

    private static SegmentFound SegmentUpTo(int last) =>
        new(new FindSegment(1, Damaged, Drops: true), At(last));

    private void HasSnapshot() => _parts.TakesSnapshot(Snapshot(3, 5));

    private void HasMembers(string names) =>
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, 5, Members(names))));

    private void FailsToSave()
    {
        _sam.Machine.Hears<CaptureSnapshot>();
        _parts.Keeper.OnNotWritten(new SnapshotNotWritten("The disk is full."));
    }

    private bool Receives(IScrubReport report) => _findings.Receive(report, _sam.Cora, tolerance: null);

    private bool GivesUpLogAfter(int milliseconds, SegmentFound found)
    {
        Receives(found);
        _sam.Pass(milliseconds);
        Receives(found);
        return _sam.Observer.HearsAll().OfType<GiveUpLog>().Any();
    }

    private bool GivesUpState(SnapshotUnverified found, FailureTolerance? tolerance)
    {
        _findings.Receive(found, _sam.Cora, tolerance);
        return _sam.Observer.HearsAll().OfType<GiveUpState>().Any();
    }
}
