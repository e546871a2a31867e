using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using RaftAkka.Campaigns.Fleet;

namespace RaftAkka.Campaigns.Stress;

/// <summary>The memory of every node, in MB.</summary>
/// <param name="Resident">What the processes have of the machine's.</param>
/// <param name="Live">What is in use on the managed heaps, after a full collection.</param>
internal sealed record NodeMemory(IReadOnlyList<double> Resident, IReadOnlyList<double> Live)
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <summary>Has every node collect its garbage, and reads what is left.</summary>
    public static async Task<NodeMemory> ReadAsync(NodeFleet nodes)
    {
        var live = new List<double>();
        foreach (var (name, process) in nodes.Processes)
            live.Add(await Task.Run(() => CollectAsync(process)).WaitAsync(WaitMax) is { } bytes
                ? bytes / 1e6
                : throw new InvalidOperationException($"{name} does not say what its garbage collection left."));
        return new NodeMemory(ResidentOf(nodes), live);
    }

    public static IReadOnlyList<double> ResidentOf(NodeFleet nodes) =>
        [.. Enumerable.Range(0, nodes.Count).Select(node => nodes.ResidentBytes(node) / 1e6)];

    // The runtime collects when it is asked for the events of a heap collection.
    private static async Task<long?> CollectAsync(int process)
    {
        const long Keywords = (long)(ClrTraceEventParser.Keywords.GC | ClrTraceEventParser.Keywords.GCHeapCollect);
        using var session = new DiagnosticsClient(process).StartEventPipeSession(
            new EventPipeProvider("Microsoft-Windows-DotNETRuntime", EventLevel.Informational, Keywords), requestRundown: false);
        using var source = new EventPipeEventSource(session.EventStream);
        var (isFull, live) = (false, (long?)null);
        Task? stopping = null;
        source.Clr.GCStart += start => isFull = start.Depth == 2 && start.Reason == GCReason.Induced;
        source.Clr.GCHeapStats += left =>
        {
            if (!isFull || live is not null) return;
            live = left.TotalPromoted;   // The size of the heap also has the gaps between the survivors.
            stopping = session.StopAsync(CancellationToken.None);
        };
        source.Process();
        if (stopping is not null) await stopping;
        return live;
    }
}
