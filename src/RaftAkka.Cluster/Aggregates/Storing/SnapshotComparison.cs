using System.Buffers;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Compares a replayed state with a snapshot that any serializer has written.</summary>
/// <remarks>
/// The replayed state first makes a round trip through the snapshot's serializer, so both sides lack the
/// members that it never stores. In a typed value, the stored names show which members are new. With another
/// format, every difference counts: Akka's JSON leaves out 0, false and null, so a balance of 0 looks like a
/// member that did not exist yet.
/// </remarks>
internal static class SnapshotComparison
{
    /// <summary>Throws whatever the serializer throws.</summary>
    /// <param name="snapshot">The serialized snapshot.</param>
    /// <param name="stored">The snapshot's state, which has the same class as the replayed state.</param>
    /// <param name="replayed">The state after the events up to the snapshot.</param>
    /// <returns>The first member that differs; null if there is none.</returns>
    public static string? FindDifference(UnreadSnapshot snapshot, object stored, object replayed)
    {
        var (serializer, bytes, copy) = snapshot.RoundTrip(replayed);
        if (bytes.AsSpan().SequenceEqual(snapshot.Payload.Span)) return null;

        var type = copy.GetType();
        if (stored.GetType() != type) return "its class";
        if (serializer is not TypedValueSerializer typed)
            return ValueDiff.AfterAkka(copy, stored, JsonStateMachineCodec.Default.ShapeOf(type), _ => false)
                ?.PathFrom(type);

        var (storedNames, replayedNames) = (NamesIn(snapshot.Payload), NamesIn(bytes));
        return ValueDiff.AfterAkka(copy, stored, typed.ShapeOf(copy), IsNew)?.PathFrom(type);

        // If the replay's bytes lack the member's name too, it may be stored under another name, so it is
        // compared.
        bool IsNew(Slot member)
        {
            string[] names = [member.Name, member.StoredName, member.Json?.Name ?? member.Name];
            return member.Field?.DeclaringType?.IsOfDotNet() != true
                && replayedNames.Overlaps(names) && !storedNames.Overlaps(names);
        }
    }

    private static HashSet<string> NamesIn(ReadOnlyMemory<byte> typedValue)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        var json = StoredValue.Of(new ReadOnlySequence<byte>(typedValue), ValueRole.Message).Json;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        while (reader.Read())
            if (reader.TokenType == JsonTokenType.PropertyName)
                names.Add(reader.GetString()!.TrimEnd(FieldFormat.Unused));
        return names;
    }
}
