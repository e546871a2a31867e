using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads an object of the <see cref="FieldFormat"/> as the subtype, constant or F# case that its header
/// names.
/// </summary>
internal struct FieldReader
{
    /// <summary>The warnings of F# cases that their stored names did not identify.</summary>
    public HashSet<string>? CaseWarnings { get; private set; }

    // The reader does not move.
    public static bool IsAtConverted(ref ValueReader reader)
    {
        if (reader.IsPlain || !reader.IsMessage || reader.Json.TokenType != JsonTokenType.StartObject)
            return false;

        var ahead = reader.Json;
        return ahead.Read() && ahead.TokenType == JsonTokenType.PropertyName
            && ahead.ValueTextEquals(FieldFormat.Converted);
    }

    public object? ReadConvertedScalar(ref ValueReader reader, Shape shape)
    {
        reader.Json.Expect(JsonTokenType.StartObject);
        var value = Read(ref reader, shape);
        reader.Json.Expect(JsonTokenType.EndObject);
        return value;
    }

    public object? Read(ref ValueReader reader, Shape declared)
    {
        var isRoot = reader.Json.CurrentDepth <= 1;
        var header = ReadHeader(ref reader);
        if (reader.IsMessage && reader.Json.Take(FieldFormat.Converted))
            return reader.ReadConverted(reader.SubtypeOf(declared, header.Subtype));

        var hasFields = reader.IsMessage && !reader.Json.IsAt(FieldFormat.Json);
        if (hasFields) declared = declared.WithoutConverter;
        if (hasFields && FindCase(ref reader, declared, header) is { } named)
            return reader.Shared.Remember(header.Id, ReadCase(ref reader, named, header, isRoot));

        var shape = reader.SubtypeOf(declared, header.Subtype);
        if (hasFields) shape = shape.WithoutConverter;
        if (header.Constant is { } constant) return ConstantOf(shape, constant);

        return reader.Shared.Remember(header.Id, shape switch
        {
            _ when reader.Json.Take(FieldFormat.Json) => reader.ReadJson(shape),
            { ByFields: { } fields }
                when !reader.Json.IsAt(FieldFormat.Items) && !reader.Json.IsAt(FieldFormat.Comparer) =>
                shape.Rebuilt(reader.Composites.Read(ref reader, fields, header.Id)),
            { Kind: ShapeKind.Composite } => shape.Statics.Resolve(
                reader.Composites.Read(ref reader, shape, header.Id), header.Instance, isRoot),
            { Scalar: { } scalar } when reader.Json.Take(FieldFormat.Value) => reader.ReadScalar(scalar),
            _ => throw new JsonException($"The bytes contain no {shape.Type.Display()}."),
        });
    }

    private static ObjectHeader ReadHeader(ref ValueReader reader)
    {
        var subtype = reader.TakeText(FieldFormat.Type);
        var id = reader.TakeText(FieldFormat.Id);
        if (reader.TakeText(FieldFormat.Constant) is { } constant)
            return new(subtype, id, constant, Instance: null, Case: null);

        var instance = reader.TakeText(FieldFormat.Instance);
        var unionCase = reader.IsMessage ? reader.TakeText(FieldFormat.Case) : null;
        return new(subtype, id, Constant: null, instance, unionCase);
    }

    // The stored subclass of a union may be gone, although its case is not.
    private UnionCase? FindCase(ref ValueReader reader, Shape declared, ObjectHeader header)
    {
        if (declared.Union is { } union) return FindCase(ref reader, union, declared.Type, header);

        var subtype = reader.SubtypeOf(declared, header.Subtype).WithoutConverter;
        return subtype.Union is { } own
            ? FindCase(ref reader, own, subtype.Type, header with { Subtype = null })
            : null;
    }

    private UnionCase? FindCase(ref ValueReader reader, FSharpUnion union, Type type, ObjectHeader header)
    {
        var match =
            header.CaseIn(union, type, hasMembers: reader.Json.TokenType == JsonTokenType.PropertyName);
        if (match.Warning is { } text) (CaseWarnings ??= []).Add(text);
        return match.Case;
    }

    private static object ReadCase(ref ValueReader reader, UnionCase named, ObjectHeader header, bool isRoot)
    {
        var shape = reader.Root.Catalog.Of(named.Class).WithoutConverter;
        var read = reader.Composites.Read(ref reader, shape, header.Id, made: null, named);
        return named.Only ?? shape.Statics.Resolve(read, header.Instance, isRoot);
    }

    private static object? ConstantOf(Shape shape, string name) =>
        Array.Find(shape.Statics.Constants, one => one.Name == name) is (not null, var value)
            ? value
            : throw ValueReader.Unknown(shape, "static instance", name);
}
