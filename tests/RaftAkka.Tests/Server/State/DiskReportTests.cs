using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.State;

/// <summary>What the log and the receiver of snapshots know of the disk is in the server's status.</summary>
public sealed class DiskReportTests : ServerStory
{
    [Fact]
    public void A_disk_is_full_until_the_snapshot_fits()
    {
        FollowsAnn(term: 5, log: [5]);

        Streams.Says(new SnapshotDoesNotFit(Id(3, 5), "No space."));
        Assert.Equal((DiskState.Full, "No space."), Report());

        Streams.Says(new SnapshotFits());
        Assert.Equal((DiskState.Healthy, ""), Report());
    }

    [Fact]
    public void A_server_that_catches_up_through_entries_needs_no_room_for_the_snapshot()
    {
        FollowsAnn(term: 5, log: [5]);
        Streams.Says(new SnapshotDoesNotFit(Id(3, 5), "No space."));

        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5, 5), commit: 3);

        Assert.Equal((DiskState.Healthy, ""), Report());
    }

    [Fact]
    public void A_moved_directory_is_a_problem_until_it_returns()
    {
        FollowsAnn(term: 5, log: [5]);

        Disk.Says(new DirectoryMoved("It was moved."));
        Assert.Equal(["It was moved."], Status().Problems);

        Disk.Says(new DirectoryMoved(Problem: null));
        Assert.Empty(Status().Problems);
    }

    private (DiskState, string) Report() => (Status().Disk, string.Concat(Status().Problems));
}
