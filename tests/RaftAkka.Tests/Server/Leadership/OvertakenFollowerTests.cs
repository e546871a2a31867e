using RaftAkka.Log;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Reads;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Ann lacks the whole log, and her situation changes while the leader works for her.</summary>
public sealed class OvertakenFollowerTests
{
    private readonly ServerFixture _sam =
        new(log: [5, 5, 5], change: settings => settings with { Reads = ReadMode.Lease });

    private readonly LeaderFixture _leader;
    private readonly LeaderLease _lease;
    private readonly PeerProgress _ann;

    public OvertakenFollowerTests()
    {
        _leader = new LeaderFixture(_sam);
        _lease = new LeaderLease(_sam.Server, _sam.Members);
        _ann = _leader.Followers.All[0];
        _ann.OnRejected(At(3), next: At(1));
    }

    [Fact]
    public void Entries_that_were_compacted_during_their_read_give_way_to_the_snapshot()
    {
        _leader.Keeper.Install(Snapshot(1, 5), new Term(5));

        EntriesAreRead();

        Assert.Equal(Id(1, 5), _sam.Streams.Hears<SendSnapshot>().Snapshot.Last);
        Assert.Empty(_sam.SentTo(_ann.Peer));
    }

    [Fact]
    public void A_follower_that_gets_a_snapshot_by_now_gets_no_entries()
    {
        _ann.StartInstalling(Snapshot(1, 5), _sam.MonotonicClock);

        EntriesAreRead();

        Assert.Empty(_sam.SentTo(_ann.Peer));
    }

    [Fact]
    public void A_dropped_follower_gets_no_entries()
    {
        _leader.Followers.Drop(_ann);

        EntriesAreRead();

        Assert.Empty(_sam.SentTo(_ann.Peer));
    }

    [Fact]
    public void A_dropped_follower_is_not_told_to_campaign()
    {
        var transfer = new LeadershipTransfer(_sam.Server, _leader.Followers, _lease);
        transfer.Begin(_ann.Peer);
        _leader.Followers.Drop(_ann);

        transfer.TellIfCaughtUp();

        Assert.Empty(_sam.SentTo(_ann.Peer));
    }

    [Fact]
    public void A_dropped_follower_still_gets_a_read_index()
    {
        var reads = new LeaderReads(
            _sam.Server, _sam.Members, new(_sam.Server, _sam.Members), new WaitingReads(_sam.Server), _lease,
            new ReadIndexRounds(), _leader.Followers, _leader.Replicator);
        _sam.Server.State.Commit(At(3));
        reads.NextRound();
        reads.OnRoundAnswered(ServerFixture.Bea, reads.LatestRound, leaseMilliseconds: 250);
        _leader.Followers.Drop(_ann);

        reads.OnAskReadIndex(new AskReadIndex(_leader.HeaderOf(_ann.Peer), new ReadId(7)));

        Assert.Equal(At(3), Assert.IsType<ReadIndexReply>(Assert.Single(_sam.SentTo(_ann.Peer))).Index);
    }

    private void EntriesAreRead()
    {
        var token = new ReplicationRead(new Term(5), _ann.Peer);
        _leader.Replicator.OnLogRead(new LogRead(At(1), Entries(1, 5, 5, 5), token), token);
    }
}
