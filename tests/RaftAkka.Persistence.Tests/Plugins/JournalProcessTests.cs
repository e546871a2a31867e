using System.Diagnostics;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using static RaftAkka.Persistence.Tests.Plugins.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>raftakka-journal, and raftakka as its administrator.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class JournalProcessTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<Process> _started = [];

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
        var server = await StartServerAsync();
        await using (var client = Start($"client.seeds = [\"{address}\"]"))
            await client.WriteAsync("id", new Diary.Save("state"), "two");

        var limit = $"{Patience.Limit.TotalSeconds}s";
        var status = await ToolAsync("status", "--config", "n1.conf", "--timeout", limit);
        Assert.Contains(address, status, StringComparison.Ordinal);
        await ToolAsync("backup", "--config", "n1.conf", "backup.snap");
        server.StandardInput.Close();
        await server.WaitForExitAsync().WaitAsync(Patience.Limit);
        Assert.Equal(0, server.ExitCode);

        await ToolAsync("restore", "backup.snap", "--data", "restored", "--cluster", "second", "--id", "n1");
        await using var restored = Start($"{At(_folder["restored"])}cluster-id = second");
        Assert.Equal(["state", "two"], await restored.RecoverAsync("id"));
    }

    public void Dispose()
    {
        foreach (var process in _started)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _folder.Dispose();
    }

    private async Task<Process> StartServerAsync()
    {
        var server = Run(
            "RaftAkka.Persistence.Server", "node", "n1.conf", "--stop-on-stdin-eof", "--log-level", "error");
        var line = await server.StandardOutput.ReadLineAsync().WaitAsync(Patience.Limit);
        Assert.StartsWith("raft node n1 is ready", line ?? await server.StandardError.ReadToEndAsync(),
            StringComparison.Ordinal);
        return server;
    }

    private async Task<string> ToolAsync(params string[] arguments)
    {
        var tool = Run("RaftAkka.Tool", arguments);
        var output =
            await Task.WhenAll(tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync())
            .WaitAsync(Patience.Limit);
        await tool.WaitForExitAsync();
        Assert.True(tool.ExitCode == 0, string.Concat(output));
        return output[0];
    }

    private Process Run(string program, params string[] arguments)
    {
        var path =
            Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? $"{program}.exe" : program);
        _started.Add(Process.Start(new ProcessStartInfo(path, arguments)
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!);
        return _started[^1];
    }
}
