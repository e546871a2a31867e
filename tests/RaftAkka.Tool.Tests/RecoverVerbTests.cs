using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Tool.Tests;

/// <summary><c>recover</c>, over files that are real.</summary>
public sealed class RecoverVerbTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-recover-").FullName;
    private readonly Calling _call = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Without_a_confirmation_it_only_shows_the_consequences()
    {
        var data = Data();

        var called = _call.With("recover", "--data", data);

        Assert.Equal((2, ""), (called.Status, called.Out));
        Assert.Contains("last entry 1@3", called.Error, StringComparison.Ordinal);
        Assert.Contains("Removed permanently: n2, n3.", called.Error, StringComparison.Ordinal);
        Assert.Contains("are LOST", called.Error, StringComparison.Ordinal);
        Assert.Contains("Nothing was changed", called.Error, StringComparison.Ordinal);
        Assert.Equal(3, DataDirectory.Inspect(data).Members?.Members.Length);
    }

    [Fact]
    public void With_a_confirmation_the_survivor_is_the_only_member()
    {
        var data = Data();

        var called = _call.With("recover", "--data", data, "--yes", "--address", "10.0.0.9:4051");

        Assert.Equal((0, ""), (called.Status, called.Out));
        Assert.Contains("ok, n1 is now a cluster of its own", called.Error, StringComparison.Ordinal);
        Assert.Contains("raft.healing.replace-empty = on", called.Error, StringComparison.Ordinal);
        var members = DataDirectory.Inspect(data).Members!;
        Assert.Equal("10.0.0.9:4051", Assert.Single(members.Members).Address);
        Assert.Equal(["n2", "n3"], members.Removed.Select(server => server.Value));
    }

    [Fact]
    public void A_doubt_ends_only_after_a_confirmation_and_the_members_stay()
    {
        var data = DoubtfulData();

        var asked = _call.With("recover", "--data", data, "--end-doubt");
        Assert.Equal((2, 3), (asked.Status, DataDirectory.Inspect(data).Doubt?.Value));
        Assert.Contains("entries after that one, of terms up to 3.", asked.Error, StringComparison.Ordinal);
        Assert.Contains("a later term that replaced its last ones", asked.Error, StringComparison.Ordinal);
        Assert.Contains("are then LOST", asked.Error, StringComparison.Ordinal);

        Assert.Equal(0, _call.With("recover", "--data", data, "--end-doubt", "--yes").Status);
        var after = DataDirectory.Inspect(data);
        Assert.Equal((0, "1@3", 3), (after.Doubt?.Value, $"{after.Last}", after.Members?.Members.Length));
    }

    [Fact]
    public void There_is_no_doubt_to_end_in_a_sound_log_or_another_directory()
    {
        var other = _call.With("recover", "--data", _folder, "--end-doubt", "--yes");
        var sound = _call.With("recover", "--data", Data(), "--end-doubt", "--yes");

        Assert.Equal((2, 2), (other.Status, sound.Status));
        Assert.Contains("The log of n1 is not doubtful.", sound.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_directory_is_wrong_usage()
    {
        var called = _call.With("recover", "--data", _folder, "--yes");

        Assert.Equal(2, called.Status);
        Assert.Contains("is not the data directory of a Raft server. Nothing was changed.", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_in_repair_is_refused_and_its_old_data_is_not()
    {
        const string Label = "000000000000000a";
        var old = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "set-aside")).FullName, Label);
        Directory.Move(Data(), old);
        var data = Data();
        Directory.Move(Path.GetDirectoryName(old)!, Path.Combine(data, "set-aside"));

        var refused = _call.With("recover", "--data", data, "--yes");

        Assert.Contains("has not finished its repair", refused.Error, StringComparison.Ordinal);
        Assert.Equal(3, DataDirectory.Inspect(data).Members?.Members.Length);
        Assert.Contains("data from before a repair", _call.With("inspect", data).Out, StringComparison.Ordinal);
        Assert.Equal(0, _call.With("recover", "--data", Path.Combine(data, "set-aside", Label), "--yes").Status);
    }

    // The remains of a torn write follow the last record.
    private string DoubtfulData()
    {
        var data = Data();
        var segment = Path.Combine(data, "00000001.seg");
        var bytes = File.ReadAllBytes(segment);
        bytes[Array.FindLastIndex(bytes, one => one != 0) + 64] = 1;
        File.WriteAllBytes(segment, bytes);
        return data;
    }

    private string Data()
    {
        var path = Path.Combine(_folder, "n1");
        using var disk = FileDisk.At(path);
        using var journal = SegmentedLog.Open(
            disk, new LogIdentity(new ClusterId("demo"), new GroupName("raft"), new ServerId("n1")),
            new LogSettings { SegmentBytes = 64 * 1024 }, new DiskId(7));
        var members = Configuration.Of(
            new[] { "n1", "n2", "n3" }.Select(id => new Member(new ServerId(id), $"{id}:4051")));
        journal.Append(new HardState(new Term(3), null));
        journal.Append(LogEntry.Create(
            new EntryId(new Term(3), new LogIndex(1)), EntryKind.Configuration, ConfigurationCodec.Encode(members)));
        journal.Sync();
        journal.Finish();
        return path;
    }
}
