using RaftAkka.JournalTesting;

namespace RaftAkka.Persistence.Tests.Tool;

[Exempt(Need.RealTime | Need.Sockets, "The verb 'check' only reads a file.")]
public sealed class CheckTests : IDisposable
{
    private const string Node =
        """raft { id = n1, data-directory = d, members = [{ id = n1, address = "127.0.0.1:1" }] }""";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_server_has_the_defaults_and_the_memory_plan_of_a_journal()
    {
        await File.WriteAllTextAsync(_file, Node);

        var lines = await new JournalTool().LinesAsync("check", _file);

        Assert.Contains("raft.snapshots.every-entries = 100000", lines);
        Assert.Contains("#       36 MiB  recent ids and events", lines);
        Assert.DoesNotContain(lines, line => line.Contains("keys and values", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_etcd_endpoint_is_refused_as_at_the_start()
    {
        await File.WriteAllTextAsync(_file, $"{Node}\nraft.etcd.listen = \"127.0.0.1:2\"");

        await new JournalTool().FailsAsync(2, "needs the key-value store", "check", _file);
    }
}
