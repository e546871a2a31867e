using System.Collections.Concurrent;

namespace RaftAkka.Testing.Harness;

/// <summary>The process of each numbered node. Disposing the group kills them all.</summary>
internal sealed class NodeGroup : IDisposable
{
    private readonly ConcurrentDictionary<int, ChildProcess> _processes = [];

    /// <summary>The nodes that have been started and not removed, in order. Some may have ended.</summary>
    public int[] Nodes => [.. _processes.Keys.Order()];

    public ChildProcess[] Processes => [.. Nodes.Select(node => _processes[node])];

    public ChildProcess this[int node] => _processes[node];

    public bool IsRunning(int node) => _processes.GetValueOrDefault(node) is { IsRunning: true };

    /// <summary>Starts a node, after killing its previous process if that still runs.</summary>
    public ChildProcess Start(int node, Launch launch)
    {
        Remove(node);
        return _processes[node] = new ChildProcess(launch);
    }

    public Task AllSayAsync(string text, TimeSpan? within = null) =>
        Task.WhenAll(Processes.Select(process => process.SaysAsync(text, within: within)));

    /// <summary>Pauses or resumes a node, if it runs.</summary>
    public void Pause(int node, bool isPaused) =>
        _processes.GetValueOrDefault(node)?.TrySignal(isPaused ? Signals.Stop : Signals.Continue);

    /// <summary>Kills nodes at the same moment, waits until they are gone, and removes them.</summary>
    public void Kill(params int[] nodes)
    {
        Task.WaitAll(nodes.Intersect(Nodes).Select(node => _processes[node].KillAsync()));
        Array.ForEach(nodes, Remove);
    }

    /// <summary>Removes the nodes that have ended, so that a supervisor sees each exit once.</summary>
    public (int Node, int Status)[] RemoveEnded()
    {
        var ended = Nodes.Where(node => !IsRunning(node))
            .Select(node => (node, _processes[node].ExitCode!.Value)).ToArray();
        foreach (var (node, _) in ended) Remove(node);
        return ended;
    }

    public void Dispose() => Array.ForEach(Nodes, Remove);

    private void Remove(int node)
    {
        if (_processes.TryRemove(node, out var process)) process.Dispose();
    }
}
