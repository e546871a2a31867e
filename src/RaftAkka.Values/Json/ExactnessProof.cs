using System.Collections;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Finds the formats from which one message surely comes back, by walking it once. It knows the everyday
/// types, and proves nothing about any other. It must never accept what <see cref="ValueDiff"/> would refuse.
/// </summary>
internal sealed class ExactnessProof
{
    private const int DepthMax = 50;

    private readonly List<TypeProof> _types = [];

    // The shape of an object is null until all its parts have been walked.
    private Dictionary<object, Shape?>? _walked;

    public ExactFormats FormatsOf(object? value, Shape declared)
    {
        Note(declared);   // A scalar alone needs its confirmation, too.
        return Walk(value, declared, depth: 0);
    }

    /// <summary>Whether a value of each class in the message has come back from this format before.</summary>
    public bool IsConfirmed(ExactFormats format)
    {
        foreach (var type in _types)
            if (!type.Confirmed.HasFlag(format)) return false;
        return true;
    }

    public void Confirm(ExactFormats format)
    {
        foreach (var type in _types) type.Confirm(format);
    }

    private ExactFormats Walk(object? value, Shape declared, int depth)
    {
        if (value is null) return OfNull(declared);
        if (declared.HasListedWriter) return OfJson(value, declared) & ExactFormats.Fields;
        if (declared is { Scalar: not null, HasIdentity: false }) return OfScalar(value, declared);
        if (declared.ExactConverter is not null) return ExactFormats.Both;
        if (declared.Normalize(value) is null) return ExactFormats.Fields;
        if (declared.Kind == ShapeKind.Opaque || depth == DepthMax) return ExactFormats.None;

        var shape = declared.Of(value);
        var formats = OfSubtype(declared, shape);
        if (shape.HasListedWriter) return formats & Walk(value, shape, depth);
        if (shape.Statics.ConstantName(value) is not null) return formats & ExactFormats.Fields;
        if (!shape.IsTracked(value)) return formats & OfContent(value, declared, shape, depth);

        // Only the field format shares objects. A cycle may lead to a collection that is not built yet.
        if (!(_walked ??= new(Types.ByReference)).TryAdd(value, null))
            return _walked[value] == shape ? ExactFormats.Fields : ExactFormats.None;

        formats &= OfContent(value, declared, shape, depth);
        _walked[value] = shape;
        return formats;
    }

    // A converter, also that of a JsonDocument, may read null as a value.
    private static ExactFormats OfNull(Shape declared) => declared switch
    {
        { ExactConverter: not null } => ExactFormats.Both,
        { Kind: ShapeKind.Converted, HasListedWriter: true } => ExactFormats.Fields,
        { Kind: ShapeKind.Converted } => OfJson(null, declared) | ExactFormats.Fields,
        _ => declared.Type == typeof(JsonDocument) ? ExactFormats.Fields : ExactFormats.Both,
    };

    private static ExactFormats OfSubtype(Shape declared, Shape shape)
    {
        if (shape == declared) return ExactFormats.Both;
        if (declared.NameOf(shape) is null) return ExactFormats.None;

        // Plain JSON brings back the first collection that has the interface.
        if (declared.IsCollectionInterface)
        {
            return declared.HasOnlyItems || declared.Subtypes[0].Shape == shape
                ? ExactFormats.Both
                : ExactFormats.Fields;
        }

        var listed = declared.Contract?.PolymorphismOptions?.DerivedTypes ?? [];
        for (var at = 0; at < listed.Count; at++)
            if (listed[at].DerivedType == shape.Type && listed[at].TypeDiscriminator is not null)
                return ExactFormats.Both;
        return ExactFormats.Fields;
    }

    private ExactFormats OfContent(object value, Shape declared, Shape shape, int depth)
    {
        if (shape.Kind == ShapeKind.Scalar) return OfScalar(value, shape);
        if (shape.Kind == ShapeKind.Converted) return OfJson(value, shape);

        var formats = Note(shape).Formats;
        if (formats == ExactFormats.None) return formats;
        if (shape.Container is not null) return formats & OfCollection(value, declared, shape, depth);
        if (shape.Statics.MayHold(value) || shape.Statics.NameOf(value) is not null) return ExactFormats.None;

        return formats & OfMembers(value, shape, depth);
    }

    private ExactFormats OfMembers(object owner, Shape shape, int depth)
    {
        var formats = ExactFormats.Both;
        foreach (var member in shape.Members) formats &= Walk(member.Get(owner), member.Shape, depth + 1);
        return formats;
    }

    private ExactFormats OfCollection(object all, Shape declared, Shape shape, int depth)
    {
        // Such as a Dog[] in an Animal[], or a set of the application in an ISet.
        if (all.GetType() != shape.Type && !shape.HasOnlyItems) return ExactFormats.None;

        var comparer = shape.IsCollectionInterface ? null : shape.Container!.ComparerOf(all);
        if (comparer is not (null or StringComparer)) return ExactFormats.None;

        // The declared type decides whether plain JSON has a list, or an object with keys.
        var inPlain = Note(declared);
        var formats = comparer is null ? inPlain.Formats : inPlain.Formats & ExactFormats.Fields;
        if (inPlain.Key is { } key && all is IDictionary map)
            return formats & OfPairs(map, key, shape, depth);

        foreach (var item in shape.ItemsOf(all))
        {
            formats &= inPlain.Key is null
                ? Walk(item, shape.Item, depth + 1)
                : OfMembers(item!, shape.Item, depth);
            if (formats == ExactFormats.None) break;
        }

        return formats;
    }

    // To box each pair and read its fields would cost more than to write it.
    private ExactFormats OfPairs(IDictionary map, Slot key, Shape shape, int depth)
    {
        var (formats, values) = (ExactFormats.Both, shape.Item.Members.Single(half => half != key).Shape);
        for (var pairs = map.GetEnumerator(); formats != ExactFormats.None && pairs.MoveNext();)
            formats &= Walk(pairs.Key, key.Shape, depth + 1) & Walk(pairs.Value, values, depth + 1);
        return formats;
    }

    private static ExactFormats OfScalar(object value, Shape shape) => value switch
    {
        string text => IsPlainIf(FieldFormat.IsUnicode(text)),
        int or long or bool or decimal or Guid or DateTimeOffset or TimeSpan or DateOnly or TimeOnly
            or byte or sbyte or short or ushort or uint or ulong or byte[] => ExactFormats.Both,
        char unit => IsPlainIf(!char.IsSurrogate(unit)),
        double number => IsPlainIf(double.IsFinite(number)),
        float number => IsPlainIf(float.IsFinite(number)),
        DateTime { Kind: not DateTimeKind.Local } => ExactFormats.Both,

        // A local time in the hour that daylight saving skips has no offset that brings it back.
        DateTime { Year: >= 1970 and < 9999 } time => IsPlainIf(time.ToUniversalTime().ToLocalTime() == time),
        Enum => TypeProof.Of(shape).Formats,
        _ => shape.IsLeftToJson ? OfJson(value, shape) : ExactFormats.None,
    };

    // No rule knows what a converter does, so this part alone is decoded and compared.
    private static ExactFormats OfJson(object? value, Shape shape)
    {
        var contract = shape.WritingContract;
        var copy = JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(value, contract), contract);
        return new ValueDiff(ValueRole.Message).Find(value, copy, shape) is null
            ? ExactFormats.Both
            : ExactFormats.None;
    }

    private static ExactFormats IsPlainIf(bool isPlain) => isPlain ? ExactFormats.Both : ExactFormats.Fields;

    private TypeProof Note(Shape shape)
    {
        var type = TypeProof.Of(shape);
        if (!_types.Contains(type)) _types.Add(type);
        return type;
    }
}
