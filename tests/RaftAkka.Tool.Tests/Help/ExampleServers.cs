using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>The servers that the examples talk to. Each is a cluster of one, and starts on demand.</summary>
public sealed class ExampleServers : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<ExampleServer, int> _ports = [];
    private readonly List<Task<Called>> _running = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _folder.Dispose();
    }

    internal async Task<int> PortOfAsync(ExampleServer server)
    {
        if (_ports.TryGetValue(server, out var known)) return known;

        var port = FreePorts.Find(1)[0];
        var file = _folder[$"{port}.conf"];
        await File.WriteAllTextAsync(file, $$"""
            raft {
              cluster-id = {{server.Cluster}}, id = {{server.Id}}, data-directory = data-{{port}}
              members = [{ id = {{server.Id}}, address = "127.0.0.1:{{port}}" }]
              backup.target = {{(server.Purpose == "backups" ? $"backups-{port}" : "off")}}
            }
            """);
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = BothTools.RunAsync(
            [server.Program, "node", file, "--log-level", "error"], () => ready.TrySetResult(),
            stop: _stop.Token);
        _running.Add(running);
        if (await Task.WhenAny(ready.Task, running) == running) Assert.Fail((await running).Error);

        if (server is { Program: BothTools.Journal, Purpose: not ("import" or "backups") })
        {
            ExampleData.WriteExport(_folder[$"{port}.jsonl"]);
            await BothTools.PrepareAsync(
                BothTools.Journal, "import", _folder[$"{port}.jsonl"], "--seed", $"127.0.0.1:{port}",
                "--cluster", server.Cluster, "--timeout", BothTools.Timeout);
        }

        return _ports[server] = port;
    }
}

/// <param name="Program">The tool that runs it.</param>
/// <param name="Cluster">Its cluster's name.</param>
/// <param name="Id">Its id.</param>
/// <param name="Purpose">The verb that has it to itself; null if verbs share it.</param>
internal sealed record ExampleServer(string Program, string Cluster, string Id, string? Purpose);
