using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>What a log still knows after damage to its end.</summary>
public sealed class ControlFileTests
{
    private const string First = "00000001.seg";

    private readonly LogRig _rig = new(4096);

    public ControlFileTests()
    {
        _rig.Open();
        _rig.Write(LogRig.State(1, "ann"), LogRig.Entry(1, 1));
    }

    [Fact]
    public void An_older_copy_of_the_last_segment_stops_the_start_with_facts_and_advice()
    {
        var older = _rig.Disk.Bytes(First);
        _rig.Write(null, LogRig.Entry(2, 1));
        _rig.SegmentedLog.Finish();
        var disk = _rig.Disk.AfterPowerLoss();

        disk.Put(First, older);

        Assert.Equal(
            "raft ann: the log in /memory is damaged: its valid records end at byte 609 of 00000001.seg.\n"
            + "At an orderly stop they reached byte 751 of 00000001.seg, so this is not an interrupted "
            + "last write.\n"
            + "The node does not start without entries or votes that it may have acknowledged.\n"
            + "Restore the file, or remove ann from the cluster and add it again under a new server id. "
            + "A server with peers and raft.healing.enabled does that by itself. "
            + "Only if no other server has the data: delete 00000000.new to start with what is left.",
            Refusal(disk));
    }

    [Fact]
    public void The_segments_of_an_earlier_day_stop_the_start()
    {
        var older = _rig.Disk.Bytes(First);
        _rig.Write(null, LogRig.Entry(2, 1, 3500));
        _rig.SegmentedLog.Finish();
        var disk = _rig.Disk.Copy();

        disk.Put(First, older);
        disk.Remove("00000002.seg");

        Assert.Contains("of 00000002.seg, so this is not", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void A_deleted_only_segment_stops_the_start()
    {
        var disk = _rig.Disk.Copy();

        disk.Remove(First);

        Assert.Contains("all log segments are missing", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stop_on_a_full_disk_proves_the_acknowledged_records()
    {
        var older = _rig.Disk.Bytes(First);
        _rig.Write(null, LogRig.Entry(2, 1));
        FillUp(_rig.Disk);
        _rig.Submit(null, LogRig.Entry(3, 1, 3500));
        Assert.False(_rig.Flush());

        _rig.Reopen();

        _rig.Disk.Put(First, older);
        Assert.Contains("At an orderly stop", Refusal(_rig.Disk), StringComparison.Ordinal);
    }

    [Fact]
    public void A_kill_or_a_power_loss_between_writes_causes_no_doubt()
    {
        Assert.Equal(Term.Zero, Open(_rig.Disk.AfterKill()).Doubt);
        Assert.Equal(Term.Zero, Open(_rig.Disk.AfterPowerLoss()).Doubt);
    }

    [Fact]
    public void A_term_and_vote_that_vanish_without_a_trace_come_back_with_a_doubt()
    {
        var older = _rig.Disk.Bytes(First);
        _rig.Write(LogRig.State(7, "bea"), LogRig.Entry(2, 7));
        var disk = _rig.Disk.Copy();
        disk.Put(First, older);

        var journal = Open(disk);

        Assert.Equal((LogRig.State(7, "bea"), new Term(7)), (journal.Contents.HardState, journal.Doubt));
        disk = disk.AfterPowerLoss();
        disk.Remove(ControlFile.Name);
        Assert.Equal(LogRig.State(7, "bea"), Open(disk).Contents.HardState);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_crash_at_any_step_of_a_cut_keeps_the_doubt(bool hadControlFile)
    {
        var steps = 0;
        for (var crashes = true; crashes; steps++)
        {
            var disk = Torn();
            if (!hadControlFile) disk.Remove(ControlFile.Name);
            disk.FaultAt = (number, _) => number == steps + 1 ? DiskFault.CrashAfter : DiskFault.None;

            crashes = MemoryDisk.Crashes(() => Open(disk));

            var losses = Enumerable.Range(0, 20).Select(seed => disk.AfterPowerLoss(new Random(seed)));
            Assert.All(losses.Append(disk.AfterKill()), after => Assert.Equal(1, Open(after).Doubt.Value));
        }

        Assert.True(steps > 5);
    }

    [Fact]
    public void A_doubt_outlasts_an_orderly_stop_and_ends_only_after_the_entries_are_durable()
    {
        var disk = Torn();
        Open(disk).Finish();
        var steps = 0;
        for (var crashes = true; crashes; steps++)
        {
            var copy = disk.Copy();
            var journal = Open(copy);
            Assert.Equal(new Term(1), journal.Doubt);
            journal.Append(LogRig.Entry(1, 1));
            var crashAt = copy.Operations + steps + 1;
            copy.FaultAt = (number, _) => number == crashAt ? DiskFault.CrashAfter : DiskFault.None;

            crashes = MemoryDisk.Crashes(journal.EndDoubt);

            var after = Open(copy.AfterPowerLoss());
            Assert.True(after.Doubt != Term.Zero || after.Contents.Last.Index.Value == 1);
            Assert.True(crashes || after.Doubt == Term.Zero);
        }
    }

    [Fact]
    public void A_flipped_bit_in_the_control_file_causes_a_doubt_and_loses_nothing()
    {
        _rig.SegmentedLog.Finish();

        Assert.All(Enumerable.Range(0, 71), at =>
        {
            var disk = _rig.Disk.Copy();
            disk.Damage(ControlFile.Name, at);
            var journal = Open(disk);
            _rig.Model.ShouldBe(journal);
            Assert.Equal((true, new Term(1)), (journal.WasControlFileDamaged, journal.Doubt));
        });
    }

    [Fact]
    public void An_emptied_control_file_causes_a_doubt()
    {
        var disk = _rig.Disk.Copy();

        disk.Put(ControlFile.Name, []);

        Assert.Equal(new Term(1), Open(disk).Doubt);
    }

    [Fact]
    public void A_log_without_a_control_file_works_on_a_full_disk_and_gets_one_when_there_is_space()
    {
        var disk = _rig.Disk.Copy();
        disk.Remove(ControlFile.Name);
        FillUp(disk);
        var journal = Open(disk);
        journal.Append(LogRig.State(2, "bea"));
        journal.Sync();
        Assert.Equal(LogRig.State(2, "bea"), Open(disk.AfterPowerLoss()).Contents.HardState);

        disk.FaultAt = (_, _) => DiskFault.None;
        journal.Append(LogRig.Entry(2, 2));
        journal.Sync();

        Assert.Contains(ControlFile.Name, disk.List());
    }

    [Fact]
    public void An_outdated_control_file_does_not_hold_back_a_log_that_has_gone_on()
    {
        _rig.Reopen();
        var outdated = _rig.Disk.Bytes(ControlFile.Name);
        _rig.Write(LogRig.State(2), LogRig.Entry(2, 2, 3500), LogRig.Entry(3, 2, 3500));
        _rig.Compact(2, 2);
        _rig.DeleteUnneeded();
        var disk = _rig.Disk.Copy();

        disk.Put(ControlFile.Name, outdated);

        var journal = Open(disk);
        _rig.Model.ShouldBe(journal);
        Assert.Equal(Term.Zero, journal.Doubt);
    }

    [Fact]
    public void The_bytes_of_a_control_file_never_change()
    {
        var disk = Torn();

        Open(disk).Finish();

        Assert.Equal(
            "28000000FCC567A601000000000000000000000000000000F401000001000000000000006F020000"
            + "1F000000371FC99401000000000000000000000000000000F1010000616E6E",
            Convert.ToHexString(disk.Bytes(ControlFile.Name).AsSpan().TrimEnd((byte)0)));
    }

    [Fact]
    public void An_inspection_creates_no_control_file()
    {
        var disk = _rig.Disk.Copy();
        disk.Remove(ControlFile.Name);
        using var control = new ControlFile(disk);
        var errors = new LogErrors(LogRig.Ann, disk.Location);

        new LogRecovery(disk, control, LogRig.Ann, new LogSettings(), errors) { IsInspection = true }.Run();

        Assert.Equal([First], disk.List());
    }

    [Fact]
    public void The_end_that_an_orderly_stop_records_is_durable()
    {
        _rig.SegmentedLog.Finish();

        _rig.Disk = _rig.Disk.AfterPowerLoss();
        _rig.Open();

        Assert.Equal(Term.Zero, _rig.SegmentedLog.Doubt);
    }

    // The last byte of entry 1 is wrong.
    private MemoryDisk Torn()
    {
        var disk = _rig.Disk.Copy();
        disk.Damage(First, 608);
        return disk;
    }

    private static void FillUp(MemoryDisk disk) => disk.FaultAt = (_, operation) =>
        operation is DiskOperation.Create or DiskOperation.Allocate ? DiskFault.FailForSpace : DiskFault.None;

    private static SegmentedLog Open(MemoryDisk disk) =>
        SegmentedLog.Open(disk, LogRig.Ann, new LogSettings { SegmentBytes = 4096 });

    private static string Refusal(MemoryDisk disk) =>
        Assert.Throws<UnusableLogException>(() => Open(disk)).Message;
}
