using System.Text.Json.Nodes;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Bench;

/// <summary>The result of a run as one line of JSON. Unknown values are null.</summary>
internal static class BenchJson
{
    public static byte[] Write(BenchResult result) => JsonLine.Of(new()
    {
        ["operations"] = result.Operations,
        ["operationsPerSecond"] = Rounded(result.OperationsPerSecond),
        ["p50Ms"] = Rounded(result.Milliseconds(50)),
        ["p90Ms"] = Rounded(result.Milliseconds(90)),
        ["p99Ms"] = Rounded(result.Milliseconds(99)),
        ["p999Ms"] = Rounded(result.Milliseconds(99.9)),
        ["maxMs"] = Rounded(result.MaxMilliseconds),
        ["meanMs"] = Rounded(result.MeanMilliseconds),
        ["seconds"] = Rounded(result.Elapsed.TotalSeconds),
        ["neverBegun"] = result.NeverBegun,
        ["errors"] = result.Errors,
        ["unknown"] = result.Unknown,
        ["notApplied"] = result.Failures.GetValueOrDefault(BenchFailure.NotApplied),
        ["busy"] = result.Failures.GetValueOrDefault(BenchFailure.Busy),
        ["readsFailed"] = result.Failures.GetValueOrDefault(BenchFailure.ReadFailed),
        ["wrongReads"] = result.WrongReads,
        ["reasons"] = result.Reasons.Values.ToJson(reason => reason),
        ["cpuMicrosPerOperation"] = Cpu(result),
        ["verification"] = result.ReadBack is not { } kept ? null : new JsonObject
        {
            ["ok"] = result.IsIntact && kept.Unread == 0,
            ["keys"] = kept.Keys,
            ["checked"] = kept.Checked,
            ["later"] = kept.Later,
            ["lost"] = kept.Lost,
            ["wrong"] = kept.Wrong,
            ["unread"] = kept.Unread,
        },
        ["timeline"] = result.Seconds.ToJson(second => new JsonObject
        {
            ["second"] = Rounded(second.End.TotalSeconds),
            ["operationsPerSecond"] = Rounded(second.PerSecond),
            ["p50Ms"] = Rounded(second.P50Ms),
            ["p99Ms"] = Rounded(second.P99Ms),
            ["maxMs"] = Rounded(second.MaxMs),
        }),
        ["settings"] = Settings(result.Settings),
    }).ToArray();

    private static JsonObject Cpu(BenchResult result)
    {
        var nodes = new JsonObject();
        foreach (var (name, used) in result.Cpu.Nodes) nodes[name] = Rounded(result.MicrosecondsEach(used));
        foreach (var name in result.UnseenNodes) nodes[name] = null;
        return new()
        {
            ["all"] = Rounded(result.MicrosecondsEach(result.CpuOfAll)),
            ["client"] = Rounded(result.MicrosecondsEach(result.Cpu.Client)),
            ["nodes"] = nodes,
        };
    }

    private static JsonObject Settings(BenchSettings settings) => new()
    {
        ["op"] = settings.Operation.ToString().ToLowerInvariant(),
        ["readsPercent"] = settings.ReadsPercent,
        ["inFlight"] = settings.InFlight,
        ["rate"] = Rounded(settings.Rate),
        ["valueBytes"] = settings.ValueBytes,
        ["keyBytes"] = BenchKey.Bytes,
        ["keys"] = settings.Keys,
        ["distribution"] = settings.Distribution.ToString().ToLowerInvariant(),
        ["clients"] = settings.Clients,
        ["warmUpSeconds"] = Rounded(settings.WarmUp.TotalSeconds),
        ["seconds"] = Rounded(settings.Duration.TotalSeconds),
    };

    private static double? Rounded(double? number) => number is { } known ? Math.Round(known, 3) : null;
}
