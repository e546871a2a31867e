using System.Text.Json;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Tool.Output;

// The results of transactions, counts and compactions.
internal sealed partial class JsonResults
{
    public override void Counted(ReadOnlyMemory<byte> prefix, long keys) => Write(json =>
    {
        Bytes(json, "prefix", prefix.Span);
        json.WriteNumber("count", keys);
    });

    public override void Store(StoreReport report) => Write(json => report.Write(json));

    public override void Compacted(long revision) => Write(json => json.WriteNumber("compactedRevision", revision));

    public override void Transacted(TransactionResult result) => Write(json =>
    {
        json.WriteNumber("revision", result.Revision);
        Results(json, result);
    });

    private static void Results(Utf8JsonWriter json, TransactionResult transaction)
    {
        json.WriteBoolean("succeeded", transaction.Succeeded);
        json.WriteStartArray("results");
        foreach (var result in transaction.Results)
        {
            json.WriteStartObject();
            switch (result)
            {
                case PutResult put:
                    json.WriteNumber("createRevision", put.KeyVersion.CreateRevision);
                    json.WriteNumber("version", put.KeyVersion.Version);
                    break;
                case DeleteRangeResult delete:
                    json.WriteNumber("deleted", delete.Deleted);
                    break;
                case RangeResult range:
                    Range(json, range);
                    break;
                case TransactionResult nested:
                    Results(json, nested);
                    break;
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void Range(Utf8JsonWriter json, RangeResult range)
    {
        json.WriteNumber("count", range.Count);
        json.WriteBoolean("more", range.HasMore);
        json.WriteStartArray("entries");
        foreach (var entry in range.Entries)
        {
            json.WriteStartObject();
            Entry(json, KeyEntry.Of(entry));
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
