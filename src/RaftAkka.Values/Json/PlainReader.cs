using System.Collections;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reads an object, list or dictionary of plain JSON, by System.Text.Json's contract.</summary>
internal static class PlainReader
{
    public static object Read(ref ValueReader reader, Shape declared, object? kept)
    {
        var id = reader.HasIds && reader.Json.Take(FieldFormat.Id) ? reader.ReadText() : null;
        var tag = declared.Contract?.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        var shape = tag is not null && reader.Json.Take(tag)
            ? reader.SubtypeOf(declared, reader.ReadText())
            : declared;
        var made = kept ?? (shape.Container?.Build is null ? shape.Contract?.CreateObject?.Invoke() : null);
        if (shape.Contract is not { ElementType: { } item, KeyType: var key } contract)
            return shape.Statics.Resolve(
                reader.Composites.Read(ref reader, made is null ? shape : shape.Of(made), id, made));

        var own = reader.Shared.Remember(id, made) as IDictionary;
        contract.OnDeserializing?.Invoke(made!);
        var items = key is null
            ? reader.ReadItems(FieldFormat.Values, item)
            : ReadPairs(ref reader, key, item, own);
        var all = reader.Shared.Remember(id, shape.Collect(items, comparer: null, made))!;
        contract.OnDeserialized?.Invoke(all);
        return all;
    }

    private static List<object?> ReadPairs(ref ValueReader reader, Type key, Type type, IDictionary? target)
    {
        var (pairs, shape) = (new List<object?>(), reader.Root.Catalog.Of(type));
        var pair = PlainPairs.PairOf(key, type);
        var keys = reader.Root.Catalog.Of(key);
        while (reader.Json.TokenType == JsonTokenType.PropertyName)
        {
            var name = keys.Scalar is { IsPlainText: true } scalar
                ? reader.ReadScalar(scalar)
                : PlainPairs.ReadKey(reader.ReadText(), keys, reader.Goal.Rules);

            // A stored key replaces one that the constructor has added.
            if (target is { Count: > 0 }) target.Remove(name);
            pairs.Add(pair(name, reader.ReadValue(shape, type)));
        }

        return pairs;
    }
}
