using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Healing;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>What a server does with the scrubber's reports. It has applied three entries.</summary>
public sealed class ScrubFindingsTests
{
    private static readonly ReadFailure Damaged = new(ReadFailureKind.Damaged, "byte 7 is damaged");
    private static readonly SnapshotUnverified BadSnapshot = new(Id(3, 5), Damaged, IsGone: false);
    private static readonly SegmentFound BadSegment = new(new FindSegment(1, Damaged, Drops: true), At(2));

    private readonly ServerFixture _sam = new(log: [5, 5, 5], commit: 3);
    private readonly RecordingActor _scrubber = new();
    private readonly LeaderFixture _parts;
    private readonly ScrubFindings _findings;

    public ScrubFindingsTests()
    {
        _parts = new LeaderFixture(_sam);
        _parts.Applies();
        _findings = new ScrubFindings(_sam.Server, _sam.Members, _parts.Applier, _parts.Keeper);
    }

    [Fact]
    public void A_scrub_begins_with_the_newest_snapshot()
    {
        HasSnapshot();

        Receives(new ScrubDue());

        Assert.Equal(Id(3, 5), _scrubber.Hears<BeginScrub>().Newest);
    }

    [Fact]
    public void Completed_passes_are_one_line_in_an_hour()
    {
        Receives(new ScrubEnded(100));
        _sam.Pass(3_599_999);
        Receives(new ScrubEnded(200));
        _sam.Pass(1);
        Receives(new ScrubEnded(300));

        Assert.Collection(
            _sam.Lines.With("the scrub has completed"),
            line => Assert.Matches("pass 1, and read 100 bytes", line),
            line => Assert.Matches("pass 3, and read 300 bytes", line));
    }

    [Fact]
    public void A_finding_is_logged_once_and_lasts_until_a_whole_pass_does_not_see_it()
    {
        Receives(BadSegment);
        Receives(new ScrubEnded(100));
        Receives(BadSegment);
        Receives(new ScrubEnded(100));
        Assert.Single(_findings.Problems);
        Assert.Single(_sam.Lines.With("byte 7 is damaged"));

        Receives(new ScrubEnded(100));

        Assert.Empty(_findings.Problems);
    }

    [Fact]
    public void A_damaged_segment_is_dropped_once_a_snapshot_covers_it()
    {
        Assert.False(Receives(BadSegment));
        WritesSnapshot();

        Assert.True(Receives(BadSegment));
        Assert.Equal(Id(2, 5), _sam.Server.State.Log.Base);

        Receives(BadSegment with { Last = null });
        Assert.Empty(_findings.Problems);
    }

    [Fact]
    public void A_damaged_snapshot_is_set_aside_and_is_a_problem_until_it_is_replaced()
    {
        HasSnapshot();

        Receives(BadSnapshot);
        Assert.Contains(new SetSnapshotAside(Id(3, 5)), _sam.Snapshots.HearsAll());
        Assert.Matches("The server replaces the file", Assert.Single(_findings.Problems));

        WritesSnapshot();
        Assert.Empty(_findings.Problems);
    }

    [Fact]
    public void An_older_snapshot_that_was_deleted_is_no_finding()
    {
        HasSnapshot();

        Receives(BadSnapshot with { Last = Id(1, 5), IsGone = true });

        Assert.Empty(_sam.Lines.With("could not verify"));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_read_is_only_reported() => AssertChangesNothing(
        BadSnapshot with { Failure = new(ReadFailureKind.Unreadable, "no access") }, "leaves the file");

    [Fact]
    public void A_file_that_has_just_gone_missing_may_return() =>
        AssertChangesNothing(BadSnapshot with { Absence = Absence.New }, "the file may return");

    [Fact]
    public void A_directory_that_is_away_is_left_to_the_operator() =>
        AssertChangesNothing(BadSnapshot with { Absence = Absence.StateIsAway }, "mount its volume");

    [Fact]
    public void A_damaged_live_state_is_given_up_only_when_a_leader_can_replace_it()
    {
        var damage = new StorageException("A table is damaged.");
        var found = BadSnapshot with { OfLiveState = damage };
        AssertChangesNothing(found, "Keep the server running");

        _sam.Server.View.PublishLeader(new Term(5), ServerFixture.Ann);
        Receives(found);

        Assert.Contains(new GiveUpState(damage), _sam.Observer.HearsAll());
    }

    [Fact]
    public void A_deleted_snapshot_is_written_again_and_is_a_problem_until_it_is_back()
    {
        HasSnapshot();
        Receives(new FileCheckDue());
        var missing = new FilesMissing("it is gone", _scrubber.Hears<CheckFiles>().Newest);

        Receives(missing);
        Receives(missing);
        Assert.Matches("it is gone. Keep it running", Assert.Single(_findings.Problems));
        Assert.Single(_sam.Lines.With("it is gone"));

        WritesSnapshot();
        Receives(new FilesComplete());
        Receives(missing);   // It concerns the replaced file.
        Assert.Empty(_findings.Problems);
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_missing_segment_is_reported_at_once_and_left_to_the_scrub()
    {
        Receives(new FilesMissing("it is gone"));

        Assert.Matches("Put the file back", Assert.Single(_findings.Problems));
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_stop_replaces_a_snapshot_that_lacks_a_file_like_the_scrub_and_waits_for_that()
    {
        HasSnapshot();
        var missing = new FilesMissing("7.sst is gone", _parts.Keeper.Newest) { IsStopping = true };

        Receives(missing);
        Receives(missing);

        Assert.Equal(Id(3, 5), _sam.Snapshots.Hears<SetSnapshotAside>().Last);
        WritesSnapshot();
        _scrubber.HearsNothing();
    }

    private void AssertChangesNothing(SnapshotUnverified found, string advice)
    {
        HasSnapshot();

        Receives(found);

        Assert.Matches(advice, Assert.Single(_findings.Problems));
        Assert.All([_sam.Machine, _sam.Snapshots, _sam.Observer], actor => actor.HearsNothing());
    }

    private bool Receives(IScrubReport report) => _findings.Receive(report, _scrubber, tolerance: null);

    private void HasSnapshot()
    {
        _parts.Keeper.Take();
        WritesSnapshot();
        _sam.Snapshots.HearsAll();
        _sam.Observer.HearsAll();
    }

    private void WritesSnapshot()
    {
        _sam.Machine.Hears<CaptureSnapshot>();
        _parts.Keeper.OnWritten(new SnapshotWritten(Snapshot(3, 5)), needed: []);
    }
}
