using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

public sealed class SegmentedLogDamageTests
{
    private const int SegmentBytes = 4096;

    /// <summary>Each round flips another bit of each byte. Only a long run has all eight.</summary>
    public static TheoryData<int, bool> Rounds
    {
        get
        {
            var count = Sweep.Of(8, part: 1);
            var rounds = new TheoryData<int, bool>();
            for (var round = 0; round < count; round++)
            {
                rounds.Add(round, false);
                rounds.Add(round, true);
            }

            return rounds;
        }
    }

    [Theory, MemberData(nameof(Rounds))]
    public void A_flipped_bit_has_no_effect_or_stops_the_start(int round, bool compacted)
    {
        var rig = Written(compacted: compacted);

        // The bit changes from byte to byte, and also between fields that are a multiple of 8 bytes apart.
        var (refused, harmless) = Starts(
            rig, SegmentBytes,
            (disk, name, at) => disk.Damage(name, at, (byte)(1 << ((at + (at / 8) + round) % 8))),
            (_, journal) => rig.Model.ShouldBe(journal));

        Assert.True(refused > 50_000 / 8, $"{refused} refused");
        // Unwritten space, marks and seals.
        Assert.True(harmless > 5_000 / 8, $"{harmless} harmless");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damage_of_the_last_write_leaves_an_earlier_log_with_a_doubt(
        bool compacted)
    {
        var rig = Written(finished: false, compacted);

        Starts(rig, SegmentBytes, (disk, name, at) => disk.Damage(name, at, 0xFF),
            (_, journal) =>
            {
                if (journal.Doubt == Term.Zero) rig.Model.ShouldBe(journal);
                else rig.Model.ShouldBeEarlier(journal);
            });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_truncated_file_stops_the_start(bool compacted)
    {
        var (_, started) = Starts(Written(compacted: compacted), SegmentBytes,
            (disk, name, length) => disk.Put(name, disk.Bytes(name)[..length]));

        Assert.Equal(0, started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_an_orderly_stop_trailing_zeros_have_no_effect_or_stop_the_start(bool compacted)
    {
        var rig = Written(compacted: compacted);

        Starts(rig, SegmentBytes, ZeroFrom, (_, journal) => rig.Model.ShouldBe(journal));
    }

    // Trailing zeros look like unwritten space, so recovery cannot miss whole records at the end of the last segment.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_crash_trailing_zeros_leave_an_earlier_log_or_stop_the_start(bool compacted)
    {
        var rig = Written(finished: false, compacted);
        var last = rig.Disk.Segments()[^1];

        Starts(rig, SegmentBytes, ZeroFrom, (name, journal) =>
        {
            if (name == last) rig.Model.ShouldBeEarlier(journal);
            else rig.Model.ShouldBe(journal);
        });
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void A_missing_segment_stops_the_start_even_the_last_one(bool finished, bool compacted)
    {
        var rig = Written(finished, compacted);
        var names = rig.Disk.Segments();
        Assert.True(names.Count >= 3);
        Assert.Equal(compacted, names[0] != "00000001.seg");
        Assert.All(names, name =>
        {
            var disk = rig.Disk.Copy();
            disk.Remove(name);
            Assert.Contains($"{name} is missing", Refusal(disk), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Swapped_segments_stop_the_start()
    {
        var disk = Written().Disk.Copy();
        var (first, second) = (disk.Bytes("00000001.seg"), disk.Bytes("00000002.seg"));
        disk.Put("00000001.seg", second);
        disk.Put("00000002.seg", first);

        Assert.Contains(
            "it has the header of segment 00000002.seg", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_of_another_server_stops_the_start_and_both_are_named()
    {
        var disk = Written().Disk.Copy();
        var operations = disk.Operations;
        var bea = LogRig.Ann with { Server = new ServerId("bea"), Cluster = new ClusterId("other") };

        var refusal =
            Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(disk, bea, new LogSettings())).Message;

        Assert.Contains("server ann of group raft in cluster cluster", refusal, StringComparison.Ordinal);
        Assert.Contains("server bea of group raft in cluster other", refusal, StringComparison.Ordinal);
        Assert.Equal(operations + 1, disk.Operations);   // It made the names durable, and changed nothing.
    }

    [Fact]
    public void A_foreign_file_stops_the_start()
    {
        var disk = Written().Disk.Copy();
        disk.Put("notes.txt", [1]);

        Assert.Contains("'notes.txt'", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_format_version_stops_the_start()
    {
        var disk = Written().Disk.Copy();
        var bytes = disk.Bytes("00000001.seg");
        bytes[8] = 3;
        BitConverter.TryWriteBytes(
            bytes.AsSpan(12), Crc32C.Compute(bytes.AsSpan(0, 12), bytes.AsSpan(16, 496)));
        disk.Put("00000001.seg", bytes);

        Assert.Contains(
            "format version 3; this program supports versions up to 2", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_name_in_a_header_with_a_valid_checksum_is_damage()
    {
        var disk = Written().Disk.Copy();
        var bytes = disk.Bytes("00000001.seg");
        bytes[49] = (byte)' ';
        BitConverter.TryWriteBytes(
            bytes.AsSpan(12), Crc32C.Compute(bytes.AsSpan(0, 12), bytes.AsSpan(16, 496)));
        disk.Put("00000001.seg", bytes);

        Assert.Contains("its header has an invalid value", Refusal(disk), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_record_of_a_newer_version_is_reported_as_such(bool isMarked)
    {
        var rig = new LogRig(SegmentBytes);
        rig.Open();
        rig.Write(LogRig.State(1, "ann"), LogRig.Entry(1, 1, 50));
        if (isMarked) rig.SegmentedLog.WriteMark();
        var disk = rig.Disk.Copy();
        var bytes = disk.Bytes("00000001.seg");
        var record = bytes.AsSpan(512 + 28 + 31, RecordCodec.HeaderBytes + 50);
        record[25] = 3;
        BitConverter.TryWriteBytes(record[4..], Crc32C.Compute(record[..4], record[8..]));
        disk.Put("00000001.seg", bytes);

        Assert.Contains("contains a record of version 3 at byte 571", Refusal(disk), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x42)]
    [InlineData(0xF7)]
    public void A_record_of_an_unknown_kind_stops_the_start_instead_of_being_skipped(byte kind)
    {
        var rig = new LogRig(SegmentBytes);
        rig.Open();
        var disk = rig.Disk.Copy();
        var bytes = disk.Bytes("00000001.seg");
        RecordCodec.Encode(LogRig.Entry(1, 1).Id, kind, [1, 2]).CopyTo(bytes, 512 + 28);
        disk.Put("00000001.seg", bytes);

        Assert.Contains($"unknown kind {kind} at byte 540", Refusal(disk), StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_is_reported_with_place_facts_and_advice()
    {
        var disk = Written().Disk.Copy();
        disk.Damage("00000001.seg", 512 + 28 + 30);

        var refusal = Refusal(disk);

        Assert.StartsWith(
            "raft ann: log segment 00000001.seg in /memory is damaged at byte 540: checksum ", refusal,
            StringComparison.Ordinal);
        Assert.Contains("The next segment, 00000002.seg, says", refusal, StringComparison.Ordinal);
        Assert.Contains("remove ann from the cluster and add it again under a new server id", refusal,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_that_appears_later_is_detected_by_reads()
    {
        var rig = Written();
        rig.Disk.Damage("00000001.seg", 512 + 28 + 40);

        var refusal = Assert.Throws<UnusableLogException>(() => LogModel.ReadAll(rig.SegmentedLog)).Message;

        Assert.Contains("00000001.seg in /memory is damaged at byte 571", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void An_error_names_no_server_if_the_owner_of_the_log_is_unknown()
    {
        var error = new LogErrors(LogIdentity.Unknown, "/data").Missing("00000002.seg", "00000003.seg exists");

        Assert.StartsWith("raft: log segment 00000002.seg is missing", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("00000007.seg", true)]
    [InlineData(SegmentedLog.RestoreMarker, true)]
    [InlineData("notes.txt", false)]
    public void Only_a_segment_or_an_unfinished_restore_counts_as_a_log(string file, bool isLog)
    {
        using var disk = new MemoryDisk();
        disk.Put(file, [1]);

        Assert.Equal(isLog, SegmentedLog.IsIn(disk));
    }

    [Fact]
    public void A_new_log_is_new_and_an_interrupted_first_start_leaves_nothing_behind()
    {
        var disk = new MemoryDisk();
        disk.Put("00000001.new", new byte[100]);

        Assert.True(Recover(disk)!.IsNew);
        Assert.False(Recover(disk)!.IsNew);
        Assert.Equal(["00000001.seg"], disk.Segments());
    }

    // With a compaction, the second half follows two bases. One of them is the second to last record.
    private static LogRig Written(bool finished = true, bool compacted = false)
    {
        var rig = new LogRig(SegmentBytes, keepsHistory: true);
        rig.Open();
        rig.Write(LogRig.State(1, "ann"), LogRig.Entry(1, 1, 100));
        for (var i = 0; i < 7; i++)
        {
            if (compacted && i == 3) rig.Compact(4, 3);
            rig.Write(
                LogRig.State(2 + i), LogRig.Entry(2 + 2 * i, 2 + i, 900),
                LogRig.Entry(3 + 2 * i, 2 + i, 300));
            if (i % 2 == 0) rig.SegmentedLog.WriteMark();
            rig.Write(null, LogRig.Entry(3 + 2 * i, 2 + i, i));
        }

        rig.Write(LogRig.State(9, "bea"), LogRig.Entry(10, 9, 20), LogRig.Entry(11, 9, 0));
        if (compacted) rig.Compact(6, 4);
        rig.DeleteUnneeded();
        if (compacted) rig.Write(null, LogRig.Entry(12, 9, 5));
        if (finished) rig.SegmentedLog.Finish();
        rig.Disk = rig.Disk.AfterKill();
        if (finished) rig.Open();
        return rig;
    }

    /// <summary>Damages each segment at each offset, starts the log, and checks the starts that succeed.</summary>
    private static (int Refused, int Started) Starts(
        LogRig rig, int places, Action<MemoryDisk, string, int> damage, Action<string, SegmentedLog>? check = null)
    {
        var (refused, started) = (0, 0);
        foreach (var name in rig.Disk.Segments())
            for (var place = 0; place < places; place++)
            {
                var disk = rig.Disk.Copy();
                damage(disk, name, place);
                if (Recover(disk) is { } journal)
                {
                    started++;
                    check?.Invoke(name, journal);
                }
                else
                {
                    refused++;
                }
            }

        return (refused, started);
    }

    private static void ZeroFrom(MemoryDisk disk, string name, int from) =>
        disk.Put(name, [.. disk.Bytes(name)[..from], .. new byte[SegmentBytes - from]]);

    private static SegmentedLog? Recover(MemoryDisk disk)
    {
        try
        {
            return SegmentedLog.Open(disk, LogRig.Ann, new LogSettings { SegmentBytes = SegmentBytes });
        }
        catch (UnusableLogException)
        {
            return null;
        }
    }

    private static string Refusal(MemoryDisk disk) =>
        Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings())).Message;
}
