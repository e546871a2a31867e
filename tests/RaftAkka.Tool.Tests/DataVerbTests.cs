using System.Text.Json;
using RaftAkka.Log;
using RaftAkka.Snapshots;

namespace RaftAkka.Tool.Tests;

/// <summary><c>inspect</c> and <c>restore</c>, over files that are real.</summary>
public sealed class DataVerbTests : IDisposable
{
    private static readonly LogIdentity Old = new(new ClusterId("demo"), new GroupName("raft"), new ServerId("n1"));

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;
    private readonly Calling _call = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_restore_can_rename_the_group()
    {
        var data = Path.Combine(_folder, "n1");

        _call.With("restore", Backup(), "--data", data, "--cluster", "demo-2", "--id", "n1", "--group", "journal");

        Assert.StartsWith($"VALID  {data}\nserver n1, group journal,", _call.With("inspect", data).Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restore_checks_the_hash_of_a_backup_that_an_endpoint_has_sent()
    {
        var (backup, data) = (Backup(), Path.Combine(_folder, "n1"));
        string[] restore = ["restore", backup, "--data", data, "--cluster", "demo-2", "--id", "n1"];
        File.AppendAllBytes(backup, Operations.BackupTrailer.After(new FileInfo(backup).Length));
        var bytes = File.ReadAllBytes(backup);

        File.WriteAllBytes(backup, [.. bytes, .. new byte[32]]);
        Assert.Contains("does not have the SHA-256 hash", _call.With(restore).Error, StringComparison.Ordinal);

        File.WriteAllBytes(backup, [.. bytes, .. System.Security.Cryptography.SHA256.HashData(bytes)]);
        Assert.Equal((0, 0), (_call.With(restore).Status, _call.With("inspect", data).Status));
    }

    [Fact]
    public void A_restored_directory_is_valid_until_it_is_damaged()
    {
        var (backup, data) = (Backup(), Path.Combine(_folder, "n1"));

        var restored = _call.With("restore", backup, "--data", data, "--cluster", "demo-2", "--id", "n1");
        Assert.Equal((0, ""), (restored.Status, restored.Out));
        Assert.Equal(
            $"ok, {data} contains the data of server n1 of cluster demo-2, up to index 41\n", restored.Error);

        var sound = _call.With("inspect", data);
        Assert.Equal((0, ""), (sound.Status, sound.Error));
        Assert.StartsWith($"VALID  {data}\nserver n1, group raft, cluster demo-2\n", sound.Out,
            StringComparison.Ordinal);
        Assert.Contains("\nmembers as in the server's file: the log contains no configuration\nterm 3, vote none\n", sound.Out,
            StringComparison.Ordinal);
        Assert.Contains("log empty, starts after entry 41 of term 3\n", sound.Out, StringComparison.Ordinal);

        Flip(Directory.GetFiles(Path.Combine(data, "snapshots"), "*.raft").Single());
        var damaged = _call.With("inspect", data);
        Assert.Equal(1, damaged.Status);
        Assert.StartsWith("DAMAGED", damaged.Out, StringComparison.Ordinal);
        Assert.Contains("DAMAGE: raft n1: snapshot", damaged.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unreadable_log_is_not_reported_as_empty()
    {
        var data = Path.Combine(_folder, "n1");
        _call.With("restore", Backup(), "--data", data, "--cluster", "demo-2", "--id", "n1");
        File.WriteAllText(Path.Combine(data, "core.1234"), "");

        var damaged = _call.With("inspect", data);

        Assert.Equal(1, damaged.Status);
        Assert.Contains("\nmembers, term, vote and entries unknown: the log could not be read\n", damaged.Out,
            StringComparison.Ordinal);
        Assert.DoesNotContain("empty", damaged.Out, StringComparison.Ordinal);
        Assert.Contains("core.1234", damaged.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void Json_has_the_whole_report()
    {
        var data = Path.Combine(_folder, "n1");
        _call.With("restore", Backup(), "--data", data, "--cluster", "demo-2", "--id", "n1");

        var report = JsonElement.Parse(_call.With("inspect", "--json", data).Out);

        Assert.Equal("valid", report.GetProperty("verdict").GetString());
        Assert.Equal("demo-2", report.GetProperty("cluster").GetString());
        Assert.Equal(JsonValueKind.Null, report.GetProperty("vote").ValueKind);
        Assert.Equal(41, report.GetProperty("base").GetProperty("index").GetInt64());
        Assert.Equal("00000001.seg", report.GetProperty("segments")[0].GetProperty("name").GetString());
        Assert.True(report.GetProperty("snapshots")[0].GetProperty("valid").GetBoolean());
        Assert.Equal(0, report.GetProperty("damages").GetArrayLength());
    }

    [Fact]
    public void Another_directory_or_one_in_use_is_neither_valid_nor_damaged()
    {
        var called = _call.With("inspect", _folder);
        Assert.Equal((2, ""), (called.Status, called.Out));

        var (backup, data) = (Backup(), Path.Combine(_folder, "n1"));
        _call.With("restore", backup, "--data", data, "--cluster", "demo-2", "--id", "n1");
        using var node = FileDisk.At(data);
        called = _call.With("inspect", data);
        Assert.Equal((3, ""), (called.Status, called.Out));
        Assert.Contains("in use by a running node", called.Error, StringComparison.Ordinal);

        called = _call.With("inspect", backup);   // A file, where a directory has to be.
        Assert.Equal((2, ""), (called.Status, called.Out));
        Assert.Contains("cannot be read", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_invalid_restore_changes_nothing()
    {
        var (backup, data) = (Backup(), Path.Combine(_folder, "n1"));

        Assert.Equal(2, _call.With("restore", backup, "--data", data, "--cluster", "demo", "--id", "n1").Status);
        Assert.Equal(2, _call.With("restore", backup, "--data", _folder, "--cluster", "other", "--id", "n1").Status);
        Assert.Equal(1, _call.With("restore", backup + "x", "--data", data, "--cluster", "other", "--id", "n1").Status);
        Flip(backup);
        var damaged = _call.With("restore", backup, "--data", data, "--cluster", "other", "--id", "n1");

        Assert.Equal(1, damaged.Status);
        Assert.Contains("friday.backup in ", damaged.Error, StringComparison.Ordinal);
        Assert.Contains("is damaged at byte", damaged.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(data));
    }

    private string Backup()
    {
        var place = Path.Combine(_folder, "server");
        using (var store = new SnapshotStore(() => FileDisk.At(place)))
        {
            store.Open(Old);
            using var writer = store.Begin(new SnapshotHead(
                new EntryId(new Term(3), new LogIndex(41)), ReadOnlyMemory<byte>.Empty));
            writer.Begin(SnapshotSection.Sessions).Write([1, 2, 3]);
            writer.Begin(SnapshotSection.Machine).Write(new byte[100_000]);
            writer.Commit();
        }

        var backup = Path.Combine(_folder, "friday.backup");
        File.Move(Directory.GetFiles(place, "*.raft").Single(), backup);
        return backup;
    }

    private static void Flip(string file)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[500] ^= 1;
        File.WriteAllBytes(file, bytes);
    }
}
