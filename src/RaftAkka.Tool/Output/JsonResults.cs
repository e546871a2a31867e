using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Output;

/// <summary>
/// Results as JSON, one document on one line of standard output. Keys and values that are not valid UTF-8 are
/// in base 64, under <c>keyBase64</c> and <c>valueBase64</c>.
/// </summary>
internal sealed partial class JsonResults(ToolConsole console) : Results
{
    // A list is written in blocks of this size, not entry by entry.
    private const int ListBufferBytes = 32 * 1024;

    // The output is not part of a web page, so letters need no escaping.
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override void Put(ReadOnlyMemory<byte> key, long revision) => Write(json =>
    {
        Bytes(json, "key", key.Span);
        json.WriteNumber("revision", revision);
    });

    public override void Got(KeyEntry entry) => Write(json =>
    {
        json.WriteBoolean("found", true);
        Entry(json, entry);
    });

    public override void Deleted(ReadOnlyMemory<byte> key, long revision) => Write(json =>
    {
        json.WriteBoolean("found", true);
        Bytes(json, "key", key.Span);
        json.WriteNumber("revision", revision);
    });

    public override void Swapped(ReadOnlyMemory<byte> key, long revision) => Write(json =>
    {
        json.WriteBoolean("swapped", true);
        Bytes(json, "key", key.Span);
        json.WriteNumber("revision", revision);
    });

    // Entries are written as they arrive. If the list breaks off, the document is incomplete, so that no
    // reader mistakes it for the whole list.
    public override async Task ListedAsync(
        ReadOnlyMemory<byte> prefix, IAsyncEnumerable<KeyEntry> entries, bool keysOnly = false)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Options);
        json.WriteStartObject();
        Bytes(json, "prefix", prefix.Span);
        json.WriteStartArray("entries");
        await foreach (var entry in entries)
        {
            json.WriteStartObject();
            Entry(json, entry, keysOnly);
            json.WriteEndObject();
            if (buffer.WrittenCount + json.BytesPending < ListBufferBytes) continue;

            console.RequireReader();
            WriteOut(json, buffer);
        }

        json.WriteEndArray();
        json.WriteEndObject();
        WriteOut(json, buffer);
        console.WriteBytes("\n"u8);
    }

    private void WriteOut(Utf8JsonWriter json, ArrayBufferWriter<byte> buffer)
    {
        json.Flush();
        console.WriteBytes(buffer.WrittenSpan);
        buffer.Clear();
    }

    public override void Acquired(Hold hold) => Write(json =>
    {
        json.WriteString("key", hold.Key);
        json.WriteNumber("token", hold.Token);
    });

    public override void Elected(ElectedLeader? leader) => Write(json =>
    {
        json.WriteBoolean("found", leader is not null);
        if (leader is null) return;

        json.WriteNumber("token", leader.Token);
        json.WriteString("value", leader.Value);
    });

    public override void Absent(ReadOnlyMemory<byte> key) => Write(json =>
    {
        json.WriteBoolean("found", false);
        Bytes(json, "key", key.Span);
    });

    public override void NotSwapped(ReadOnlyMemory<byte> key) => Write(json =>
    {
        json.WriteBoolean("swapped", false);
        Bytes(json, "key", key.Span);
    });

    public override void Status(ClusterReport report) => Write(json => StatusJson.Write(report, json));

    public override void Members(ClusterMembers members) => Write(json => MemberTable.Write(members, json));

    public override void Compared(ReplicaComparison comparison) =>
        Write(json => ComparisonTable.Write(comparison, json));

    public override void Transferred(ServerId leader, bool wasLeader) => Write(json =>
    {
        json.WriteString("leader", leader.Value);
        json.WriteBoolean("transferred", !wasLeader);
    });

    public override void Snapshot(string server, long index, bool wasThere) => Write(json =>
    {
        json.WriteString("server", server);
        json.WriteNumber("snapshotIndex", index);
        json.WriteBoolean("taken", !wasThere);
    });

    public override void Backup(string file, BackupTaken taken) => Write(json =>
    {
        json.WriteString("file", file);
        json.WriteString("server", taken.Server.Value);
        json.WriteNumber("lastIndex", taken.Last.Index.Value);
        json.WriteNumber("lastTerm", taken.Last.Term.Value);
        json.WriteNumber("bytes", taken.Bytes);
        if (taken.LastOffset is { } offset) json.WriteNumber("lastOffset", offset);
    });

    private static void Entry(Utf8JsonWriter json, KeyEntry entry, bool keysOnly = false)
    {
        Bytes(json, "key", entry.Key.Span);
        if (!keysOnly) Bytes(json, "value", entry.Value.Span);
        json.WriteNumber("createRevision", entry.CreateRevision);
        json.WriteNumber("modRevision", entry.ModRevision);
        json.WriteNumber("version", entry.Version);
        if (!entry.Lease.IsNone) json.WriteString("lease", entry.Lease.ToString());
    }

    private static void Bytes(Utf8JsonWriter json, string name, ReadOnlySpan<byte> bytes)
    {
        if (Readable.Text(bytes) is { } text) json.WriteString(name, text);
        else json.WriteBase64String(name + "Base64", bytes);
    }

    private void Write(Action<Utf8JsonWriter> content) => Write(console, content);

    /// <summary>Writes one object on one line.</summary>
    public static void Write(ToolConsole console, Action<Utf8JsonWriter> content)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, Options))
        {
            json.WriteStartObject();
            content(json);
            json.WriteEndObject();
        }
        buffer.WriteByte((byte)'\n');
        console.WriteBytes(buffer.ToArray());
    }
}
