using System.Text.RegularExpressions;
using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Operations;

/// <summary>A journal restores at the start, and the backups of its leases begin later.</summary>
public sealed class SiblingRestoreTests : IDisposable
{
    private const string Early = "2026-03-01T12:00:15Z";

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
        var advised = Regex.Match(refusal, @"(?<=--to )\S+@[0-9]+").Value;
        Assert.Contains("up to index 15", Restore("raft", advised));
        Assert.Contains("up to index 20", Restore("leases", advised));
    }

    [Fact]
    public void A_sibling_that_has_its_data_needs_no_plan() =>
        Assert.Contains("up to index 15", Restore("raft", Early, hasSiblingLog: true));

    public void Dispose()
    {
        _target.Dispose();
        _snapshots.Dispose();
    }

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
