using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Hosting;
using RaftAkka.Telemetry;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Benchmarks;

/// <summary>
/// What meters and traces cost for each write, with OpenTelemetry's SDK as the listener and without an export. Three servers and
/// their client run in this process, so the figures are the sum of all four.
/// </summary>
internal static class TelemetryRun
{
    private static readonly (string Name, Func<IDisposable?> Start)[] Listeners =
    [
        ("none", () => null),
        ("meters", () => Sdk.CreateMeterProviderBuilder().AddMeter(RaftTelemetry.MeterName)
            .AddReader(new BaseExportingMetricReader(new DiscardingExporter<Metric>())).Build()),
        ("traces, 1 % sampled", () => Tracing(0.01)),
        ("traces, all sampled", () => Tracing(1)),
    ];

    public static async Task ShowAsync(int rounds)
    {
        using var folder = new TempFolder();
        var ports = FreePorts.Find(3);
        using IHost first = Server(0, ports, folder), second = Server(1, ports, folder), third = Server(2, ports, folder);
        await Task.WhenAll(first.StartAsync(), second.StartAsync(), third.StartAsync());
        await CompareAsync(first.Services.GetRequiredService<IKeyValueClient>(), rounds);
        await Task.WhenAll(first.StopAsync(), second.StopAsync(), third.StopAsync());
    }

    private static IHost Server(int number, IReadOnlyList<int> ports, TempFolder folder)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddRaft(raft =>
        {
            (raft.Cluster, raft.Server, raft.DataDirectory) = ("bench", $"n{number}", folder[$"n{number}"]);
            foreach (var (member, port) in ports.Index()) raft.Members[$"n{member}"] = $"127.0.0.1:{port}";
            raft.StateMachine = () => new KeyValueMachine();
        }).AddTypedClient<IKeyValueClient, KeyValueClient>();
        return builder.Build();
    }

    private static async Task CompareAsync(IKeyValueClient client, int rounds)
    {
        Console.WriteLine("| in flight | listener | µs of CPU time for each write: median (range) | bytes allocated |");
        Console.WriteLine("|---:|---|---:|---:|");
        foreach (var (writers, each) in new[] { (1, 100), (100, 50) })
        {
            // The listeners take turns, so that a change of the machine's speed affects all. The first rounds warm up.
            var costs = new List<(string Listener, double Microseconds, long Bytes)>();
            for (var round = -5; round < rounds; round++)
            {
                foreach (var (name, start) in Listeners)
                {
                    using var listener = start();
                    var (microseconds, bytes) = await MeasureAsync(client, writers, each);
                    if (round >= 0) costs.Add((name, microseconds, bytes));
                }
            }

            foreach (var runs in costs.GroupBy(cost => cost.Listener))
            {
                var times = Spread.Of(runs.Select(run => run.Microseconds));
                var bytes = Spread.Of(runs.Select(run => (double)run.Bytes));
                Console.WriteLine($"| {writers} | {runs.Key} | {times} | {bytes} |");
            }
        }
    }

    private static async Task<(double Microseconds, long Bytes)> MeasureAsync(IKeyValueClient client, int writers, int each)
    {
        var (time, bytes, writes) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(precise: true), writers * each);
        await Task.WhenAll(Enumerable.Range(0, writers).Select(async _ =>
        {
            for (var n = 0; n < each; n++) await client.PutAsync("key", "value");
        }));
        return (
            (Environment.CpuUsage.TotalTime - time).TotalMicroseconds / writes,
            (GC.GetTotalAllocatedBytes(precise: true) - bytes) / writes);
    }

    private static TracerProvider Tracing(double share) => Sdk.CreateTracerProviderBuilder()
        .AddSource(RaftTelemetry.ActivitySourceName)
        .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(share)))
        .AddProcessor(new SimpleActivityExportProcessor(new DiscardingExporter<Activity>()))
        .Build();

    private sealed class DiscardingExporter<T> : BaseExporter<T> where T : class
    {
        public override ExportResult Export(in Batch<T> batch) => ExportResult.Success;
    }
}
