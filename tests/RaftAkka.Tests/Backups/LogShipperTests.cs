using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>The server's log has the same entries as the pieces of the sample target.</summary>
public sealed class LogShipperTests : BackupStory
{
    // Endless rounds would never return the thread to the test.
    private const int RoundsMax = 100;

    private readonly Listener _keeper;
    private bool _isStalled;
    private int _rounds;
    private Propose? _proposed;

    public LogShipperTests()
    {
        _keeper = NewListener();
        var log = Answering(read => AnswerOfLog((ReadLog)read));
        Subject = Start(LogShipper.Props(Archiving, log, [_keeper.Ref]));
    }

    [Fact]
    public void In_an_empty_target_a_history_begins_at_the_commit_index()
    {
        Lead();

        Assert.Equal(new ShippingBegun(new Term(1), First), _keeper.Hears<ShippingBegun>());
        AssertShipped(after: 5, last: 5, second: 100);
    }

    [Fact]
    public void Each_interval_stores_the_newly_committed_entries()
    {
        BeginWriting();
        Commit(8);

        Pass(Archiving.PieceInterval);

        AssertShipped(after: 5, last: 8, second: 105);
        Assert.Equal(new LogIndex(8), Health.StoredThrough);
    }

    [Fact]
    public void The_sixteenth_piece_with_entries_covers_the_others_whatever_idle_rounds_lie_between()
    {
        BeginWriting();
        for (var last = 6; last <= 20; last++)
        {
            Commit(last);
            Times(2, () => _keeper.Says(new HurryUp()));
            AssertShipped(after: last - 1, last, second: 100);
            AssertShipped(after: last, last, second: 100);
        }

        Commit(21);
        _keeper.Says(new HurryUp());

        AssertShipped(after: 5, last: 21, second: 100);
    }

    [Fact]
    public void A_failed_piece_is_reported_and_stored_in_the_next_round()
    {
        BeginWriting();
        Commit(8);
        Target.Fails = (step, _) => step == TargetStep.Commit;
        Pass(Archiving.PieceInterval);
        Assert.NotNull(Health.FailureOf(BackupJob.Log));

        Target.Fails = (_, _) => false;
        Pass(Archiving.PieceInterval);

        AssertShipped(after: 5, last: 8, second: 110);
        Assert.Empty(Health.Failures);
    }

    [Fact]
    public void A_deposed_leader_ends_its_shipping_and_still_stores_what_it_has_committed()
    {
        BeginWriting();
        State = State with { Leads = null, Commit = Id(9), CommittedAsLeader = Id(8) };

        _keeper.Says(new ViewChanged(ClusterView.Empty));

        _keeper.Hears<ShippingEnded>();
        Assert.Equal(Id(8), _keeper.Hears<Shipped>().Piece.Last);
        Assert.False(Health.IsWriter);
    }

    [Fact]
    public void A_deposed_leader_begins_no_history()
    {
        State = State with { Leads = null, CommittedAsLeader = Id(5) };

        _keeper.Says(new HurryUp());

        Assert.Empty(Target.Names);
        Assert.Empty(Health.Failures);
    }

    [Fact]
    public void A_leader_that_has_followed_the_last_writer_continues_at_once()
    {
        Sample.Piece(0, 3);

        FollowAndLead();

        Assert.Equal(First, _keeper.Hears<ShippingBegun>().History);
        AssertShipped(after: 3, last: 5, second: 100);
    }

    [Fact]
    public void After_a_start_a_leader_watches_the_history_before_it_continues()
    {
        Sample.Piece(0, 3);
        Lead(term: 2);
        Pass(Seconds(7));
        _keeper.HearsNothing();

        Pass(Seconds(0.5));

        Assert.Equal(First, _keeper.Hears<ShippingBegun>().History);
    }

    [Fact]
    public void A_log_that_differs_from_the_target_gets_no_backups()
    {
        Sample.Payload = 1;
        Sample.Piece(0, 3);
        Lead(term: 2);

        Pass(Health.ListingInterval);

        _keeper.HearsNothing();
        Assert.Contains("which this cluster's log lacks", Assert.Single(Warnings));
    }

    [Fact]
    public void A_new_history_begins_when_the_next_entries_are_compacted()
    {
        BeginWriting();
        State = State with { Base = Id(7), Commit = Id(8) };

        Pass(Archiving.PieceInterval);

        _keeper.Hears<ShippingEnded>();
        Assert.Equal(First with { Number = 2 }, _keeper.Hears<ShippingBegun>().History);
    }

    [Fact]
    public void A_round_that_has_stalled_since_before_the_last_piece_begins_again()
    {
        _isStalled = true;
        FollowAndLead();
        Pass(Seconds(4));
        Sample.Piece(0, 3, second: 104);

        _isStalled = false;
        _keeper.Says(LeadershipConfirmed.Instance);

        _keeper.Hears<ShippingBegun>();
        AssertShipped(after: 3, last: 5, second: 104);
    }

    [Fact]
    public void An_idle_log_gets_an_entry_before_its_time_goes_back()
    {
        var ahead = Sample.Piece(0, 5, second: 200);

        FollowAndLead();

        Assert.Equal(EntryKind.NoOp, _proposed?.Kind);
        Assert.Equal([ahead.Path], Target.Names);
    }

    private protected override object? AnswerOfServer(object question)
    {
        if (question is ConfirmLeadership) _rounds++;
        _proposed ??= question as Propose;
        return question switch
        {
            ConfirmLeadership when _isStalled || _rounds > RoundsMax => null,
            ConfirmLeadership when State.Leads is null => LeadershipNotConfirmed.Instance,
            ConfirmLeadership => LeadershipConfirmed.Instance,
            AskCommitState => State with { Clock = Sys.Scheduler.Now },
            _ => null,
        };
    }

    // Each read gets one entry, or none if that is compacted.
    private LogRead AnswerOfLog(ReadLog read)
    {
        if (read.From <= State.Base.Index) return new LogRead(read.From, LogSlice.Empty, read.Token);

        var index = (int)read.From.Value;
        var entry = LogEntry.Create(Id(index), EntryKind.Commands, [0], At(index));
        return new LogRead(read.From, LogSlice.Of(entry), read.Token);
    }

    private void Commit(int index) => State = State with { Commit = Id(index) };

    private void Lead(int term = 1)
    {
        State = State with { Leads = new Term(term) };
        _keeper.Says(new ViewChanged(new ClusterView(new Term(term), Settings.Server, [])));
    }

    private void FollowAndLead()
    {
        _keeper.Says(new ViewChanged(new ClusterView(new Term(1), new ServerId("n2"), [])));
        Lead(term: 2);
    }

    private void BeginWriting()
    {
        Lead();
        _keeper.Hears<ShippingBegun>();
        _keeper.Hears<Shipped>();
    }

    private void AssertShipped(int after, int last, int second)
    {
        var piece = _keeper.Hears<Shipped>().Piece;
        Assert.Equal(new PieceName(Group, First, new LogIndex(after), Id(last), At(second)), piece);
        Assert.Contains(piece.Path, Target.Names);
    }
}
