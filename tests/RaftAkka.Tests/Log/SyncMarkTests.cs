using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Log;

/// <summary>Marks and seals keep a start from taking damage for an interrupted write.</summary>
public sealed class SyncMarkTests
{
    private const string First = "00000001.seg";

    private readonly LogRig _rig = new(4096);

    public SyncMarkTests()
    {
        _rig.Open();
        _rig.Write(LogRig.State(1), LogRig.Entry(1, 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_log_marks_its_entries_once_also_after_a_crash(bool crashes)
    {
        if (crashes) Restart();
        _rig.SegmentedLog.WriteMark();
        var marked = _rig.Disk.Bytes(First);

        _rig.SegmentedLog.WriteMark();
        Restart();
        _rig.SegmentedLog.WriteMark();

        Assert.Equal(marked, _rig.Disk.Bytes(First));
        AssertDamageIsNoticed();
    }

    [Fact]
    public void A_mark_without_space_comes_with_the_next_write()
    {
        _rig.Disk.FaultAt = (_, _) => DiskFault.FailForSpace;
        _rig.SegmentedLog.WriteMark();
        _rig.Disk.FaultAt = (_, _) => DiskFault.None;

        _rig.Write(null, LogRig.Entry(2, 1));

        AssertDamageIsNoticed();
    }

    [Fact]
    public void A_broken_disk_is_reported_by_the_write_of_a_mark()
    {
        _rig.Disk.FaultAt = (_, _) => DiskFault.Fail;

        Assert.Throws<DiskException>(_rig.SegmentedLog.WriteMark);
    }

    [Fact]
    public void No_mark_is_written_behind_the_end_that_a_successor_names()
    {
        _rig.Disk.RefusesToOpen = _ => DiskFailure.OutOfResources;
        Assert.Throws<DiskException>(() => _rig.SegmentedLog.EndSegment());
        var before = _rig.Disk.Bytes(First);

        _rig.SegmentedLog.WriteMark();

        Assert.Equal(before, _rig.Disk.Bytes(First));

        // The next write removes the successor.
        _rig.Write(null, LogRig.Entry(1, 2));
        _rig.SegmentedLog.WriteMark();
        AssertDamageIsNoticed();
    }

    [Fact]
    public void A_mark_is_durable_before_a_successor_counts_it()
    {
        _rig.SegmentedLog.WriteMark();
        _rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.SyncDirectory ? DiskFault.CrashAfter : DiskFault.None;
        Assert.True(MemoryDisk.Crashes(() => _rig.SegmentedLog.EndSegment()));

        _rig.Disk = _rig.Disk.AfterPowerLoss();
        _rig.Open();

        Assert.Equal(Id(1, 1), _rig.SegmentedLog.Contents.Last);
    }

    [Fact]
    public void A_seal_is_durable_before_its_successor_is_used()
    {
        _rig.Write(null, LogRig.Entry(2, 1, 3500));
        var disk = _rig.Disk.AfterPowerLoss();

        disk.Remove("00000002.seg");

        Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings()));
    }

    private void Restart()
    {
        _rig.Disk = _rig.Disk.AfterKill();
        _rig.Open();
    }

    private void AssertDamageIsNoticed()
    {
        var disk = _rig.Disk.Copy();
        disk.Damage(First, _rig.SegmentedLog.Contents.Locate(At(1)).Offset + RecordCodec.HeaderBytes);
        Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings()));
    }
}
