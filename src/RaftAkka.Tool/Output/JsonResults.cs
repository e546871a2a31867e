using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>
/// Results as JSON, one document on one line of standard output. Keys and values that are not valid UTF-8 are
/// in base 64, under <c>keyBase64</c> and <c>valueBase64</c>.
/// </summary>
internal sealed class JsonResults(ToolConsole console) : Results
{
    // A list is written in blocks of this size, not entry by entry.
    private const int ListBufferBytes = 32 * 1024;

    public override void Put(ReadOnlyMemory<byte> key, long revision) =>
        Write(new JsonObject().WithBytes("key", key).With("revision", revision));

    public override void Got(KeyEntry entry) => Write(WithEntry(new() { ["found"] = true }, entry));

    public override void Absent(ReadOnlyMemory<byte> key) => Write(Outcome("found", false, key));

    public override void Deleted(ReadOnlyMemory<byte> key, long revision) =>
        Write(Outcome("found", true, key).With("revision", revision));

    public override void Swapped(ReadOnlyMemory<byte> key, long revision) =>
        Write(Outcome("swapped", true, key).With("revision", revision));

    public override void NotSwapped(ReadOnlyMemory<byte> key) => Write(Outcome("swapped", false, key));

    // Entries are written as they arrive. If the list breaks off, the document is incomplete, so that no
    // reader mistakes it for the whole list.
    public override async Task ListedAsync(
        ReadOnlyMemory<byte> prefix, IAsyncEnumerable<KeyEntry> entries, bool keysOnly = false)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, JsonLine.Options);
        var (name, value) = new JsonObject().WithBytes("prefix", prefix).Single();
        json.WriteStartObject();
        json.WriteString(name, (string?)value);
        json.WriteStartArray("entries");
        await foreach (var entry in entries)
        {
            WithEntry([], entry, keysOnly).WriteTo(json);
            if (buffer.WrittenCount + json.BytesPending < ListBufferBytes) continue;

            console.RequireReader();
            WriteOut(json, buffer);
        }

        json.WriteEndArray();
        json.WriteEndObject();
        WriteOut(json, buffer);
        console.WriteBytes("\n"u8);
    }

    public override void Counted(ReadOnlyMemory<byte> prefix, long keys) =>
        Write(new JsonObject().WithBytes("prefix", prefix).With("count", keys));

    public override void Transacted(TransactionResult result) =>
        Write(WithResults(new() { ["revision"] = result.Revision }, result));

    public override void Compacted(long revision) => Write(new() { ["compactedRevision"] = revision });

    public override void Store(StoreReport report) => Write(report.ToJson());

    public override void Watching(long from)
    {
        // The first change says the same.
    }

    public override void Changed(RevisionChanges revision)
    {
        console.RequireReader();
        Write(new() { ["revision"] = revision.Revision, ["changes"] = revision.Changes.ToJson(Change) });
    }

    // The id of a lease is a string, because many readers of JSON round numbers of 64 bits.
    public override void Granted(LeaseId lease) => Write(new() { ["lease"] = $"{lease}" });

    public override void Renewed(LeaseId lease) => Granted(lease);

    public override void Revoked(LeaseId lease, long revision) =>
        Write(new() { ["lease"] = $"{lease}", ["revision"] = revision });

    public override void Lease(LeaseInfo lease, IReadOnlyList<ReadOnlyMemory<byte>> keys) =>
        Write(Info(lease).With("keys", keys.ToJson(key => new JsonObject().WithBytes("key", key))));

    public override void Leases(IReadOnlyList<LeaseInfo> leases) =>
        Write(new() { ["leases"] = leases.ToJson(Info) });

    public override void Acquired(Hold hold) => Write(new() { ["key"] = hold.Key, ["token"] = hold.Token });

    public override void Elected(ElectedLeader? leader) => Write(leader is null
        ? new() { ["found"] = false }
        : new() { ["found"] = true, ["token"] = leader.Token, ["value"] = leader.Value });

    public override void Status(ClusterReport report) => Write(StatusJson.Of(report));

    public override void Members(ClusterMembers members) => Write(MemberTable.ToJson(members));

    public override void Compared(ReplicaComparison comparison) => Write(ComparisonTable.ToJson(comparison));

    public override void Transferred(ServerId leader, bool wasLeader) =>
        Write(new() { ["leader"] = leader.Value, ["transferred"] = !wasLeader });

    public override void Snapshot(string server, long index, bool wasThere) =>
        Write(new() { ["server"] = server, ["snapshotIndex"] = index, ["taken"] = !wasThere });

    public override void Backup(string file, BackupTaken taken) => Write(new JsonObject
    {
        ["file"] = file,
        ["server"] = taken.Server.Value,
        ["lastIndex"] = taken.Last.Index.Value,
        ["lastTerm"] = taken.Last.Term.Value,
        ["bytes"] = taken.Bytes,
    }.WithKnown("lastOffset", taken.LastOffset));

    private static JsonObject Outcome(string name, bool value, ReadOnlyMemory<byte> key) =>
        new JsonObject { [name] = value }.WithBytes("key", key);

    private static JsonObject Entry(KeyValueEntry entry) => WithEntry([], KeyEntry.Of(entry));

    private static JsonObject WithEntry(JsonObject json, KeyEntry entry, bool keysOnly = false)
    {
        json.WithBytes("key", entry.Key);
        if (!keysOnly) json.WithBytes("value", entry.Value);
        return json.With("createRevision", entry.CreateRevision).With("modRevision", entry.ModRevision)
            .With("version", entry.Version).WithKnown("lease", entry.Lease.IsNone ? null : $"{entry.Lease}");
    }

    private static JsonObject WithResults(JsonObject json, TransactionResult transaction) =>
        json.With("succeeded", transaction.Succeeded).With("results", transaction.Results.ToJson(Result));

    private static JsonObject Result(OperationResult result) => result switch
    {
        PutResult { KeyVersion: var put } =>
            new() { ["createRevision"] = put.CreateRevision, ["version"] = put.Version },
        DeleteRangeResult delete => new() { ["deleted"] = delete.Deleted },
        RangeResult range => new JsonObject { ["count"] = range.Count, ["more"] = range.HasMore }
            .With("entries", range.Entries.ToJson(Entry)),
        TransactionResult nested => WithResults([], nested),
        _ => [],
    };

    private static JsonObject Change(KeyValueChange change)
    {
        var json = change.IsDelete
            ? new JsonObject { ["kind"] = "delete" }.WithBytes("key", change.Entry.Key)
            : WithEntry(new() { ["kind"] = "put" }, KeyEntry.Of(change.Entry));
        return json.WithKnown("previous", change.Previous is { } previous ? Entry(previous) : null);
    }

    private static JsonObject Info(LeaseInfo lease) => new()
    {
        ["lease"] = $"{lease.Id}",
        ["ttlSeconds"] = lease.TimeToLive.TotalSeconds,
        ["remainingSeconds"] = lease.Remaining.TotalSeconds,
        ["keyCount"] = lease.KeyCount,
    };

    private void Write(JsonObject document) => console.WriteBytes(JsonLine.Of(document));

    private void WriteOut(Utf8JsonWriter json, ArrayBufferWriter<byte> buffer)
    {
        json.Flush();
        console.WriteBytes(JsonText.EscapeInvisible(buffer.WrittenSpan.ToArray()));
        buffer.Clear();
    }
}
