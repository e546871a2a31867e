using System.Text.Json;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Tool.Output;

// Leases. An id is a string, because many readers of JSON round numbers of 64 bits.
internal sealed partial class JsonResults
{
    public override void Granted(LeaseId lease) => Write(json => json.WriteString("lease", lease.ToString()));

    public override void Renewed(LeaseId lease) => Granted(lease);

    public override void Revoked(LeaseId lease, long revision) => Write(json =>
    {
        json.WriteString("lease", lease.ToString());
        json.WriteNumber("revision", revision);
    });

    public override void Lease(LeaseInfo lease, IReadOnlyList<ReadOnlyMemory<byte>> keys) => Write(json =>
    {
        Info(json, lease);
        Objects(json, "keys", keys, key => Bytes(json, "key", key.Span));
    });

    public override void Leases(IReadOnlyList<LeaseInfo> leases) =>
        Write(json => Objects(json, "leases", leases, lease => Info(json, lease)));

    private static void Info(Utf8JsonWriter json, LeaseInfo lease)
    {
        json.WriteString("lease", lease.Id.ToString());
        json.WriteNumber("ttlSeconds", lease.TimeToLive.TotalSeconds);
        json.WriteNumber("remainingSeconds", lease.Remaining.TotalSeconds);
        json.WriteNumber("keyCount", lease.KeyCount);
    }

    private static void Objects<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            write(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
