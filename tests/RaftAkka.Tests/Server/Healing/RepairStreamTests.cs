using RaftAkka.Machine;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>Bea's wrong state may include entry 3, so only a later snapshot repairs it.</summary>
public sealed class RepairStreamTests
{
    private readonly ServerFixture _sam = new(log: [5, 5, 5], commit: 3);
    private readonly LeaderFixture _leader;
    private readonly PeerProgress _bea;
    private readonly RepairStream _stream;

    public RepairStreamTests()
    {
        _leader = new LeaderFixture(_sam);
        _leader.Applies();
        _leader.TakesSnapshot(Snapshot(3, 5));
        _bea = _leader.ProgressOf(Bea);
        _stream = _leader.RepairOf(_bea);
    }

    [Fact]
    public void It_appends_one_entry_and_sends_one_snapshot_that_includes_it()
    {
        _stream.Advance();
        _stream.Advance();
        _sam.Machine.HearsNothing();
        _sam.Streams.HearsNothing();

        Assert.Equal(EntryKind.NoOp, Assert.Single(_leader.CommitsProposals()).Kind);
        _stream.Advance();
        _stream.Advance();
        _sam.Machine.Hears<CaptureSnapshot>();
        _leader.Keeper.OnWritten(new SnapshotWritten(Snapshot(4, 5)), needed: []);
        Assert.Single(_sam.Self.HearsAll(), message => message.GetType().Name == "BackupSnapshot");
        _stream.Advance();
        _stream.Advance();

        var sent = Assert.IsType<SendSnapshot>(Assert.Single(_sam.Streams.HearsAll()));
        Assert.Equal((Bea, Id(4, 5), true), (sent.To, sent.Snapshot.Last, sent.OffersFiles));
    }

    [Theory, InlineData(3, false), InlineData(4, true)]
    public void It_is_done_when_the_follower_has_passed_its_wrong_state(int applied, bool isDone)
    {
        _leader.Hears(Bea, report => report with { Applied = At(applied) });

        Assert.Equal(isDone, _stream.IsDone);
    }

    [Fact]
    public void Only_the_followers_answers_for_this_snapshot_reach_the_stream()
    {
        Sends();

        _stream.OnStored(Stored(Ann, Id(4, 5), next: 100));
        _stream.OnStored(Stored(Bea, Id(3, 5), next: 100));
        _stream.OnStored(Stored(Bea, Id(4, 5), next: 100));

        Assert.Equal([Stored(Bea, Id(4, 5), next: 100)], _sam.Streams.HearsAll());
        _sam.Snapshots.HearsNothing();
    }

    [Fact]
    public void A_snapshot_that_the_follower_rejects_is_verified_and_replaced_by_a_newer_one()
    {
        Sends();
        _stream.OnStored(Stored(Bea, Id(4, 5), next: 0));
        _sam.Snapshots.Hears<VerifySnapshot>();
        Assert.Empty(_sam.Streams.HearsAll().OfType<StopSending>());

        _leader.TakesSnapshot(Snapshot(4, 5, bytes: 2000));
        _stream.OnStored(Stored(Bea, Id(4, 5), next: 0));
        _stream.Advance();

        Assert.Equal(2000, _sam.Streams.HearsAll().OfType<SendSnapshot>().Single().Snapshot.Bytes);
    }

    [Fact]
    public void It_starts_over_only_if_its_own_follower_declines_the_files()
    {
        Sends();
        _stream.OnFilesDeclined(_leader.ProgressOf(Ann));
        _sam.Streams.HearsNothing();

        _stream.OnFilesDeclined(_bea);
        _stream.Advance();

        _sam.Streams.Hears<StopSending>();
        _sam.Streams.Hears<SendSnapshot>();
    }

    [Fact]
    public void It_does_not_stop_a_snapshot_that_replication_sends()
    {
        Sends();
        _bea.StartInstalling(Snapshot(4, 5), _sam.MonotonicClock);

        _stream.Stop();
        _stream.Advance();

        _sam.Streams.HearsNothing();
    }

    [Fact]
    public void It_sends_again_if_replication_has_taken_over_and_given_up()
    {
        Sends();
        _bea.StartInstalling(Snapshot(4, 5), _sam.MonotonicClock);
        _stream.Advance();

        _leader.Hears(Bea);
        _stream.Advance();

        _sam.Streams.Hears<SendSnapshot>();
    }

    private SnapshotChunkStored Stored(ServerId from, EntryId last, long next) =>
        new(_leader.HeaderOf(from), last, next);

    private void Sends()
    {
        _stream.Advance();
        _leader.CommitsProposals();
        _leader.TakesSnapshot(Snapshot(4, 5));
        _stream.Advance();
        _sam.Streams.Hears<SendSnapshot>();
    }
}
