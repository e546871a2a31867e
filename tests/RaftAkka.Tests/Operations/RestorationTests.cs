using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing;
using RaftAkka.Tests.Log;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Operations;

/// <summary>A restore is atomic: a new server gets the whole backup or nothing.</summary>
public sealed class RestorationTests
{
    private const int Restarts = 8;
    private const string File = "friday.backup";

    private static readonly ClusterId NewName = new("again");
    private static readonly ServerId Server = new("n1");
    private static readonly LogIdentity Restored = new(NewName, LogRig.Ann.Group, Server);
    private static readonly LogSettings Small = new() { SegmentBytes = 4096 };

    public static TheoryData<string> Crashes =>
        new(Enum.GetNames<DiskFault>().Where(name => name.StartsWith("Crash", StringComparison.Ordinal)));

    [Fact]
    public void The_new_server_starts_after_the_last_entry_of_the_backup()
    {
        var (log, snapshots) = (new MemoryDisk(), new MemoryDisk());

        Restore(log, snapshots);

        Assert.DoesNotContain(SegmentedLog.RestoreMarker, log.List());
        ShouldBeWhole(log, snapshots);
        Assert.Equal(DataVerdict.Valid, DataDirectory.Inspect(log.AfterKill(), snapshots.AfterKill()).Verdict);
    }

    [Fact]
    public void The_old_members_are_not_restored()
    {
        var (log, snapshots) = (new MemoryDisk(), new MemoryDisk());

        Restore(log, snapshots, BackupOf(configuration: [1, 2, 3]));

        Assert.True(OpenSnapshots(snapshots)!.Head.Configuration.IsEmpty);
    }

    [Fact]
    public void All_servers_of_the_new_cluster_get_identical_snapshots()
    {
        var (first, second) = (new MemoryDisk(), new MemoryDisk());
        Restore(new MemoryDisk(), first);
        Restoration.Run(Opened(BackupOf()), new MemoryDisk(), () => second, NewName, new ServerId("n2"), Small);

        var name = Assert.Single(first.List());
        Assert.Equal(first.Bytes(name), second.Bytes(name));
    }

    [Fact]
    public void Without_a_new_name_a_file_succeeds_its_cluster_as_a_target_does()
    {
        var (log, snapshots, old) = (new MemoryDisk(), new MemoryDisk(), new FoundingId(0x7_0000_0001));
        var members = Configuration.Of([new Member(Server, "h:1")]);
        void Run(Configuration configuration) => Restoration.Run(
            Opened(BackupOf(ConfigurationCodec.Encode(configuration))), log, () => snapshots, cluster: null, Server, Small);

        Assert.Throws<OperationRefusedException>(() => Run(members));
        Run(members.WithFounding(old));

        var note = RestoreNote.Find(snapshots.AfterPowerLoss())!;
        Assert.Equal((SnapshotRig.Last(50), old, old), (note.Last, note.Predecessor, note.Earlier.Single()));
        Assert.Equal(LogRig.Ann.Cluster, DataDirectory.Inspect(log.AfterKill(), snapshots.AfterKill()).Identity!.Cluster);
    }

    [Fact]
    public void A_flipped_bit_in_the_backup_is_detected()
    {
        var bytes = BackupOf();

        Assert.All(Corrupted.InOneByte(bytes, 0x10), damaged =>
        {
            var refusal = Assert.Throws<DamagedSnapshotException>(() => Opened(damaged));
            Assert.Contains($"{File} in ", refusal.Message, StringComparison.Ordinal);
        });
        Assert.All(Corrupted.CutShort(bytes), beginning => Assert.Throws<DamagedSnapshotException>(() => Opened(beginning)));
    }

    [Fact]
    public void The_name_of_the_old_cluster_is_refused_before_anything_is_written()
    {
        var log = new MemoryDisk();

        Assert.Throws<OperationRefusedException>(() => Restoration.Run(
            Opened(BackupOf()), log, () => new MemoryDisk(), LogRig.Ann.Cluster, Server, Small));

        Assert.Equal(0, log.Operations);
    }

    // After any fault on either disk, the data is complete or no node starts with it. Repeating the restore completes it.
    [Theory, MemberData(nameof(Crashes))]
    public void After_a_crash_at_any_step_the_data_is_complete_or_unusable(string crash)
    {
        var (whole, refused, steps) = (0, 0, 0);
        for (var at = 1; ; at++)
        {
            var (log, snapshots, step) = (new MemoryDisk(), new MemoryDisk(), 0);
            log.FaultAt = snapshots.FaultAt = (_, _) => ++step == at ? Enum.Parse<DiskFault>(crash) : DiskFault.None;
            var crashed = MemoryDisk.Crashes(() => Restore(log, snapshots));
            for (var seed = 0; seed < Restarts; seed++)
            {
                var (logAfter, snapshotsAfter) = seed == 0
                    ? (log.AfterKill(), snapshots.AfterKill())
                    : (log.AfterPowerLoss(new Random(seed)), snapshots.AfterPowerLoss(new Random(-seed)));
                if (logAfter.List().Contains(SegmentedLog.RestoreMarker))
                {
                    refused++;
                    Assert.Contains("is incomplete",
                        Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(logAfter, Restored, Small)).Message,
                        StringComparison.Ordinal);
                    Restore(logAfter, snapshotsAfter);
                }
                else if (logAfter.List().Count == 0)
                {
                    refused++;   // Before the first step was durable: an empty directory.
                    Assert.Empty(snapshotsAfter.List());
                    Restore(logAfter, snapshotsAfter);
                }
                else
                {
                    whole++;
                }

                ShouldBeWhole(logAfter, snapshotsAfter);
            }

            if (!crashed) break;
            steps++;
        }

        Assert.True(steps >= 20 && whole > 0 && refused > 0, $"{steps} steps, {whole} whole, {refused} not");
    }

    [Theory]
    [InlineData("")]
    [InlineData("A restore was begun and not ended. Run it again.\n01234567 into other as n1\n")]
    public void A_foreign_marker_beside_a_servers_data_deletes_nothing(string text)
    {
        var (log, snapshots) = (new MemoryDisk(), new MemoryDisk());
        Restore(log, snapshots);
        log.Put(SegmentedLog.RestoreMarker, System.Text.Encoding.ASCII.GetBytes(text));
        var before = log.List();

        var refused = Assert.Throws<OperationRefusedException>(() => Restore(log, snapshots));

        Assert.Contains("that this restore did not create", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, log.List());
        log.Remove(SegmentedLog.RestoreMarker);
        ShouldBeWhole(log, snapshots);
    }

    [Fact]
    public void The_marker_of_a_released_restore_is_recognized()
    {
        using var folder = new TempFolder();
        var backup = Opened(BackupOf());
        var marker = Path.Combine(folder.Path, SegmentedLog.RestoreMarker);
        using var data = FileDisk.At(folder.Path);
        Restoration.Run(backup, data, openSnapshots: null, NewName, Server, Small);

        System.IO.File.WriteAllText(
            marker, $"A restore was begun and not ended. Run it again.\n{backup.Snapshot.Checksum:x8} into again as n1\n");
        Assert.NotNull(new RestoreDirectory(data).Contents);
        Restoration.Run(backup, data, openSnapshots: null, NewName, Server, Small);

        System.IO.File.WriteAllText(marker, "A restore from a backup target was begun and not ended. Run it again.\n");
        Assert.Null(new RestoreDirectory(data).Contents);
    }

    [Fact]
    public void A_directory_that_is_not_empty_is_refused_and_not_changed()
    {
        using var folder = new TempFolder();
        var backup = Path.Combine(folder.Path, File);
        System.IO.File.WriteAllBytes(backup, BackupOf());
        var data = Directory.CreateDirectory(Path.Combine(folder.Path, "n1")).FullName;
        System.IO.File.WriteAllText(Path.Combine(data, "notes.txt"), "mine");

        var refusal = Assert.Throws<OperationRefusedException>(() => Restoration.Run(backup, data, NewName, Server));

        Assert.Contains("is not empty: it contains notes.txt", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["notes.txt"], Directory.EnumerateFileSystemEntries(data).Select(Path.GetFileName));
    }

    [Fact]
    public void On_a_real_disk_a_second_restore_is_refused()
    {
        using var folder = new TempFolder();
        var (backup, data) = (Path.Combine(folder.Path, File), Path.Combine(folder.Path, "made", "n1"));
        System.IO.File.WriteAllBytes(backup, BackupOf());

        var restored = Restoration.Run(backup, data, NewName, Server);

        Assert.Equal(SnapshotRig.Last(50), restored.Last);
        var report = DataDirectory.Inspect(data);
        Assert.Equal((DataVerdict.Valid, Restored), (report.Verdict, report.Identity));
        Assert.Throws<OperationRefusedException>(() => Restoration.Run(backup, data, NewName, Server));
    }

    private static void Restore(MemoryDisk log, MemoryDisk snapshots, byte[]? backup = null) =>
        Restoration.Run(Opened(backup ?? BackupOf()), log, () => snapshots, NewName, Server, Small);

    private static void ShouldBeWhole(MemoryDisk log, MemoryDisk snapshots)
    {
        using var journal = SegmentedLog.Open(log.AfterKill(), Restored, Small);
        var last = SnapshotRig.Last(50);
        Assert.Equal((last, last), (journal.Contents.Base, journal.Contents.Last));
        Assert.Equal(new HardState(last.Term, Vote: null), journal.Contents.HardState);

        var found = OpenSnapshots(snapshots.AfterKill(), out var store);
        Assert.Equal(last, found?.Last);
        using var file = store.Read(found!);
        Assert.Equal(SnapshotRig.SessionsOf(50), SnapshotRig.All(file.Open(SnapshotSection.Sessions)));
        Assert.Equal(SnapshotRig.MachineOf(50), SnapshotRig.All(file.Open(SnapshotSection.Machine)));
        file.Finish();
    }

    private static StoredSnapshot? OpenSnapshots(MemoryDisk disk) => OpenSnapshots(disk, out _);

    private static StoredSnapshot? OpenSnapshots(MemoryDisk disk, out SnapshotStore store)
    {
        store = new SnapshotStore(() => disk);
        return store.Open(Restored);
    }

    private static byte[] BackupOf(byte[]? configuration = null)
    {
        var rig = SnapshotRig.Opened();
        return rig.Bytes(rig.Write(50, configuration: configuration));
    }

    private static Backup Opened(byte[] bytes)
    {
        var place = new MemoryDisk();
        place.Put(File, bytes);
        return Backup.Open(place, File);
    }
}
