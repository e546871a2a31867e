using System.Buffers;
using System.Text.Json;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>Finds out whether a replayed state has all that a snapshot stores.</summary>
/// <remarks>
/// The state first passes through the snapshot's own serializer, so both lack what that never stores. In a
/// typed value, the names show which members are new. With another format, every difference counts: Akka's
/// JSON leaves out 0, false and null, so a balance of 0 looks like a member that did not exist yet.
/// </remarks>
internal static class SnapshotComparison
{
    /// <returns>A sentence about the snapshot; null if the state can replace it.</returns>
    public static string? FindDisagreement(UnreadSnapshot snapshot, object replayed)
    {
        try
        {
            return Compare(snapshot, replayed);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return $"It cannot be compared with the replay: {FailureAnswers.Reason(e)}";
        }
    }

    private static string? Compare(UnreadSnapshot snapshot, object replayed)
    {
        var stored = snapshot.Read();
        var (serializer, bytes, copy) = snapshot.RoundTrip(replayed);
        if (bytes.AsSpan().SequenceEqual(snapshot.Payload.Span)) return null;

        var type = copy.GetType();
        if (stored.GetType() != type)
            return $"It is a {stored.GetType().Display()}, and the replay gives a {type.Display()}.";

        var storedNames = CountNames(serializer, snapshot.Payload);
        var replayedNames = CountNames(serializer, bytes);
        var shape = (serializer as TypedValueSerializer)?.ShapeOf(copy)
            ?? JsonStateMachineCodec.Default.ShapeOf(type);
        if (ValueDiff.AfterAkka(copy, stored, shape, IsNew) is { } difference)
            return $"It differs from the replay in {difference.PathFrom(type)}.";

        var readNames = CountNames(serializer, snapshot.RoundTrip(stored).Bytes);
        return storedNames.Any(name => name.Value > readNames.GetValueOrDefault(name.Key))
            ? $"It stores a member that {type.Display()} no longer reads."
            : null;

        // A member that the replay's bytes do not name either may be stored under any name, so it counts.
        bool IsNew(Slot member)
        {
            string[] names = [member.Name, member.StoredName, member.Json?.Name ?? member.Name];
            return serializer is TypedValueSerializer && member.Field?.DeclaringType?.IsOfDotNet() != true
                && names.Any(replayedNames.ContainsKey) && !names.Any(storedNames.ContainsKey);
        }
    }

    private static Dictionary<string, int> CountNames(Serializer serializer, ReadOnlyMemory<byte> bytes)
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        var json = new ReadOnlySequence<byte>(bytes);
        if (serializer is TypedValueSerializer) json = StoredValue.Of(json, ValueRole.Message).Json;
        else if (ReadBackCheck.AsJson(serializer) is null) return counts;

        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = int.MaxValue });
        while (reader.Read())
        {
            if (reader.TokenType != JsonTokenType.PropertyName) continue;

            // Both formats begin their own names with a dollar sign.
            var name = reader.GetString()!.TrimEnd(FieldFormat.Unused);
            if (!name.StartsWith('$')) counts[name] = counts.GetValueOrDefault(name) + 1;
        }

        return counts;
    }
}
