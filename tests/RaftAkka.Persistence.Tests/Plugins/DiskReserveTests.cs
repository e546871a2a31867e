using RaftAkka.Log;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Tests.Plugins;

public sealed class DiskReserveTests
{
    private const long MiB = 1024 * 1024;

    private static readonly RaftNodeSettings Defaults = new()
    {
        Cluster = new("journal"),
        Server = new("n1"),
        Members = [],
        DataDirectory = "data",
        SnapshotEveryBytes = 64 * (int)MiB,
    };

    [Theory]
    [InlineData(200, 120, 190), InlineData(10_000, 6_000, 9_700), InlineData(1_000_000, 900_000, 999_000)]
    public void A_journal_that_starts_without_room_for_a_copy_takes_events_until_its_log_needs_the_rest(
        long disk, long first, long last)
    {
        var reserve = new DiskReserve(Defaults);

        long[] states = [first, last, disk / 10, first];
        var rooms = states.Select(
            state => reserve.RoomIn(new DiskUsage((disk - state) * MiB, 0, state * MiB), state * MiB));

        Assert.Equal([true, false, true, false], rooms.Select(room => room.Bytes > 0));
    }

    [Theory]
    [InlineData(200, 45, true), InlineData(200, 60, false)]
    [InlineData(10_000, 3_800, true), InlineData(10_000, 4_100, false)]
    [InlineData(1_000_000, 495_000, true), InlineData(1_000_000, 499_000, false)]
    public void A_disk_keeps_room_to_compact_its_state(long disk, long state, bool takesEvents)
    {
        var usage = new DiskUsage((disk - state) * MiB, Log: 0, state * MiB);

        Assert.Equal(takesEvents, new DiskReserve(Defaults).RoomIn(usage, state * MiB).Bytes > 0);
    }

    [Fact]
    public void A_refusal_lasts_until_there_is_room_for_a_while()
    {
        var reserve = new DiskReserve(Defaults);

        long[] states = [40, 52, 55, 52, 45];
        var rooms = states.Select(
            state => reserve.RoomIn(new DiskUsage((200 - state) * MiB, 0, state * MiB), state * MiB));

        Assert.Equal([true, true, false, false, true], rooms.Select(room => room.Bytes > 0));
    }

    [Fact]
    public void The_copy_of_a_running_compaction_causes_no_refusal()
    {
        var usage = new DiskUsage(Free: 20_000 * MiB, Log: 200 * MiB, State: 80_000 * MiB);

        Assert.True(new DiskReserve(Defaults).RoomIn(usage, 40_000 * MiB).Bytes > 0);
    }

    [Fact]
    public void Snapshots_have_room_after_events_have_none()
    {
        var room = new DiskReserve(Defaults).RoomIn(new DiskUsage(144 * MiB, 0, 56 * MiB), 56 * MiB);

        Assert.Equal(DiskRoom.Of(0, room.WithSpare), room);
        Assert.InRange(room.WithSpare, MiB, 8 * MiB);
    }

    [Theory]
    [InlineData(50, 0), InlineData(0, 50)]
    public void Snapshots_get_their_room_once_if_the_log_or_another_program_causes_the_refusal(
        long log, long other)
    {
        var reserve = new DiskReserve(Defaults);
        Assert.True(reserve.RoomIn(new DiskUsage(160 * MiB, 0, 40 * MiB), 40 * MiB).Bytes > 0);

        Assert.Equal(0, RoomAt(52).Bytes);
        Assert.InRange(RoomAt(52).WithSpare, 5 * MiB, 7 * MiB);
        Assert.InRange(RoomAt(56).WithSpare, MiB, 3 * MiB);
        Assert.Equal(DiskRoom.Of(0, 0), RoomAt(59));

        DiskRoom RoomAt(long state) => reserve.RoomIn(
            new DiskUsage((200 - log - other - state) * MiB, log * MiB, state * MiB), state * MiB);
    }

    [Fact]
    public void Snapshots_never_get_the_last_space_of_the_log()
    {
        var reserve = new DiskReserve(Defaults);
        reserve.RoomIn(new DiskUsage(160 * MiB, 0, 40 * MiB), 40 * MiB);

        Assert.Equal(DiskRoom.Of(0, 0), reserve.RoomIn(new DiskUsage(MiB, 0, 40 * MiB), 40 * MiB));
    }

    [Fact]
    public void Snapshots_have_room_after_a_start_beyond_the_capacity()
    {
        var room = new DiskReserve(Defaults).RoomIn(new DiskUsage(130 * MiB, 0, 70 * MiB), 70 * MiB);

        Assert.Equal(0, room.Bytes);
        Assert.InRange(room.WithSpare, MiB, 8 * MiB);
    }

    [Theory]
    [InlineData(20), InlineData(90)]   // A leader cuts the longer log.
    public void The_replay_of_the_log_does_not_use_up_the_room_for_snapshots(long lastAtStart)
    {
        var reserve = new DiskReserve(Defaults);
        Assert.Equal(0, RoomAt(45, applied: 10, lastAtStart).Bytes);

        Assert.InRange(RoomAt(60, applied: 20, last: 20).WithSpare, 6 * MiB, 7 * MiB);
        Assert.Equal(DiskRoom.Of(0, 0), RoomAt(67, applied: 30, last: 31));

        DiskRoom RoomAt(long state, long applied, long last) => reserve.RoomIn(
            new DiskUsage((160 - state) * MiB, 40 * MiB, state * MiB), state * MiB,
            (new LogIndex(applied), new LogIndex(last)));
    }

    [Fact]
    public void Snapshots_leave_room_to_compact_after_another_program_has_taken_a_tenth_of_the_disk()
    {
        const long State = 4_000 * MiB, Log = 384 * MiB, Free = (9_000 * MiB) - State - Log;
        var reserve = new DiskReserve(Defaults);
        reserve.RoomIn(new DiskUsage(10_000 * MiB, 0, 0), 0);
        reserve.RoomIn(new DiskUsage(Free + (1_000 * MiB), Log, State), State);

        var spare = reserve.RoomIn(new DiskUsage(Free, Log, State), State).WithSpare;

        Assert.Equal(128 * MiB, spare);
        Assert.True(SpaceReclaimer.HasRoom(Free - spare, State + spare, deletedBytes: 0));
    }

    [Theory]
    [InlineData(95, 50, 55, true), InlineData(25, 10, 165, true), InlineData(6, 50, 144, true)]
    [InlineData(135, 10, 55, false), InlineData(4, 50, 55, false), InlineData(300, 50, 55, false)]
    public void A_refusing_disk_wants_a_checkpoint_that_fits_and_frees_old_files(
        long free, long log, long files, bool wants)
    {
        var reserve = new DiskReserve(Defaults);

        reserve.RoomIn(new DiskUsage(free * MiB, log * MiB, files * MiB), 55 * MiB);

        Assert.Equal(wants, reserve.WantsCheckpoint(unflushedBytes: 2 * MiB));
    }
}
