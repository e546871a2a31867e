using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>raftakka-journal, and raftakka as its administrator.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class JournalProcessTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_server_process_is_administered_with_raftakka_and_restored_from_its_backup()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await File.WriteAllTextAsync(_folder["n1.conf"], $$"""
            raft {
              cluster-id = journal, id = n1, data-directory = data
              members = [{ id = n1, address = "{{address}}" }]
              client.seeds = ["{{address}}"]
              {{Patience.Calls}}
            }
            """);
        await using (var embedded = Start(At(_folder["data"]))) await embedded.WriteAsync("id", "one");
        using var server = new ChildProcess(LaunchOf(
            "RaftAkka.Persistence.Server", "node", "n1.conf", "--stop-on-stdin-eof", "--log-level", "error"));
        Assert.StartsWith("raft node n1 is ready", await server.FirstLineAsync(), StringComparison.Ordinal);
        await using (var client = Start($"client.seeds = [\"{address}\"]"))
            await client.WriteAsync("id", new Diary.Save("state"), "two");

        var limit = $"{Patience.Limit.TotalSeconds}s";
        var status = RunTool("status", "--config", "n1.conf", "--timeout", limit);
        Assert.Contains(address, status, StringComparison.Ordinal);
        RunTool("backup", "--config", "n1.conf", "backup.snap");
        server.EndInput();
        Assert.Equal(0, (await server.EndedAsync()).Status);

        RunTool("restore", "backup.snap", "--data", "restored", "--cluster", "second", "--id", "n1");
        await using var restored = Start($"{At(_folder["restored"])}cluster-id = second");
        Assert.Equal(["state", "two"], await restored.RecoverAsync("id"));
    }

    public void Dispose() => _folder.Dispose();

    private string RunTool(params string[] arguments) =>
        ChildProcess.RunChecked(LaunchOf("RaftAkka.Tool", arguments));

    private Launch LaunchOf(string program, params string[] arguments)
    {
        var path =
            Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? $"{program}.exe" : program);
        return new([path, .. arguments]) { Folder = _folder.Path };
    }
}
