using System.Buffers;
using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Writes one value in the <see cref="FieldFormat"/>.</summary>
internal sealed class FieldWriter(
    Utf8JsonWriter json, Shape root, ValueRole role, bool byFields, TrailerWriter trailer)
{
    private const int ChainMax = 10_000;

    private readonly Dictionary<object, int> _ids = new(ReferenceEqualityComparer.Instance);
    private int _chainMax = int.MaxValue;
    private bool _isHidden;
    private bool _namesCases = role == ValueRole.Message;

    /// <exception cref="NotSupportedException">The format cannot hold a part of the value.</exception>
    /// <exception cref="JsonException">A request has a null that its type forbids.</exception>
    public static ReadOnlySequence<byte> Write(
        object? value, Shape shape, ValueRole role, Strictness strictness, bool fields = true)
    {
        var (loss, hasChain) = (default(Loss), false);
        var bytes = ChunkBuffer.Collect(role, buffer =>
        {
            buffer.Write(FieldFormat.Mark);
            var options = new JsonWriterOptions { MaxDepth = int.MaxValue, SkipValidation = true };
            options.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
            using var json = new Utf8JsonWriter(buffer, options);
            var trailer = new TrailerWriter(strictness);
            var writer = new FieldWriter(json, shape, role, fields, trailer);
            (loss, hasChain) = (writer.WriteValue(value, shape), writer._chainMax == ChainMax);
            json.Flush();
            trailer.WriteBehindFields(buffer);
        });
        return loss is null ? bytes : hasChain ? Write(value, shape, role, strictness, fields: false)
            : throw new NotSupportedException(loss.Describe(value!.GetType()));
    }

    private Loss? WriteValue(object? value, Shape declared)
    {
        if (value is null || declared.Normalize(value) is null)
        {
            json.WriteNullValue();
            return null;
        }

        if (declared is { Scalar: { } scalar, HasIdentity: false, HasListedWriter: false })
        {
            WriteText(FieldFormat.HasJsonNames(declared, role)
                ? scalar.EnumText!.ForJson(value, one => JsonNameOf(one, declared))
                : scalar.EnumText?.ForFields(value) ?? scalar.Format(value));
            return null;
        }

        if (!declared.HasListedWriter && declared.HoldsLive(value)) return LiveTypes.LossOf(value.GetType());

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (json.CurrentDepth + 2 >= Math.Min(FieldFormat.DepthMax(role), _chainMax))
        {
            return new Loss(
                $"is nested deeper than {FieldFormat.DepthMax(role)} levels. Keep the objects "
                + "in a collection, and let them refer to each other by id.");
        }

        json.WriteStartObject();
        var isJson = declared is { Kind: ShapeKind.Opaque } && declared.Type == typeof(object)
            && (value is JsonElement || (role == ValueRole.Reply && !_isHidden));
        var loss = isJson ? WriteJson(value, declared) : WriteObject(value, declared);
        json.WriteEndObject();
        return loss;
    }

    private static string JsonNameOf(object value, Shape shape) =>
        JsonSerializer.SerializeToElement(value, shape.LenientContract).ToString();

    private Loss? WriteObject(object value, Shape declared)
    {
        var shape = declared.Kind == ShapeKind.Opaque || declared.HasListedWriter
            ? declared
            : declared.Of(value);
        if (shape.HasListedWriter) return WriteSubtype(declared, shape) ?? WriteJson(value, shape);

        var constant = shape.Statics.ConstantName(value);
        var isTracked = constant is null && shape.IsTracked(value);
        if (isTracked && _ids.TryGetValue(value, out var id))
        {
            json.WriteNumber(FieldFormat.Reference, id);
            return null;
        }

        if (shape.Kind == ShapeKind.Opaque) return Loss.OfType(shape);
        if (shape.ExactConverter?.LossOf(value) is { } refused) return refused;
        if (WriteSubtype(declared, shape) is { } unknown) return unknown;

        if (isTracked) json.WriteNumber(FieldFormat.Id, _ids[value] = _ids.Count);
        if (shape.Statics.NameOf(value) is { } known) json.WriteString(FieldFormat.Instance, known);
        if (_namesCases && constant is null && shape.Union is { } union) WriteCase(union.CaseOf(value));

        // Prefer to write a collection by its fields, the only form that release 0.2.0 reads. If that fails
        // because of a comparer or a long chain of nodes, Write retries and writes the items instead.
        if (byFields && !shape.HasBuckets && shape.ByFields is { } old) (shape, _chainMax) = (old, ChainMax);
        if (constant is not null) json.WriteString(FieldFormat.Constant, constant);
        else if (shape.Kind == ShapeKind.Converted) return WriteJson(value, shape);
        else if (shape.Scalar is { } scalar) WriteText(scalar.Format(value), FieldFormat.Value);
        else return WriteLayout(value, shape) ?? WriteMembers(value, shape) ?? WriteItems(value, shape);

        return null;
    }

    // The space after the colon tells release 0.5.0 not to mistake this property for a renamed member.
    private void WriteCase(UnionCase named)
    {
        json.WritePropertyName(FieldFormat.Case);
        json.WriteRawValue($" \"{JsonEncodedText.Encode(named.StoredName, json.Options.Encoder)}\"");
    }

    private Loss? WriteSubtype(Shape declared, Shape shape)
    {
        if (shape == declared) return null;
        if (declared.NameOf(shape) is not { } name) return Loss.OfSubtype(declared.Type, shape.Type);

        json.WriteString(FieldFormat.Type, name);
        return null;
    }

    private Loss? WriteLayout(object value, Shape shape)
    {
        if (value is Array array && shape.Type.IsArray)
        {
            json.WritePropertyName(FieldFormat.Lengths);
            WriteNumbers(Container.LengthsOf(array));
        }

        if (shape.Container?.ComparerOf(value) is not { } comparer) return null;

        var name = Comparers.NameOf(comparer);
        json.WriteString(FieldFormat.Comparer, name);
        return Comparers.Find(name, shape.Container.ComparerType, root) is not null ? null : new Loss(
            $"has the comparer {comparer.GetType().Display()}, which cannot be stored. Use an ordinal or "
            + "invariant StringComparer, or a class without fields in the assembly of the value's types.");
    }

    private Loss? WriteMembers(object owner, Shape shape)
    {
        (owner as IJsonOnSerializing)?.OnSerializing();
        trailer.Note(shape);
        foreach (var member in shape.Members)
        {
            var value = member.Get(owner);
            if (value is null && role == ValueRole.Request && member.Json is { IsGetNullable: false } shown
                && shown.Get!(owner) is null)
                throw new JsonException(
                    $"{shape.Type.Display()}.{member.Name} is null, which its type forbids.");

            var isUnused = member.IsIgnorable(role) || shape.Construction.IsDefault(member, value);
            json.WritePropertyName(isUnused ? member.StoredName + FieldFormat.Unused : member.StoredName);

            // A non-public member of type object must not be written as plain JSON: its owner's code casts
            // it, which would fail for a JsonElement.
            var wasHidden = _isHidden;
            if (role == ValueRole.Reply && !shape.Type.IsOfDotNet())
                _isHidden = member.Json is null && (owner is IEnumerable || !IsPublic(member, shape.Type));

            // Omit case names in a filler (a zeroed field of another union case): a reader need not know that
            // case.
            var namedCases = _namesCases;
            _namesCases = namedCases && !FSharpUnion.IsFiller(member, owner);
            if (WriteValue(value, member.Shape) is { } loss) return loss.Under($".{member.Name}");
            _isHidden = wasHidden;
            _namesCases = namedCases;
        }

        return null;
    }

    private static bool IsPublic(Slot member, Type owner) => owner.GetMember(
        member.Name.TrimStart('_'), BindingFlags.Instance | BindingFlags.Public | BindingFlags.IgnoreCase)
        .Any(one => one is not MethodInfo);

    private Loss? WriteItems(object collection, Shape shape)
    {
        if (shape.Container is null) return null;

        // Sort a state's unordered collections, so that equal states have equal bytes. A message keeps the
        // order that its sender sees.
        var items = shape.ItemsOf(collection);
        if (role == ValueRole.State && !shape.Container.IsOrdered && shape.Container.Type.IsOfDotNet()
            && !shape.IsCollectionInterface)
            items = Sorted(items, shape.Item);

        json.WriteStartArray(FieldFormat.Items);
        foreach (var item in items)
            if (WriteValue(item, shape.Item) is { } loss) return loss.Under("[]");
        json.WriteEndArray();
        return null;
    }

    // Scalars are sorted by their text, as in plain JSON, so that both formats restore the same order.
    private static IEnumerable<object?> Sorted(IEnumerable<object?> items, Shape shape)
    {
        var key = ValueHash.ScalarKeyOf(shape);
        return (key?.Shape ?? shape).Scalar is not { } scalar
            ? items.OrderBy(item => ValueHash.Near(item, shape))
            : items.OrderBy(
                item => (key is null ? item : key.Get(item!)) is { } value ? scalar.Format(value) : null,
                StringComparer.Ordinal);
    }

    private Loss? WriteJson(object value, Shape shape)
    {
        try
        {
            var bytes = JsonSerializer.SerializeToUtf8Bytes(value, shape.WritingContract);
            json.WritePropertyName(shape.HasListedWriter ? FieldFormat.Converted : FieldFormat.Json);
            json.WriteRawValue(bytes);
            return null;
        }
        catch (LiveValueException live)
        {
            return live.Loss;
        }
    }

    private void WriteText(string text, string? name = null)
    {
        if (name is not null) json.WritePropertyName(name);
        if (FieldFormat.IsUnicode(text)) json.WriteStringValue(text);
        else WriteNumbers(text.Select(unit => (int)unit));
    }

    private void WriteNumbers(IEnumerable<int> all) => json.WriteRawValue($"[{string.Join(',', all)}]");
}
