using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>
/// The disk refuses one step of a write that needs a new segment; then a base goes ahead of the write to free space, and
/// any of its steps fails too; then the process ends in any way. Whatever was acknowledged is there at the next start.
/// </summary>
public sealed class SegmentedLogSpaceTests
{
    private const int Endings = 8;

    private static readonly DiskFault[] Seconds =
    [
        DiskFault.None, DiskFault.FailForSpace, DiskFault.FailHalfwayForSpace, DiskFault.FailForResources,
        DiskFault.CrashBefore, DiskFault.CrashHalfway, DiskFault.CrashAfter, DiskFault.Fail,
    ];

    public static TheoryData<string, string> Faults
    {
        get
        {
            var all = new TheoryData<string, string>();
            foreach (var first in (DiskFault[])
                [DiskFault.FailForSpace, DiskFault.FailHalfwayForSpace, DiskFault.FailForResources])
                foreach (var second in Seconds)
                    all.Add(first.ToString(), second.ToString());
            return all;
        }
    }

    [Fact]
    public void A_new_log_takes_one_mebibyte_and_its_segments_grow_to_the_setting()
    {
        var disk = new MemoryDisk();
        using var journal = SegmentedLog.Open(disk, LogRig.Ann, new LogSettings { SegmentBytes = 5 << 20 });
        journal.Append(LogRig.State(1, "ann"));

        for (var index = 1; index <= 12; index++) journal.Append(LogRig.Entry(index, term: 1, payloadBytes: 500_000));

        Assert.Equal([1 << 20, 4 << 20, 5 << 20], disk.Segments().Select(name => disk.Bytes(name).Length));
        Assert.Equal(1 << 30, new LogSettings { SegmentBytes = 1 << 30 }.BytesOfSegment(long.MaxValue));
    }

    [Theory, MemberData(nameof(Faults))]
    [Needs(Need.LongRun)]
    public void Refused_writes_and_a_base_lose_no_acknowledged_entry(string first, string second)
    {
        var (one, two) = (Enum.Parse<DiskFault>(first), Enum.Parse<DiskFault>(second));
        var steps = 0;
        for (var at = 1; Run(one, at, DiskFault.None, 0, ending: 0).First; at++)
            for (var then = 1; ; then++)
            {
                var reached = false;
                for (var ending = 0; ending < Endings; ending++) reached |= Run(one, at, two, then, ending).Second;
                steps++;
                if (!reached) break;
            }

        Assert.InRange(steps, 5, 1_000);
    }

    [Fact]
    public void An_entry_is_acknowledged_without_space_for_the_zeros_after_it()
    {
        var rig = new LogRig(1024 * 1024);
        rig.Open();
        var writes = 0;
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Write && ++writes == 2 ? DiskFault.FailHalfwayForSpace : DiskFault.None;

        rig.Submit(null, LogRig.Entry(1, 1));

        Assert.True(rig.Flush());
        Assert.Equal(2, writes);
        rig.Reopen();
    }

    [Theory]
    [InlineData(30_000, 2)]
    [InlineData(40_000, 1)]
    public void Zeros_follow_only_a_small_sync(int payloadBytes, int expectedWrites)
    {
        var rig = new LogRig(1024 * 1024);
        rig.Open();
        var writes = 0;
        rig.Disk.FaultAt = (_, operation) =>
        {
            if (operation == DiskOperation.Write) writes++;
            return DiskFault.None;
        };

        rig.Submit(null, LogRig.Entry(1, 1, payloadBytes));

        Assert.True(rig.Flush());
        Assert.Equal(expectedWrites, writes);
        rig.Reopen();
    }

    [Fact]
    public void Without_space_for_a_seal_the_next_segment_is_removed_for_a_base()
    {
        var rig = Full(out var index);
        var next = SegmentHeader.NameOf(rig.Disk.Segments().Count + 1);
        var isCreated = false;
        rig.Disk.FaultAt = (_, operation) =>
        {
            isCreated |= operation == DiskOperation.SyncDirectory;
            return isCreated && operation == DiskOperation.Write ? DiskFault.FailForSpace : DiskFault.None;
        };
        rig.Submit(null, LogRig.Entry(index, 1, 3000));
        Assert.False(rig.Flush());
        Assert.Contains(next, rig.Disk.Segments());

        rig.Disk.FaultAt = (_, operation) => operation == DiskOperation.Create ? DiskFault.FailForSpace : DiskFault.None;
        rig.SubmitBase(index - 1, 1);
        rig.FreeSpace();

        Assert.DoesNotContain(next, rig.Disk.Segments());
        Assert.Equal(index - 1, rig.SegmentedLog.Contents.Base.Index.Value);
        Assert.Single(rig.Disk.Segments());   // The base has let the log delete the old segments.
    }

    [Fact]
    public void A_base_that_frees_no_segment_does_not_use_the_reserve()
    {
        var rig = Full(out var index);
        rig.Disk.FaultAt = (_, operation) => operation == DiskOperation.Create ? DiskFault.FailForSpace : DiskFault.None;
        do rig.Submit(null, LogRig.Entry(index++, 1, 0));
        while (rig.Flush());

        for (var early = 1; early <= 5; early++)   // The first segment has more entries.
        {
            rig.SubmitBase(early, 1);
            rig.FreeSpace();
        }

        var last = index - 2;   // The next one waits for space.
        rig.SubmitBase(last, 1);
        rig.FreeSpace();

        Assert.Equal(last, rig.SegmentedLog.Contents.Base.Index.Value);
        Assert.Single(rig.Disk.Segments());
    }

    [Fact]
    public void A_foreign_segment_is_not_replaced()
    {
        var rig = Full(out var index);
        var next = SegmentHeader.NameOf(rig.Disk.Segments().Count + 1);
        rig.Disk.Put(next, [1, 2, 3]);
        rig.Submit(null, LogRig.Entry(index, 1, 3000));

        var refused = Assert.Throws<UnusableLogException>(() => rig.Flush());

        Assert.Contains($"{next} in /memory, but this node did not create the existing file", refused.Message, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], rig.Disk.Bytes(next));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(3500)]
    public void Writes_continue_wherever_the_start_of_a_segment_was_refused(int nextBytes) =>
        Assert.All(Enumerable.Range(1, 10), step =>
        {
            var rig = new LogRig(4096);
            rig.Open();
            rig.Write(LogRig.State(1), LogRig.Entry(1, 1));
            var refused = rig.Disk.Operations + step;
            rig.Disk.FaultAt = (number, _) => number == refused ? DiskFault.FailForSpace : DiskFault.None;
            Assert.Throws<DiskException>(() => rig.SegmentedLog.EndSegment());
            Assert.DoesNotContain("00000002.new", rig.Disk.List());

            rig.Write(null, LogRig.Entry(2, 1, nextBytes));
            rig.Disk = rig.Disk.AfterPowerLoss();
            rig.Open();

            Assert.Equal(2, LogModel.ReadAll(rig.SegmentedLog).Count);
        });

    [Fact]
    public void A_write_deletes_no_later_segment_that_the_log_has_not_created()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.SegmentedLog.EndSegment();
        rig.Disk.Put("00000003.seg", [1]);

        rig.Write(LogRig.State(1));

        Assert.Contains("00000003.seg", rig.Disk.List());
    }

    [Fact]
    public void The_segment_of_a_large_record_has_room_for_a_base()
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Write(LogRig.State(1, new string('a', 30)), LogRig.Entry(1, 1, 5000));
        rig.Disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Create ? DiskFault.FailForSpace : DiskFault.None;

        rig.SubmitBase(1, 1);

        Assert.True(rig.Flush());
    }

    private static (bool First, bool Second) Run(DiskFault first, int at, DiskFault second, int then, int ending)
    {
        var rig = Full(out var index);
        var firstStep = new Step(first, at);
        rig.Disk.FaultAt = (_, operation) => firstStep.Take(operation);
        rig.Submit(null, LogRig.Entry(index, 1, 3000));
        rig.Flush();

        var secondStep = new Step(second, then);
        rig.Disk.FaultAt = (_, operation) => secondStep.Take(operation);
        var isBroken = false;
        try
        {
            rig.SubmitBase(index - 1, 1);
            rig.FreeSpace();
            rig.Disk.FaultAt = (_, _) => DiskFault.None;
            if (ending is 1 or 3) rig.Flush();
            if (ending is 2 or 3) rig.SegmentedLog.Finish();
        }
        catch (SimulatedCrashException)
        {
            rig.Disk.FaultAt = (_, _) => DiskFault.None;
        }
        catch (DiskException e) when (e.Failure == DiskFailure.Broken)
        {
            isBroken = true;
        }

        rig.Disk = ending < 4 ? isBroken ? rig.Disk.AfterFailedSync() : rig.Disk.AfterKill()
            : rig.Disk.AfterPowerLoss(new Random(ending));
        rig.Open();   // The log has all acknowledged entries, and only submitted ones.

        var last = rig.SegmentedLog.Contents.Last.Index.Value;
        rig.Write(null, LogRig.Entry(last + 1, 1, 3000), LogRig.Entry(last + 2, 1, 100));
        rig.Reopen();
        return (firstStep.IsTaken, secondStep.IsTaken);
    }

    /// <summary>A log of three segments, in the last of which the next large entry has no room.</summary>
    private static LogRig Full(out long index)
    {
        var rig = new LogRig(4096);
        rig.Open();
        rig.Write(LogRig.State(1, "ann"));
        index = 1;
        while (rig.Disk.Segments().Count < 3) rig.Write(null, LogRig.Entry(index++, 1, 400));
        for (var more = 0; more < 3; more++) rig.Write(null, LogRig.Entry(index++, 1, 400));
        return rig;
    }

    /// <summary>Injects a fault into the n-th operation to which the fault applies.</summary>
    private sealed class Step(DiskFault fault, int number)
    {
        private int _seen;

        public bool IsTaken => _seen >= number;

        // A failed sync never counts as "no space", because the disk's contents are unknown afterwards.
        private bool IsForSpace => fault
            is DiskFault.FailForSpace or DiskFault.FailHalfwayForSpace or DiskFault.FailForResources;

        public DiskFault Take(DiskOperation operation)
        {
            if (fault == DiskFault.None) return DiskFault.None;
            if (IsForSpace && operation is (DiskOperation.Sync or DiskOperation.SyncDirectory)) return DiskFault.None;
            return ++_seen == number ? fault : DiskFault.None;
        }
    }
}
