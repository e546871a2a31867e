using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Log;

public sealed class SegmentedLogCrashTests
{
    [Theory, MemberData(nameof(CrashStory.Crashes), MemberType = typeof(CrashStory))]
    public void A_crash_at_any_operation_loses_no_acknowledged_entry(string crash)
    {
        var crashes = CrashStory.AtEachOperation(at => CrashesAt(at, Enum.Parse<DiskFault>(crash)), (rig, _) =>
        {
            rig.Open();
            rig.Model.ShouldBe(rig.SegmentedLog);
        });

        Assert.True(crashes > 60, $"only {crashes} operations");
    }

    [Theory, MemberData(nameof(CrashStory.Crashes), MemberType = typeof(CrashStory))]
    public void A_crash_at_any_operation_of_a_recovery_loses_no_acknowledged_entry(string crash)
    {
        var crashes = CrashStory.AtEachOperationOfTheNextStart(
            step => CrashesAt(1 + 3 * step, DiskFault.CrashHalfway), Enum.Parse<DiskFault>(crash), seeds: 4, rig => rig.Open());

        Assert.True(crashes > 100, $"only {crashes} operations");
    }

    [Theory, Numbers(1, 50)]
    public void Bytes_of_a_truncated_write_are_never_read_as_a_later_one(int seed)
    {
        var rig = new LogRig(8192);
        rig.Open();
        rig.Write(LogRig.State(1), LogRig.Entry(1, 1));

        // Of three entries that were never acknowledged, the last two reach the disk.
        SubmitAndCrash(rig, LogRig.Entry(2, 1, 1000), LogRig.Entry(3, 1, 1000), LogRig.Entry(4, 1, 1000));
        var bytes = rig.Disk.AfterKill().Bytes("00000001.seg");
        bytes.AsSpan(bytes.AsSpan().IndexOf(LogRig.Entry(2, 1, 1000).Record.Span), 40).Clear();
        rig.Disk = new MemoryDisk();
        rig.Disk.Put("00000001.seg", bytes);
        rig.Open();
        Assert.Equal(1, rig.SegmentedLog.Contents.Last.Index.Value);

        // A new entry that ends right where they begin reaches the disk, and perhaps nothing else of its write.
        SubmitAndCrash(rig, LogRig.Entry(2, 1, 1000, fill: 9));
        rig.LosePower(new Random(seed));
    }

    [Theory, Numbers(1, 50)]
    public void Recovery_syncs_entries_that_were_only_in_the_page_cache(int seed)
    {
        var rig = new LogRig(4096);
        rig.Open();
        SubmitAndCrash(rig, LogRig.Entry(1, 3));

        rig.Disk = rig.Disk.AfterKill();        // The process ended before its sync; the machine still runs,
        rig.Open();                             // and the server acts on what it finds here,
        Assert.Equal(1, rig.SegmentedLog.Contents.Last.Index.Value);

        rig.LosePower(new Random(seed));        // so these entries must be durable.
        Assert.Equal(1, rig.SegmentedLog.Contents.Last.Index.Value);
    }

    [Fact]
    public void Recovery_syncs_file_names_that_were_only_in_the_page_cache()
    {
        var rig = new LogRig(4096);
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.SyncDirectory ? DiskFault.CrashBefore : DiskFault.None;
        Assert.True(MemoryDisk.Crashes(rig.Open));

        rig.Disk = rig.Disk.AfterKill();
        rig.Open();
        rig.Write(LogRig.State(1, "ann"), LogRig.Entry(1, 1));
        rig.LosePower(new Random(1));

        Assert.Equal(1, rig.SegmentedLog.Contents.Last.Index.Value);
    }

    // With the mark key, such a mark would prove something: no client knows it.
    [Theory]
    [InlineData(0), InlineData(1), InlineData(LogRig.MarkKey ^ 1)]
    public void A_forged_mark_in_a_command_proves_nothing(long key)
    {
        var rig = new LogRig(4096);
        rig.Open();
        var place = SegmentHeader.Bytes + LogRecords.Encode(default(HardState)).Length + RecordCodec.HeaderBytes;
        var markBytes = LogRecords.EncodeMark(LogRecords.SyncMark, 1, place, key).Length;
        var marks = Enumerable.Range(0, 20).SelectMany(
            mark => LogRecords.EncodeMark(LogRecords.SyncMark, 1, place + mark * markBytes, key));
        SubmitAndCrash(rig, LogEntry.Create(LogRig.Entry(1, 1).Id, EntryKind.Commands, [.. marks]));
        rig.Disk = rig.Disk.AfterKill();
        rig.Disk.Damage("00000001.seg", place + 12);

        rig.Open();

        Assert.Equal(EntryId.Zero, rig.SegmentedLog.Contents.Last);
        Assert.True(rig.SegmentedLog.BytesCut > 800);
    }

    // Without the seal, the loss of the last segment would go unnoticed.
    [Fact]
    public void Recovery_syncs_the_seal_that_a_crash_prevented()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Write && rig.Disk.List().Contains("00000002.seg") ? DiskFault.CrashBefore : DiskFault.None;
        Assert.True(MemoryDisk.Crashes(() => rig.WriteEach(Enumerable.Range(1, 200).Select(index => LogRig.Entry(index, 1)))));
        rig.Disk = rig.Disk.AfterKill();
        rig.Open();

        rig.Disk = rig.Disk.AfterPowerLoss();
        rig.Disk.Remove("00000002.seg");

        Assert.Contains("ends with a seal", Assert.Throws<UnusableLogException>(rig.Open).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_of_a_failed_sync_is_written_again_before_it_counts()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Submit(LogRig.State(3, "bea"), LogRig.Entry(1, 3));
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Sync ? DiskFault.Fail : DiskFault.None;
        Assert.Throws<DiskException>(() => rig.Flush());

        // The kernel has the bytes and considers them written, but the disk does not have them.
        rig.Disk = rig.Disk.AfterFailedSync();
        rig.Open();
        rig.LosePower(new Random(1));

        Assert.Equal(1, rig.SegmentedLog.Contents.Last.Index.Value);
    }

    [Fact]
    public void Recovery_finds_the_highest_number_that_a_loss_has_skipped_to()
    {
        static LogEntry Notice(int index, EntryKind kind, long number) => LogEntry.Create(
            Logs.Id(index, 1), kind, new LeaderCommand(LeaderCommandKind.SkipRevisions, number).Encode());
        var rig = new LogRig(4096);
        rig.Open();
        rig.Write(
            LogRig.State(1), Notice(1, EntryKind.LeaderCommand, 70), Notice(2, EntryKind.LeaderCommand, 50),
            Notice(3, EntryKind.Commands, 90));

        rig.Reopen();

        Assert.Equal(70, rig.SegmentedLog.Contents.LastLoss);
    }

    [Fact]
    public void Recovery_deletes_a_segment_whose_creation_was_interrupted()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Disk.Put("00000002.new", [1]);

        rig.Reopen();

        Assert.DoesNotContain("00000002.new", rig.Disk.List());
    }

    [Theory, Numbers(1, 12)]
    public void A_first_start_on_a_broken_disk_stops_at_once_and_closes_its_files(int failing)
    {
        var rig = new LogRig(4096);
        rig.Disk.FaultAt = (number, _) => number == failing ? DiskFault.Fail : DiskFault.None;

        Assert.Throws<DiskException>(rig.Open);

        Assert.Equal(failing, rig.Disk.Operations);
        Assert.All(rig.Disk.List(), rig.Disk.Delete);   // It refuses to delete an open file.
    }

    private static void SubmitAndCrash(LogRig rig, params LogEntry[] entries)
    {
        rig.Submit(null, entries);
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Sync ? DiskFault.CrashBefore : DiskFault.None;
        Assert.True(MemoryDisk.Crashes(() => rig.Flush()));
    }

    // A story with everything in it: the first start, writes, replacing, three new segments, marks, and a
    // restart.
    private static LogRig? CrashesAt(int operation, DiskFault crash)
    {
        var rig = new LogRig(4096);
        var done = 0;
        rig.Disk.FaultAt = Fault;
        return MemoryDisk.Crashes(Story) ? rig : null;

        void Story()
        {
            rig.Open();
            rig.Write(LogRig.State(1, "ann"), LogRig.Entry(1, 1));
            rig.SegmentedLog.WriteMark();
            for (var i = 0; i < 6; i++)
            {
                rig.Submit(null, LogRig.Entry(2 + 2 * i, 1, 700), LogRig.Entry(3 + 2 * i, 1, 300));
                rig.Submit(LogRig.State(2 + i, "bea"));
                rig.Flush();
            }

            rig.Submit(LogRig.State(9, "ann"), LogRig.Entry(5, 9, 100), LogRig.Entry(6, 9, 3000));
            rig.Submit(LogRig.State(10));
            rig.Flush();
            rig.SegmentedLog.WriteMark();
            rig.SegmentedLog.Finish();
            rig.Disk = rig.Disk.AfterKill();
            rig.Disk.FaultAt = Fault;
            rig.Open();
            rig.Write(LogRig.State(11, "ann"), LogRig.Entry(7, 11, 5000), LogRig.Entry(8, 11));
            rig.SegmentedLog.Finish();
        }

        DiskFault Fault(int number, DiskOperation _) => ++done == operation ? crash : DiskFault.None;
    }
}
