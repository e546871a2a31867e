using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>A follower that has lost its snapshot gets the leader's.</summary>
public sealed class RepairSnapshotTests
{
    private static readonly Configuration Voters = Members("ann bea sam");

    private readonly ServerFixture _sam = new();

    private MessageHeader Ann => _sam.Server.Header with { Sender = ServerFixture.Ann };

    [Theory]
    [InlineData(10, 12)]
    [InlineData(12, 12)]
    [InlineData(13, 13)]
    public void The_commit_index_does_not_go_back_and_later_entries_are_applied(int snapshot, int commit)
    {
        var context = FollowsWithoutState(Entries(10, 5, 5, 5)).Context;
        _sam.Machine.HearsNothing();

        context.Snapshots.Install(WithVoters(snapshot), new Term(5));

        Assert.Equal(At(commit), _sam.Server.State.CommitIndex);
        Assert.Equal(At(commit), context.Applier.DispatchedIndex);
        Assert.Equal(RepairNeed.None, context.Replica.Need);
        Assert.True(context.Members.Current.IsSameAs(Voters));
    }

    [Fact]
    public void Members_that_were_committed_after_the_snapshot_stay_known()
    {
        var later = Members("ann bea cid+ sam");
        var entries = LogSlice.Of(Entry(10, 5, "a"), OfMembers(11, 5, later), Entry(12, 5, "b"));
        var context = FollowsWithoutState(entries).Context;

        context.Snapshots.Install(WithVoters(10), new Term(5));

        Assert.True(context.Members.Current.IsSameAs(later));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(11, true)]
    public void Only_a_later_snapshot_must_agree_with_the_committed_members(int snapshot, bool isCompared)
    {
        var follower = FollowsWithoutState(LogSlice.Of(OfMembers(10, 5, Voters))).Role;

        follower.Receive(new InstallSnapshot(Ann, Id(snapshot, 5), 1000, 7, 0, new byte[3]));

        Assert.Equal(isCompared, _sam.Streams.Hears<ReceiveChunk>().Known is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_server_that_heals_keeps_the_members_of_a_snapshot_beside_its_log(bool heals)
    {
        var sam = new ServerFixture(change: settings => settings with { Heals = heals });
        var snapshot = WithVoters(9);

        new LeaderFixture(sam).Keeper.Install(snapshot, new Term(5));

        var kept = heals ? new KeptMembers(At(9), snapshot.Head.Configuration) : null;
        Assert.Equal(kept, sam.Log.Hears<CompactLog>().Members);
        Assert.Equal(At(9), sam.Members.Index);
    }

    [Fact]
    public void A_server_whose_state_has_only_diverged_keeps_the_members_of_its_log()
    {
        var log = Disk.Opened(5, vote: null, Entries(10, 5), cached: 1, Id(9, 5));
        var snapshots = new SnapshotsOpened(WithVoters(9)) { OutvotedAt = At(9) };
        var context = new RoleFixture(_sam, log, snapshots).Context;
        _sam.Server.State.Commit(At(10));

        context.Snapshots.Install(WithVoters(10), new Term(5));

        Assert.Equal((At(10), At(9)), (context.Applier.DispatchedIndex, context.Members.Index));
    }

    private static StoredSnapshot WithVoters(int last) =>
        Snapshot(last, 5) with { Head = new SnapshotHead(Id(last, 5), ConfigurationCodec.Encode(Voters)) };

    private RoleFixture FollowsWithoutState(LogSlice committed)
    {
        var follower = new RoleFixture(_sam, Disk.Opened(5, vote: null, LogSlice.Empty, cached: 0, Id(9, 4)));
        _sam.Machine.HearsAll();
        follower.Role.Receive(
            new AppendEntries(Ann, Id(9, 4), committed, committed.Last.Index, ReadRound.None));
        return follower;
    }
}
