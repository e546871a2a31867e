using System.Text.Json;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Tool.Output;

// Changes: one document for each revision.
internal sealed partial class JsonResults
{
    public override void Watching(long from)
    {
        // The first change says the same.
    }

    public override void Changed(RevisionChanges revision) => Write(json =>
    {
        console.RequireReader();
        json.WriteNumber("revision", revision.Revision);
        json.WriteStartArray("changes");
        foreach (var change in revision.Changes)
        {
            json.WriteStartObject();
            json.WriteString("kind", change.IsDelete ? "delete" : "put");
            if (change.IsDelete) Bytes(json, "key", change.Entry.Key.Span);
            else Entry(json, change.Entry);
            if (change.Previous is { } previous)
            {
                json.WriteStartObject("previous");
                Entry(json, previous);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    private static void Entry(Utf8JsonWriter json, KeyValueEntry entry) =>
        Entry(json, KeyEntry.Of(entry));
}
