using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Log;

namespace RaftAkka.Tests.Operations;

/// <summary>An inspection reports what a start would find, and changes no byte.</summary>
public sealed class InspectionTests : IDisposable
{
    private readonly DataFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void The_data_of_an_outvoted_server_does_not_become_a_new_cluster()
    {
        File.WriteAllBytes(Path.Combine(_data.Snapshots, "outvoted-at-41"), []);

        var refusal = Assert.Throws<OperationRefusedException>(() => LostQuorum.Plan(_data.Inspect(), "h1:1", default));

        Assert.Contains("outvoted at index 41", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_valid_directory_is_reported_in_full()
    {
        var report = _data.Inspect();

        Assert.Equal((DataVerdict.Valid, LogRig.Ann), (report.Verdict, report.Identity));
        Assert.Empty(report.Damages);
        Assert.Empty(report.Leftovers);
        Assert.Equal(LogRig.State(3, "bea"), report.HardState);
        Assert.Equal((Id(1, 20), Id(3, 60)), (report.Base, report.Last));

        Assert.All(report.Segments, segment => Assert.Equal(DataFolder.SegmentBytes, segment.Bytes));
        Assert.Equal(Id(1, 21), report.Segments[0].First);
        Assert.Equal(Id(3, 60), report.Segments[^1].Last);
        Assert.Equal(
            report.Segments.SkipLast(1).Select(segment => segment.Last!.Value.Index.Next),
            report.Segments.Skip(1).Select(segment => segment.First!.Value.Index));

        Assert.Equal([Id(1, 20), Id(3, 40)], report.Snapshots.Select(snapshot => snapshot.Last));
        Assert.All(report.Snapshots, snapshot => Assert.True(snapshot.IsValid && snapshot.Bytes > 70_000));
    }

    [Fact]
    public void An_inspection_changes_neither_files_nor_times()
    {
        Unchanged(DataVerdict.Valid);

        // What a start would clean up, cut off, set aside or seal.
        File.WriteAllBytes(Path.Combine(_data.Path, "00000099.new"), [1]);
        File.WriteAllBytes(Path.Combine(_data.Snapshots, "snapshot-00000000000000000050-0000000003.raft.new"), [1]);
        File.WriteAllBytes(Path.Combine(_data.Snapshots, "receive-5-1-ffff-01234567"), [1]);
        TearLastWrite();
        var report = Unchanged(DataVerdict.Valid);
        Assert.Equal(5, report.Leftovers.Count);
        Assert.Contains(report.Leftovers, leftover => leftover.Contains("is doubtful", StringComparison.Ordinal));
        Assert.Contains(report.Leftovers, leftover => leftover.EndsWith("the log cannot distinguish the two.", StringComparison.Ordinal));

        DataFolder.Flip(Directory.GetFiles(_data.Snapshots, "*40-*.raft").Single(), 300);
        Unchanged(DataVerdict.Damaged);
        DataFolder.Flip(_data.Segments()[0], 600);
        Unchanged(DataVerdict.Damaged);
    }

    [SkippableFact]
    public void A_read_only_directory_can_be_inspected()
    {
        Skip.If(Environment.IsPrivilegedProcess, "root may write whatever the mode says");
        SetModes(UnixFileMode.UserRead, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        try
        {
            Assert.Equal(DataVerdict.Valid, _data.Inspect().Verdict);
        }
        finally
        {
            var all = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            SetModes(all, all);
        }
    }

    [Fact]
    public void Damage_is_reported_with_its_place_and_the_valid_entries_before_it()
    {
        var segment = _data.Segments()[1];
        DataFolder.Flip(segment, 2000);

        var report = _data.Inspect();

        Assert.Equal(DataVerdict.Damaged, report.Verdict);
        var damage = Assert.Single(report.Damages);
        Assert.Contains(Path.GetFileName(segment), damage, StringComparison.Ordinal);
        Assert.Contains("is damaged at byte", damage, StringComparison.Ordinal);
        Assert.Contains("Restore the file, or remove ann from the cluster", damage, StringComparison.Ordinal);
        Assert.True(report.Last.Index > new LogIndex(20) && report.Last.Index < new LogIndex(60), $"{report.Last}");
    }

    [Fact]
    public void A_missing_segment_is_damage()
    {
        File.Delete(_data.Segments()[1]);

        Assert.Contains("is missing", Assert.Single(_data.Inspect().Damages), StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_snapshot_is_damage_even_if_an_older_one_suffices()
    {
        DataFolder.Flip(Directory.GetFiles(_data.Snapshots, "*40-*.raft").Single(), -1);

        var report = _data.Inspect();

        Assert.Equal(DataVerdict.Damaged, report.Verdict);
        Assert.Equal([true, false], report.Snapshots.Select(snapshot => snapshot.IsValid));
        Assert.Contains("A start renames it", Assert.Single(report.Damages), StringComparison.Ordinal);
    }

    [Fact]
    public void A_compacted_log_without_a_valid_snapshot_is_damage()
    {
        Directory.Delete(_data.Snapshots, recursive: true);

        var damage = Assert.Single(_data.Inspect().Damages);

        Assert.Contains("there is no valid snapshot", damage, StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshots_without_a_log_are_damage()
    {
        _data.DeleteLog();

        Assert.Contains("has snapshots but no log", Assert.Single(_data.Inspect().Damages), StringComparison.Ordinal);
    }

    [Fact]
    public void With_unreadable_headers_the_server_is_unknown()
    {
        _data.FlipInEachSegment(60);

        var report = _data.Inspect();

        Assert.Equal((DataVerdict.Damaged, null), (report.Verdict, report.Identity));
        Assert.Contains("header has checksum", report.Damages[0], StringComparison.Ordinal);
        Assert.Contains("remove this server from the cluster", report.Damages[0], StringComparison.Ordinal);
        Assert.Null(report.SnapshotBeyondLog);   // No server starts with these data.
        Assert.All(report.Snapshots, snapshot => Assert.True(snapshot.IsValid));
    }

    [Fact]
    public void Another_directory_is_not_a_data_directory()
    {
        using var folder = new TempFolder();
        Assert.Equal(DataVerdict.NotData, DataDirectory.Inspect(folder.Path).Verdict);
        File.WriteAllText(Path.Combine(folder.Path, "notes.txt"), "hello");
        Assert.Equal(DataVerdict.NotData, DataDirectory.Inspect(folder.Path).Verdict);
        Assert.Equal(DataVerdict.NotData, DataDirectory.Inspect(Path.Combine(folder.Path, "nowhere")).Verdict);
    }

    [FactOn(Systems.Unix)]
    [Needs(Need.Processes)]
    public void A_named_pipe_in_place_of_a_segment_is_reported_without_waiting()
    {
        var segment = _data.Segments()[^1];
        File.Delete(segment);
        using (var mkfifo = System.Diagnostics.Process.Start("mkfifo", segment)) mkfifo.WaitForExit();

        var report = _data.Inspect();

        Assert.Equal(DataVerdict.Unreadable, report.Verdict);
        Assert.Contains($"{segment}: it is a named pipe", Assert.Single(report.Damages), StringComparison.Ordinal);
    }

    [Fact]
    public void The_directory_of_a_running_node_is_not_inspected()
    {
        using var node = FileDisk.At(_data.Path);

        Assert.Equal(DataVerdict.InUse, _data.Inspect().Verdict);
    }

    [Fact]
    public void Inspections_can_run_at_once_but_keep_a_node_from_starting()
    {
        using var other = ReadOnlyDisk.At(_data.Path);

        Assert.Equal(DataVerdict.Valid, _data.Inspect().Verdict);
        Assert.Throws<DiskException>(() => FileDisk.At(_data.Path));
    }

    private DataReport Unchanged(DataVerdict expected)
    {
        var before = _data.Everything();
        var report = _data.Inspect();
        Assert.Equal(before, _data.Everything());
        Assert.Equal(expected, report.Verdict);
        return report;
    }

    // An incomplete record after the last mark.
    private void TearLastWrite()
    {
        var last = _data.Segments()[^1];
        var bytes = File.ReadAllBytes(last);
        var end = Array.FindLastIndex(bytes, b => b != 0) + 1;
        bytes[end + 30] = 7;
        File.WriteAllBytes(last, bytes);
    }

    private void SetModes(UnixFileMode files, UnixFileMode directories)
    {
        if (OperatingSystem.IsWindows()) return;
        foreach (var file in Directory.EnumerateFiles(_data.Path, "*", SearchOption.AllDirectories))
            File.SetUnixFileMode(file, files);
        foreach (var directory in (string[])[_data.Snapshots, _data.Path]) File.SetUnixFileMode(directory, directories);
    }

    private static EntryId Id(long term, long index) => new(new Term(term), new LogIndex(index));
}
