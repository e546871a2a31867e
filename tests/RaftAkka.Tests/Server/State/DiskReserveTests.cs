using RaftAkka.Log;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.State;

/// <summary>
/// How much new data a disk takes, in MiB. The log may need 6, and the usual disk has 240 more. That is three
/// copies of a state of 80, of which an eighth is spare.
/// </summary>
public sealed class DiskReserveTests
{
    private const int MiB = 1024 * 1024;

    private static readonly RaftNodeSettings Settings =
        new ServerFixture().Server.Settings with { SegmentBytes = MiB, SnapshotEveryBytes = MiB };

    private readonly DiskReserve _reserve = new(Settings);

    [Fact]
    public void A_small_disk_keeps_space_for_the_log_and_two_old_copies_of_the_state()
    {
        Assert.Equal(Room(50, withSpare: 60), Measure(state: 20));
        Assert.Null(_reserve.Problem);
    }

    [Fact]
    public void A_large_disk_keeps_space_for_one_old_copy_and_512_MiB_of_a_second() =>
        Assert.Equal(Room(700, withSpare: 800), Measure(state: 0, disk: 6 + 800 + 800 + 512));

    [Fact]
    public void Files_that_the_server_frees_by_itself_count_as_free_space() =>
        Assert.Equal(Room(50, withSpare: 60), Measure(state: 20, oldCopies: 40));

    [Fact]
    public void A_nearly_full_disk_offers_only_its_spare_space_and_says_so()
    {
        Assert.Equal(Room(0, withSpare: 10), Measure(state: 70));
        Assert.Matches("176 MiB were free, which the state of 70 MiB needs", _reserve.Problem);
    }

    [Fact]
    public void A_disk_without_free_space_is_full() =>
        Assert.Equal(DiskRoom.Full, Measure(state: 70, disk: 70));

    [Fact]
    public void A_refusal_ends_only_with_room_for_more_than_two_snapshot_periods()
    {
        Measure(state: 70);

        Assert.Equal(0, Measure(state: 68).Bytes);
        Assert.Equal(3 * MiB, Measure(state: 67).Bytes);
        Assert.Null(_reserve.Problem);
        Assert.Equal(MiB, Measure(state: 69).Bytes);
    }

    [Fact]
    public void A_state_that_starts_without_room_for_a_copy_may_grow_until_it_has_once_been_small()
    {
        Assert.NotEqual(0, Measure(state: 130).Bytes);

        Measure(state: 30);

        Assert.Equal(0, Measure(state: 130).Bytes);
    }

    [Theory]
    [InlineData(70, 80, 0, true)]
    [InlineData(70, 0, 10, true)]
    [InlineData(70, 0, 0, false)]
    [InlineData(20, 80, 10, false)]
    public void Only_a_disk_that_refuses_data_and_holds_old_files_wants_a_checkpoint(
        int state, int oldCopies, int log, bool wants)
    {
        Measure(state, oldCopies, log);

        Assert.Equal(wants, _reserve.WantsCheckpoint(unflushedBytes: MiB));
    }

    [Fact]
    public void A_checkpoint_that_may_not_fit_is_not_wanted()
    {
        Measure(state: 70, oldCopies: 80);

        Assert.False(_reserve.WantsCheckpoint(unflushedBytes: 48 * MiB));
    }

    [Fact]
    public void Without_the_reserve_a_disk_may_fill_up()
    {
        var reserve = new DiskReserve(Settings with { ReservesDiskSpace = false });

        Assert.Equal(default, reserve.RoomIn(new DiskUsage(Free: 0, Log: 0, State: MiB), MiB));
        Assert.Null(reserve.Problem);
    }

    [Fact]
    public void Other_files_may_take_the_space_that_the_state_does_not_need()
    {
        var usage = new DiskUsage(Free: 211 * MiB, Log: 0, State: 35 * MiB);

        Assert.InRange(DiskReserve.BytesForOthers(Settings, usage, 35 * MiB), 118 * MiB, 120 * MiB);
    }

    private static DiskRoom Room(long room, long withSpare) => new(room * MiB, withSpare * MiB);

    private DiskRoom Measure(long state, long oldCopies = 0, long log = 0, long disk = 246)
    {
        var free = disk - state - oldCopies - log;
        return _reserve.RoomIn(new DiskUsage(free * MiB, log * MiB, (state + oldCopies) * MiB), state * MiB);
    }
}
