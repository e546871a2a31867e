using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;
using static RaftAkka.Testing.Disks.SampleBackups;

namespace RaftAkka.Tests.Operations;

/// <summary>A full backup becomes the snapshot, and the entries after it the log.</summary>
public sealed class TargetRestoreTests : IDisposable
{
    private readonly MemoryTarget _target = new();
    private readonly MemoryDisk _log = new();
    private readonly MemoryDisk _snapshots = new();
    private readonly SampleBackups _backups;

    public TargetRestoreTests() => _backups = new SampleBackups(_target).WriteAll();

    [Fact]
    public void The_latest_moment_is_durable_with_all_entries_and_without_the_old_members()
    {
        var restored = Restore();

        var (log, snapshots) = (_log.AfterPowerLoss(), _snapshots.AfterPowerLoss());
        var report = DataDirectory.Inspect(log.AfterKill(), snapshots.AfterKill());
        Assert.Equal((DataVerdict.Valid, Id(20), Id(40)), (report.Verdict, report.Base, report.LogLast));
        Assert.Equal(
            (Cluster, new HardState(new Term(2), Vote: null)), (report.Identity!.Cluster, report.HardState));
        Assert.Null(report.Members);
        Assert.DoesNotContain(RestoreDirectory.DownloadName, snapshots.List());

        using var opened = SegmentedLog.Open(log, restored.Identity, new LogSettings());
        var entries = opened.ReadTail(bytesMax: 1_000_000);
        Assert.Equal(EntryKind.NoOp, entries.Single(entry => entry.Id == Id(ConfigurationIndex)).Kind);
        Assert.Equal(Entry(40).Record.ToArray(), entries.Last.Record.ToArray());
    }

    [Theory, InlineData(10, 10), InlineData(19, 10), InlineData(20, 20), InlineData(33, 20)]
    public void A_time_ends_the_log_with_the_last_entry_up_to_it(int second, int snapshot)
    {
        var restored = Restore(At(second).AddMilliseconds(999));

        Assert.Equal((Id(snapshot), Id(second)), (restored.Plan.Full.Last, restored.Last));
    }

    [Fact]
    public void Only_a_restore_under_the_old_name_succeeds_the_old_cluster()
    {
        var (old, random) = (_backups.History.Founding, new FoundingId(0x7777_0000_0009));
        using var rehearsal = new MemoryDisk();

        Restore();
        Plan(time: null, new ClusterId("rehearsal")).WriteTo(new MemoryDisk(), rehearsal, new("n1"), default);

        var (same, other) = (RestoreNote.Find(_snapshots.AfterPowerLoss())!, RestoreNote.Find(rehearsal)!);
        Assert.True(same.FoundingFrom(random).IsRelatedTo(old));
        Assert.Equal([old], same.Earlier);
        Assert.Equal(random, other.FoundingFrom(random));
    }

    [Fact]
    public void A_restore_only_reads_the_target()
    {
        _target.Fails = (step, _) => step is not (TargetStep.List or TargetStep.Open);

        Assert.Equal(Id(40), Restore().Last);
    }

    [Fact]
    public void A_damaged_full_backup_is_named_and_the_one_before_gives_the_same_moment()
    {
        _backups.Damage(_backups.Full(20));

        var restored = Restore();

        Assert.Equal((Id(10), Id(40)), (restored.Plan.Full.Last, restored.Last));
        Assert.Contains(_backups.Full(20), Assert.Single(restored.Skipped));
    }

    [Fact]
    public void Without_a_sound_full_backup_all_are_named()
    {
        _backups.Damage(_backups.Full(10));
        _target[_backups.Full(20)] = [];

        var failure = Assert.Throws<UnusableBackupException>(() => Restore());

        Assert.Contains(_backups.Full(10), failure.Message);
        Assert.Contains(_backups.Full(20), failure.Message);
    }

    [Fact]
    public void A_full_backup_under_the_name_of_another_is_not_used()
    {
        _target[_backups.Full(20)] = _target[_backups.Full(10)];

        Assert.Contains("is another backup", Assert.Single(Restore().Skipped));
    }

    [Fact]
    public void A_damaged_piece_fails_the_restore_and_the_advised_time_works()
    {
        _backups.Damage(_backups.Piece(after: 30));

        var failure = Assert.Throws<UnusableBackupException>(() => Restore());

        Assert.Contains(_backups.Piece(after: 30), failure.Message);
        Assert.Contains($"up to entry 30, of {BackupCatalogue.Text(At(30))}", failure.Message);
        Assert.Equal(Id(30), RestoreAnew(At(30)));
        Assert.Throws<UnusableBackupException>(() => RestoreAnew(At(30).AddMilliseconds(1)));
    }

    [Fact]
    public void A_time_is_superseded_once_a_restored_cluster_can_be_restored()
    {
        var (group, founding) = (new GroupName("raft"), _backups.History.Founding.Successor(5));
        var successor = new HistoryId(2, founding, new Term(3));
        _target[new PieceName(group, successor, new LogIndex(50), Id(50), At(50)).Path] = [];
        Assert.False(Plan(At(15)).IsSuperseded);

        _target[new FullBackupName(group, successor, Id(50), At(50)).Path] = [];
        Assert.True(Plan(At(15)).IsSuperseded);
    }

    [Fact]
    public void A_slow_restore_shows_its_progress_every_five_seconds()
    {
        List<string> shown = [];
        var catalogue = BackupCatalogue.Read(_target, new GroupName("raft"), default);
        var clock = new SecondsClock();
        _target.Fails = (_, _) =>
        {
            clock.Seconds += 5;
            return false;
        };

        new TargetRestore(_target, catalogue, GoalOf(time: null)) { Progress = new(shown.Add, clock) }
            .WriteTo(_log, _snapshots, new ServerId("n1"), default);

        Assert.Collection(
            shown, line => Assert.Contains("MiB of the full backup", line),
            line => Assert.Contains("entry 21 of at most 40", line),
            line => Assert.Contains("entry 31 of at most 40", line));
    }

    public void Dispose()
    {
        _target.Dispose();
        _log.Dispose();
        _snapshots.Dispose();
    }

    private static RestoreGoal GoalOf(DateTimeOffset? time) =>
        time is { } moment ? new RestoreGoal.Time(moment) : new RestoreGoal.Latest();

    private TargetRestore Plan(DateTimeOffset? time, ClusterId? cluster = null) =>
        new(_target, BackupCatalogue.Read(_target, new GroupName("raft"), default), GoalOf(time))
        {
            Cluster = cluster,
            Settings = new LogSettings { SegmentBytes = 4096 },
        };

    private EntryId RestoreAnew(DateTimeOffset time) =>
        Plan(time).WriteTo(new MemoryDisk(), new MemoryDisk(), new("n1"), default).Last;

    private RestoredGroup Restore(DateTimeOffset? time = null) =>
        Plan(time).WriteTo(_log, _snapshots, new ServerId("n1"), default);
}
