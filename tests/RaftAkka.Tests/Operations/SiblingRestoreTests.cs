using System.Text.RegularExpressions;
using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Operations;

/// <summary>A journal restores at the start, and the backups of its leases begin later.</summary>
public sealed class SiblingRestoreTests : IDisposable
{
    private const string Early = "2026-03-01T12:00:15Z";
    private const string Late = "2026-03-01T12:00:35Z";

    private readonly MemoryTarget _target = new();
    private readonly MemoryDisk _snapshots = new();

    public SiblingRestoreTests()
    {
        new SampleBackups(_target).WriteAll();
        _target.Delete(new SampleBackups(_target, "leases").WriteAll().Full(10), default);
    }

    [Fact]
    public void A_time_that_a_sibling_lacks_restores_nothing_and_the_advised_position_restores_both()
    {
        var refusal = Assert.Throws<UnusableBackupException>(() => Restore("raft", Early)).Message;

        Assert.Contains("group leases is refused", refusal);
        Assert.Empty(_snapshots.List());
        var advised = AdvisedIn(refusal);
        Assert.Contains("up to index 15", Restore("raft", advised));
        Assert.Contains("up to index 20", Restore("leases", advised));
    }

    [Theory, InlineData(Late)]
    [InlineData("leases/000001-0000123400000001-1@35,raft/000001-0000123400000001-1@35")]
    public void A_damaged_piece_of_a_sibling_restores_nothing(string goal)
    {
        var leases = new SampleBackups(_target, "leases");
        leases.Damage(leases.Piece(after: 30));

        var refusal = Assert.Throws<UnusableBackupException>(() => Restore("raft", goal)).Message;

        Assert.Empty(_snapshots.List());
        Assert.Contains("up to index 35", Restore("raft", AdvisedIn(refusal)));
        Assert.Contains("up to index 30", Restore("leases", AdvisedIn(refusal)));
    }

    [Fact]
    public void A_time_that_only_the_entries_of_a_sibling_show_twice_restores_nothing()
    {
        var name = (PieceName)BackupName.Parse(new SampleBackups(_target, "leases").Piece(after: 30))!;
        var piece = BackupLog.ReadPiece(_target, name, default);
        var datedBack = LogEntry.Create(name.Last, EntryKind.Commands, [0], SampleBackups.At(30));
        var entries = LogSlice.Of([.. piece.Entries.SkipLast(1), datedBack]);
        _target[name.Path] = (piece with { Entries = entries }).Encode();

        var refusal = Assert.Throws<UnusableBackupException>(() => Restore("raft", Late)).Message;

        Assert.Contains("more than once", refusal);
        Assert.Empty(_snapshots.List());
    }

    [Fact]
    public void An_unreadable_piece_counts_only_while_the_sibling_is_empty()
    {
        var piece = new SampleBackups(_target, "leases").Piece(after: 30);
        _target.Fails = (step, path) => step == TargetStep.Open && path == piece;

        Assert.Throws<BackupTargetException>(() => Restore("raft", Late));
        Assert.Contains("up to index 35", Restore("raft", Late, hasSiblingLog: true));
    }

    [Fact]
    public void A_sibling_that_has_its_data_needs_no_plan() =>
        Assert.Contains("up to index 15", Restore("raft", Early, hasSiblingLog: true));

    [Theory, InlineData(Late, 35), InlineData("latest", 40)]
    public void Each_group_logs_one_position_for_all(string goal, int index)
    {
        var history = new SampleBackups(_target).History;
        var position = $"position leases/{history}@{index},raft/{history}@{index}.";

        Assert.Contains(position, Restore("raft", goal));
        Assert.Contains(position, Restore("leases", goal));
    }

    // No listing shows the damage, and a group has no room for the full backups of its siblings.
    [Fact]
    public void A_sibling_without_a_sound_full_backup_follows_to_the_advised_position()
    {
        var leases = new SampleBackups(_target, "leases");
        leases.Damage(leases.Full(20));
        leases.WriteFull(40);
        Assert.Contains("up to index 35", Restore("raft", Late));
        _target[BackupCatalogue.Read(_target, new("raft"), default).Head!.LastPiece!.RestoredMark] = [];

        var refusal = Assert.Throws<UnusableBackupException>(
            () => Restore("leases", Late, hasSiblingLog: true)).Message;

        Assert.Contains("up to index 40", Restore("leases", AdvisedIn(refusal), hasSiblingLog: true));

        // The operator can also take back the restore of the first group.
        var ofLatest = Assert.Throws<UnusableBackupException>(() => Restore("raft", "latest")).Message;
        Assert.Contains("up to index 40", Restore("raft", AdvisedIn(ofLatest)));
    }

    public void Dispose()
    {
        _target.Dispose();
        _snapshots.Dispose();
    }

    private static string AdvisedIn(string refusal) => Regex.Match(refusal, @"(?<=--to )\S+@[0-9]+").Value;

    private static RaftNodeSettings Settings(string group, string goal) => new()
    {
        Cluster = SampleBackups.Cluster,
        Group = new(group),
        Server = new("n1"),
        Members = [],
        DataDirectory = group,
        SegmentBytes = 4096,
        BackupTarget = "backups",
        BackupRestore = goal,
    };

    private string Restore(string group, string goal, bool hasSiblingLog = false)
    {
        var own =
            SiblingGroup.AddTo(Settings(group, goal), [Settings("raft", goal), Settings("leases", goal)]);
        var backups = new StartBackups(own, _target, _ => hasSiblingLog);
        var identity = new LogIdentity(own.Cluster, own.Group, own.Server);
        return backups.Restore(backups.List().Catalogue, identity, new MemoryDisk(), _snapshots, default)
            .Summary;
    }
}
