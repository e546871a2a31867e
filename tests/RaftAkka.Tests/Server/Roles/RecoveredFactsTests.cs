using RaftAkka.Log;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>What a server concludes from its files at the start.</summary>
public sealed class RecoveredFactsTests
{
    private static readonly LogOpened Compacted =
        Disk.Opened(5, vote: null, LogSlice.Empty, cached: 0, Id(9, 4));

    private static readonly SnapshotsOpened Restored =
        new(Snapshot(9, 4)) { Restored = new RestoreNote(Id(9, 4), new FoundingId(3), []) };

    private readonly ServerFixture _sam = new();

    [Fact]
    public void Without_its_snapshot_it_follows_and_waits_for_a_later_one()
    {
        var context = new RoleFixture(_sam, Compacted).Context;

        Assert.Equal((RepairNeed.Lost, At(9)), (context.Replica.Need, _sam.Server.State.CommitIndex));
        Assert.False(context.Snapshots.Needs(Id(8, 4)));
        Assert.True(context.Snapshots.Needs(Id(10, 4)));
    }

    [Fact]
    public void It_knows_which_numbers_were_given_out_before_a_loss()
    {
        var end = new OffsetMarker(70, At(9));
        var snapshots = new SnapshotsOpened(Snapshot(9, 4) with { StateStart = 50 }) { JournalEnd = end };

        var context = new RoleFixture(_sam, Compacted with { LastLoss = 60 }, snapshots).Context;

        Assert.Equal(end, context.Applier.EarlierEnd);
        Assert.Equal(((UInt128)50, 60L), _sam.Server.State.Stored);
    }

    [Fact]
    public void After_a_restore_it_founds_a_cluster_although_it_is_set_to_join()
    {
        var sam = new ServerFixture(change: settings => settings with { Joins = true });

        var context = new RoleFixture(sam, Compacted, Restored).Context;

        Assert.Equal([ServerFixture.Ann, ServerFixture.Bea], context.Members.OtherVoters);
    }

    [Fact]
    public void A_single_server_in_the_last_possible_term_does_not_campaign()
    {
        var sam = new ServerFixture(change: settings => settings with { Members = [settings.Members[^1]] });
        var log = Compacted with { HardState = new HardState(new Term(Headroom.TermMax), null) };

        var role = new RoleFixture(sam, log, new SnapshotsOpened(Snapshot(9, 4))).Role;

        Assert.Equal(ServerRole.Follower, role.Name);
    }
}
