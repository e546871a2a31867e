using RaftAkka.Hosting;
using RaftAkka.Log;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Up;

/// <summary>All node processes of one directory. Disposing it stops them.</summary>
internal sealed class LocalNodes(UpDirectory directory) : ILocalNodes, IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    // A node stops within 5 s. One more second allows for a busy machine.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(6);

    private readonly Dictionary<string, NodeProcess> _processes = [];

    /// <summary>The addresses for etcd's API; null if the nodes do not serve it.</summary>
    public EtcdAddresses? Etcd { get; init; }

    /// <summary>Starts all nodes at once and waits until all are ready.</summary>
    public async Task StartAllAsync(CancellationToken stop)
    {
        foreach (var id in directory.Ids) Launch(id);
        await Task.WhenAll(_processes.Values.Select(node => node.ReadyAsync(StartTimeout, stop)));
    }

    public void Require(string id)
    {
        if (!directory.Ids.Contains(id))
            throw new ToolException(ExitCode.Usage, $"unknown server '{id}': the servers are {string.Join(", ", directory.Ids)}");
    }

    public async Task KillAsync(string id)
    {
        if (Running(id) is not { } node) throw ToolException.Failed($"{id} is not running");
        node.Kill();
        await node.EndedAsync();
    }

    // Every start checks the first record, and later records prove that it was no interrupted write.
    public string Damage(string id)
    {
        const int place = SegmentHeader.Bytes + 8;
        var data = RaftConfigFile.Load(directory.ConfigFile(id)).NodeSettings().DataDirectory;
        var file = Directory.GetFiles(data).Where(path => SegmentHeader.TryParseName(Path.GetFileName(path), out _))
            .Min(StringComparer.Ordinal) ?? throw ToolException.Failed($"{id} has no log in {data}");
        using var segment = File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite);
        var bytes = new byte[1];
        RandomAccess.Read(segment, bytes, place);
        RandomAccess.Write(segment, [(byte)(bytes[0] ^ 1)], place);
        return $"byte {place} of {file}";
    }

    public async Task StartAsync(string id, CancellationToken stop)
    {
        if (Running(id) is not null) throw ToolException.Failed($"{id} is already running");
        await Launch(id).ReadyAsync(StartTimeout, stop);
    }

    public async Task<(string Id, string Address)> AddAsync(CancellationToken stop)
    {
        var node = directory.Add();
        await Launch(node.Id).ReadyAsync(StartTimeout, stop);
        return (node.Id, node.Address);
    }

    public async Task RemoveAsync(string id)
    {
        if (Running(id) is { } node) await node.StopAsync(StopTimeout);
        if (_processes.Remove(id, out var ended)) ended.Dispose();
        directory.Remove(id);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_processes.Values.Where(node => node.IsRunning).Select(node => node.StopAsync(StopTimeout)));
        foreach (var node in _processes.Values) node.Dispose();
        _processes.Clear();
    }

    private NodeProcess Launch(string id)
    {
        if (_processes.Remove(id, out var ended)) ended.Dispose();
        return _processes[id] = NodeProcess.Start(id, directory.ConfigFile(id), directory.LogFile(id), Etcd?.FlagsOf(id) ?? []);
    }

    private NodeProcess? Running(string id)
    {
        Require(id);
        return _processes.TryGetValue(id, out var node) && node.IsRunning ? node : null;
    }
}
