using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

public sealed class SegmentedLogCompactionTests
{
    [Theory, MemberData(nameof(CrashStory.Crashes), MemberType = typeof(CrashStory))]
    public void A_crash_at_any_operation_of_a_compaction_loses_no_acknowledged_entry(string crash)
    {
        var crashes = CrashStory.AtEachOperation(at => CrashesAt(at, Enum.Parse<DiskFault>(crash)), (rig, seed) =>
        {
            rig.Open();

            // The next start finishes the compaction, and another crash loses nothing.
            rig.DeleteUnneeded();
            rig.LosePower(new Random(seed));
        });

        Assert.True(crashes > 100, $"only {crashes} operations");
    }

    [Theory, MemberData(nameof(CrashStory.Crashes), MemberType = typeof(CrashStory))]
    public void A_crash_at_any_operation_of_the_next_start_loses_no_acknowledged_entry(string crash)
    {
        var crashes = CrashStory.AtEachOperationOfTheNextStart(
            step => CrashesAt(2 + 5 * step, DiskFault.CrashHalfway), Enum.Parse<DiskFault>(crash), seeds: 3, OpenAndDelete);

        Assert.True(crashes > 100, $"only {crashes} operations");
    }

    [Fact]
    public void A_base_drops_the_entries_up_to_it_and_their_segments()
    {
        var rig = Written();
        var segments = rig.Disk.Segments().Count;

        rig.Compact(12, 1);
        rig.DeleteUnneeded();

        Assert.Equal(12, rig.SegmentedLog.Contents.Base.Index.Value);
        Assert.Equal(20, rig.SegmentedLog.Contents.Last.Index.Value);
        Assert.Equal("00000005.seg", rig.Disk.Segments()[0]);   // Three entries of 1000 bytes in each.
        Assert.Equal(segments - 4, rig.Disk.Segments().Count);
        rig.Model.ShouldBe(rig.SegmentedLog);
        rig.Reopen();
    }

    [Fact]
    public void Segments_are_deleted_only_after_the_base_is_durable()
    {
        var rig = Written();

        rig.SegmentedLog.Compact(new EntryId(new Term(1), new LogIndex(12)));
        Assert.False(rig.SegmentedLog.HasObsoleteSegments);

        rig.SegmentedLog.Sync();
        Assert.True(rig.SegmentedLog.HasObsoleteSegments);
    }

    [Fact]
    public void Each_deletion_is_durable_before_the_next_one()
    {
        var rig = Written();
        rig.Compact(12, 1);
        var operations = new List<DiskOperation>();
        rig.Disk.FaultAt = (_, operation) =>
        {
            operations.Add(operation);
            return DiskFault.None;
        };

        rig.DeleteUnneeded();

        Assert.Equal(
            Enumerable.Repeat(new[] { DiskOperation.Delete, DiskOperation.SyncDirectory }, 4).SelectMany(x => x),
            operations);
    }

    [Fact]
    public void A_segment_is_closed_before_it_is_deleted()
    {
        var rig = Written();
        rig.SegmentedLog.Read(new LogIndex(1), new LogIndex(2), 5000, []);
        rig.Compact(12, 1);

        rig.DeleteUnneeded();   // The memory disk refuses to delete an open file.

        rig.SegmentedLog.Read(new LogIndex(13), new LogIndex(20), 50_000, []);
        rig.Model.ShouldBe(rig.SegmentedLog);
    }

    [Fact]
    public void A_base_after_the_last_entry_leaves_an_empty_log()
    {
        var rig = Written();
        rig.Compact(500, 7);
        rig.DeleteUnneeded();

        Assert.Equal("500@7", rig.SegmentedLog.Contents.Last.ToString());
        Assert.Single(rig.Disk.Segments());
        Assert.Empty(rig.SegmentedLog.ReadTail(1000));
        rig.Reopen();

        rig.Write(LogRig.State(8), LogRig.Entry(501, 8), LogRig.Entry(502, 8));
        Assert.Equal("501@8 502@8", string.Join(' ', rig.SegmentedLog.ReadTail(1000).Select(entry => entry.Id)));
        rig.Reopen();
        Assert.Equal("500@7 502@8", $"{rig.SegmentedLog.Contents.Base} {rig.SegmentedLog.Contents.Last}");
    }

    [Theory]
    [InlineData(10, 2)]   // Another leader's entry stands there,
    [InlineData(20, 2)]   // at the very end too.
    public void A_base_that_is_not_in_the_log_replaces_the_whole_log(long index, long term)
    {
        var rig = Written();
        rig.Compact(index, term);
        rig.DeleteUnneeded();

        Assert.Equal($"{index}@{term}", rig.SegmentedLog.Contents.Last.ToString());
        Assert.Empty(rig.SegmentedLog.Contents.Terms);
        Assert.Single(rig.Disk.Segments());
        rig.Reopen();
    }

    [Fact]
    public void An_earlier_base_changes_nothing_and_writes_nothing()
    {
        var rig = Written();
        rig.Compact(12, 1);
        var operations = rig.Disk.Operations;

        rig.Compact(12, 9);
        rig.Compact(3, 1);

        Assert.Equal("12@1", rig.SegmentedLog.Contents.Base.ToString());
        Assert.Equal(operations, rig.Disk.Operations);
    }

    [Fact]
    public void Replaced_entries_do_not_keep_segments_from_being_deleted()
    {
        // The first segments hold 1 to 20; the log is then 1 to 9 of them and a new 10, in another segment.
        var rig = Written();
        rig.Write(LogRig.State(2), LogRig.Entry(10, 2, 1000), LogRig.Entry(11, 2, 1000));
        rig.Compact(9, 1);
        rig.DeleteUnneeded();

        rig.Reopen();

        Assert.Equal("9@1 11@2", $"{rig.SegmentedLog.Contents.Base} {rig.SegmentedLog.Contents.Last}");
        Assert.True(rig.Disk.Segments().Count <= 2);
    }

    [Fact]
    public void A_log_without_its_first_segments_and_without_a_base_does_not_open()
    {
        var rig = Written();
        rig.Compact(5, 1);   // Entry 6 is the last one of the second segment.
        rig.DeleteUnneeded();
        rig.SegmentedLog.Finish();
        var names = rig.Disk.Segments();
        Assert.Equal("00000002.seg", names[0]);
        var disk = rig.Disk.Copy();
        disk.Remove(names[0]);

        var refusal = Assert.Throws<UnusableLogException>(
            () => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings())).Message;

        Assert.Contains("00000002.seg is missing", refusal, StringComparison.Ordinal);
        Assert.Contains("entries up to 6 were before 00000003.seg", refusal, StringComparison.Ordinal);
        Assert.Contains("replaced only those up to 5@1", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_segment_stops_the_start_even_before_the_base()
    {
        var rig = Written();
        rig.Compact(15, 1);
        var disk = rig.Disk.Copy();
        disk.Remove("00000003.seg");

        var refusal = Assert.Throws<UnusableLogException>(
            () => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings())).Message;

        Assert.Contains("00000003.seg is missing", refusal, StringComparison.Ordinal);
    }

    // The log notices a full disk when the active segment is full and no new one can be created. So each segment reserves
    // space for a base, whatever the sizes of its records.
    [Fact]
    public void A_full_segment_on_a_full_disk_has_room_for_a_base()
    {
        Assert.All(Enumerable.Range(0, 300), payload =>
        {
            var rig = Written();
            rig.Disk.FaultAt = (_, operation) =>
                operation == DiskOperation.Allocate ? DiskFault.FailForSpace : DiskFault.None;
            FillSegment(rig, payload);
            rig.Submit(LogRig.State(2));

            rig.SubmitBase(15, 1);
            Assert.False(rig.Flush());
            rig.FreeSpace();

            Assert.Equal("15@1", rig.SegmentedLog.Contents.Base.ToString());
            Assert.Equal("00000006.seg", rig.Disk.Segments()[0]);
            rig.Disk.FaultAt = (_, _) => DiskFault.None;
            Assert.True(rig.Flush());
            rig.Model.ShouldBe(rig.SegmentedLog);
            rig.LosePower(new Random(payload));
        });
    }

    [Fact]
    public void A_base_waits_for_an_earlier_write_that_replaces_its_entries()
    {
        var rig = Written();
        rig.Disk.FaultAt = (_, operation) =>
            operation is DiskOperation.Allocate or DiskOperation.Write ? DiskFault.FailForSpace : DiskFault.None;
        rig.Submit(LogRig.State(2), LogRig.Entry(9, 2, 4000));
        rig.SubmitBase(10, 1);

        Assert.False(rig.Flush());
        rig.FreeSpace();

        Assert.Equal(EntryId.Zero, rig.SegmentedLog.Contents.Base);
    }

    [Fact]
    public void A_compaction_frees_the_memory_of_its_entries()
    {
        var contents = OfAThousandEntries();

        contents.Compact(LogRig.Entry(750, 2).Id, LogRig.Entry(1000, 3).Id);

        Assert.Equal(8, contents.FirstSegment);
        Assert.Equal(new EntryPosition(8, 751), contents.Locate(new LogIndex(751)));
        Assert.Equal(["751@2", "800@3"], contents.Terms.Select(first => first.ToString()));
        Assert.Throws<ArgumentOutOfRangeException>(() => contents.Locate(new LogIndex(750)));
    }

    // Twenty entries of 1000 bytes, three in each segment of 4096 bytes.
    private static LogRig Written()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Write(LogRig.State(1, "ann"));
        rig.WriteEach(Enumerable.Range(1, 20).Select(index => LogRig.Entry(index, 1, 1000)));
        return rig;
    }

    // One more than fits.
    private static void FillSegment(LogRig rig, int payloadBytes)
    {
        var index = 21;
        do rig.Submit(null, LogRig.Entry(index++, 1, payloadBytes));
        while (rig.Flush());
    }

    private static LogContents OfAThousandEntries()
    {
        var contents = new LogContents(EntryId.Zero, EntryId.Zero);
        for (var index = 1; index <= 1000; index++)
            contents.Add(LogRig.Entry(index, 1 + index / 400).Id, new EntryPosition(1 + index / 100, index));
        return contents;
    }

    private static void OpenAndDelete(LogRig rig)
    {
        rig.Open();
        rig.DeleteUnneeded();
    }

    // A story with every kind of base: in the middle, at the end, in a replaced suffix, and after the last entry. Some
    // share a sync with writes, and one restart falls between a base and its deletion.
    private static LogRig? CrashesAt(int operation, DiskFault crash)
    {
        var rig = new LogRig(4096);
        var done = 0;
        rig.Disk.FaultAt = Fault;
        return MemoryDisk.Crashes(Story) ? rig : null;

        void Story()
        {
            rig.Open();
            rig.Write(LogRig.State(1, "ann"), [.. Entries(1, 9, 1)]);
            rig.Compact(4, 1);
            rig.DeleteUnneeded();

            rig.Submit(null, [.. Entries(10, 12, 1)]);
            rig.SubmitBase(11, 1);
            rig.Submit(LogRig.State(2, "bea"), [.. Entries(12, 15, 2)]);
            rig.Flush();
            rig.SegmentedLog.Finish();
            rig.Disk = rig.Disk.AfterKill();
            rig.Disk.FaultAt = Fault;
            rig.Open();
            rig.Write(null, [.. Entries(16, 20, 2)]);
            rig.DeleteUnneeded();
            rig.SegmentedLog.WriteMark();

            rig.Write(LogRig.State(3), [.. Entries(17, 18, 3)]);
            rig.SubmitBase(18, 4);
            rig.Submit(LogRig.State(4), [.. Entries(19, 22, 4)]);
            rig.Flush();
            rig.DeleteUnneeded();

            rig.SubmitBase(100, 5);
            rig.Submit(LogRig.State(5), [.. Entries(101, 105, 5)]);
            rig.Flush();
            rig.DeleteUnneeded();
            rig.Compact(105, 5);
            rig.DeleteUnneeded();
            rig.SegmentedLog.Finish();
        }

        DiskFault Fault(int number, DiskOperation _) => ++done == operation ? crash : DiskFault.None;
    }

    private static IEnumerable<LogEntry> Entries(int from, int to, int term) =>
        Enumerable.Range(from, to - from + 1).Select(index => LogRig.Entry(index, term, 700));
}
