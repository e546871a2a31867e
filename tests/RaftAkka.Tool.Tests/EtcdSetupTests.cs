using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Tests;

public sealed class EtcdSetupTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;
    private readonly Calling _call = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_node_answers_each_flag_of_etcd_with_its_own()
    {
        var called = _call.With(
            "node", "--name", "a", "--data-dir=/var/lib/etcd", "--log-level", "info", "-max-txn-ops", "10000",
            "--auto-compaction-mode=periodic");

        Assert.Equal((2, null), (called.Status, _call.Node));
        Assert.Equal(
            [
                "raftakka: For --name, use --id.",
                "raftakka: For --data-dir, use --data, with a directory of its own.",
                "raftakka: For -max-txn-ops, use raft.etcd.transaction-operations-max.",
                "raftakka: For --auto-compaction-mode, use 'raftakka store set --history-age', or "
                    + "--history-revisions.",
            ],
            called.Error.Split('\n')[1..^2]);
    }

    [Fact]
    public void Only_variables_that_etcd_reads_cause_a_warning()
    {
        Assert.Null(EtcdSetup.Warning(["ETCDCTL_API", "ETCD_SERVICE_HOST", "ETCD_PORT_2379_TCP", "NAME"]));
        Assert.Contains(
            "For ETCD_INITIAL_CLUSTER, use raft.members. For ETCD_NAME, use --id.",
            EtcdSetup.Warning(["ETCD_NAME", "ETCD_INITIAL_CLUSTER"]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_data_directory_of_etcd_is_refused_with_the_way_to_move_it()
    {
        var snapshots = Directory.CreateDirectory(Path.Combine(_folder, "member", "snap")).FullName;
        var data = Path.Combine(_folder, "n1");
        File.WriteAllBytes(Path.Combine(snapshots, "db"), []);

        var called = _call.With("restore", _folder, "--data", data, "--cluster", "new", "--id", "n1");

        Assert.Equal((2, false), (called.Status, Directory.Exists(data)));
        Assert.Contains("'etcdctl snapshot save'", called.Error, StringComparison.Ordinal);
        Assert.Throws<ToolException>(() => EtcdSetup.RefuseData(_folder));

        // A server that already has its log beside etcd's files keeps starting.
        File.WriteAllText(Path.Combine(_folder, "00000001.seg"), "");
        EtcdSetup.RefuseData(_folder);
    }
}
