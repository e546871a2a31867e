using System.Globalization;
using System.Text.Json.Nodes;
using RaftAkka.KeyValue.Data;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>The size and the limits of a store, as text or as JSON.</summary>
/// <param name="status">The store's status.</param>
/// <param name="quota">The size counted against the quota, and the quota; null from an older server.</param>
internal sealed class StoreReport(KeyValueStatus status, (long Used, long? Limit)? quota)
{
    private bool IsAutomatic => status.Settings.StoreBytesMax == long.MaxValue;

    private long Used => quota?.Used ?? status.Bytes;

    private long? Limit => IsAutomatic ? quota?.Limit : status.Settings.StoreBytesMax;

    public void Write(TextWriter output)
    {
        var limit = Limit is { } bytes ? Size(bytes) : "none yet";
        output.WriteLine($"revision           {status.Revision}");
        output.WriteLine($"keys               {status.Keys}");
        output.WriteLine($"size               {Size(Used)} (keys and values: {Size(status.Bytes)})");
        output.WriteLine($"size-max           {limit}{(IsAutomatic ? " (auto)" : "")}");
        output.WriteLine($"history-from       {status.CompactedRevision}");
        output.WriteLine($"history-size       {Size(status.HistoryBytes)}");
        output.WriteLine($"history-size-max   {Size(status.Settings.HistoryBytesMax)}");
        output.WriteLine($"history-age        {Units.Duration(status.Settings.HistoryAge)}");
        output.WriteLine($"history-revisions  {status.Settings.HistoryRevisions}");
    }

    public JsonObject ToJson() => new()
    {
        ["revision"] = status.Revision,
        ["keys"] = status.Keys,
        ["keyValueBytes"] = status.Bytes,
        ["sizeBytes"] = Used,
        ["sizeBytesMax"] = Limit,
        ["automatic"] = IsAutomatic,
        ["historyFrom"] = status.CompactedRevision,
        ["historyBytes"] = status.HistoryBytes,
        ["historyBytesMax"] = status.Settings.HistoryBytesMax,
        ["historyAgeSeconds"] = status.Settings.HistoryAge.TotalSeconds,
        ["historyRevisions"] = status.Settings.HistoryRevisions,
    };

    private static string Size(long bytes) => bytes < 1 << 20
        ? Units.Bytes(bytes)
        : string.Create(CultureInfo.InvariantCulture, $"{bytes / (double)(1 << 20):0.#} MiB");
}
