using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads one value in the <see cref="FieldFormat"/>. It only creates the declared types and their known
/// subtypes. Each method starts at the first token of its part, and ends at the token after it.
/// </summary>
internal ref struct FieldReader(ReadOnlySequence<byte> bytes, Shape root, ReadGoal reading)
{
    private readonly Dictionary<int, object> _objects = [];
    private Utf8JsonReader _json = new(
        bytes.Slice(FieldFormat.Mark.Length), new() { MaxDepth = FieldFormat.DepthMax(reading.Role) });

    private (Shape Owner, Slot Member)? _at;

    // Each item of an array takes some bytes, so a short request cannot ask for much memory.
    private long _itemsLeft = bytes.Length;

    public object? Read(Type type)
    {
        try
        {
            _json.Read();
            return ReadValue(root, type);
        }
        catch (JsonException e) when (_at is var (owner, member))
        {
            throw new JsonException($"{e.Message} Path: {owner.Type.Display()}.{member.Name}.", e);
        }
    }

    /// <summary>The text of a string, a name, a number or a truth value.</summary>
    public static string TextOf(in Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.String or JsonTokenType.PropertyName => json.GetString()!,
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False =>
            Encoding.UTF8.GetString(json.HasValueSequence ? json.ValueSequence.ToArray() : json.ValueSpan),
        _ => throw new JsonException($"The stored value is no number or text, but {json.TokenType}."),
    };

    private object? ReadValue(Shape declared, Type type)
    {
        var isNull = _json.TokenType == JsonTokenType.Null;
        if (isNull && declared.Normalize(type.Zero()) is null && Take(JsonTokenType.Null)) return null;
        if (declared is { Scalar: { } scalar, HasIdentity: false }) return scalar.Read(ReadText());
        if (declared.Converter is not null && _json.TokenType == JsonTokenType.String)
            return ReadJson(declared);

        RuntimeHelpers.EnsureSufficientExecutionStack();
        Expect(JsonTokenType.StartObject);
        var value = Take(FieldFormat.Reference) ? ReadReference(declared) : ReadObject(declared);
        Expect(JsonTokenType.EndObject);
        return value;
    }

    private object ReadReference(Shape declared) =>
        _objects.GetValueOrDefault(ReadNumber()) is { } known && declared.Type.IsInstanceOfType(known)
            ? known
            : throw new JsonException($"A shared {declared.Type.Display()} is missing.");

    private object? ReadObject(Shape declared)
    {
        var shape = Take(FieldFormat.Type) ? ReadSubtype(declared) : declared;
        int? id = Take(FieldFormat.Id) ? ReadNumber() : null;
        if (Take(FieldFormat.Constant)) return ReadConstant(shape);

        var (isRoot, name) = (_json.CurrentDepth <= 1, Take(FieldFormat.Instance) ? ReadText() : null);
        var value = shape switch
        {
            _ when Take(FieldFormat.Json) => ReadJson(shape),
            { Type.IsAbstract: true, Container: null } => throw new JsonException("The subtype is missing."),
            { ByFields: { } fields } when !_json.ValueTextEquals(FieldFormat.Items)
                && !_json.ValueTextEquals(FieldFormat.Comparer) => shape.Rebuilt(ReadComposite(fields, id)),
            { Kind: ShapeKind.Composite } => shape.Statics.Resolve(ReadComposite(shape, id), name, isRoot),
            { Scalar: { } scalar } when Take(FieldFormat.Value) => scalar.Read(ReadText()),
            _ => throw new JsonException($"The bytes contain no {shape.Type.Display()}."),
        };
        Remember(id, value);
        return value;
    }

    // One collection of .NET may stand for another, and for its read-only view.
    private Shape ReadSubtype(Shape declared)
    {
        var name = ReadText();
        var isAny = declared.Container is not null && (name == "Array" || name.Contains('`'));
        return Array.Find(declared.Subtypes, one => one.Name == name).Shape
            ?? (isAny ? declared : throw Unknown(declared, "subtype", name));
    }

    private object ReadComposite(Shape shape, int? id)
    {
        if (shape is { Container: not null, Members: [] } && Take("Items"))
            return ReadValue(shape, shape.Type)!;

        var comparer = Take(FieldFormat.Comparer) ? ReadComparer(shape) : null;
        var lengths = Take(FieldFormat.Lengths) ? ReadLengths(shape) : null;

        // The object exists before its parts, which may refer to it.
        var target = shape.Type.IsArray && lengths is null ? null : shape.CreateEmpty(comparer, lengths);
        Remember(id, target);
        var values = ReadMembers(target, shape);
        if (shape.Container is { } container)
        {
            if (!Take(FieldFormat.Items))
                throw new JsonException($"A {shape.Type.Display()} lacks its items.");

            var items = new List<object?>();
            Expect(JsonTokenType.StartArray);
            while (!Take(JsonTokenType.EndArray)) items.Add(ReadValue(shape.Item, container.Item));
            target = shape.Collect(items, comparer, target);
        }

        shape.Construction.Complete(target!, values, reading);
        return target!;
    }

    private List<(Slot Member, object? Value)> ReadMembers(object? target, Shape shape)
    {
        var (values, outer) = (new List<(Slot Member, object? Value)>(shape.Members.Length), _at);
        while (_json.TokenType == JsonTokenType.PropertyName && !_json.ValueTextEquals(FieldFormat.Items))
        {
            var written = ReadText();
            var name = written.TrimEnd(FieldFormat.Unused);
            var isKnown = shape.Construction.Names.TryGetValue(name, out var member);
            if (member is null || (member.IsComputed && (name != written || !member.IsChecked))
                || values.Exists(one => one.Member == member))
            {
                if (name == written && reading.Role != ValueRole.Reply && (!isKnown || member is not null))
                    throw Unknown(shape, "member", name);

                _json.Skip();
                _json.Read();
                continue;
            }

            _at = (shape, member);
            var value = ReadValue(member.Shape, member.Type);
            if (!member.IsSurrogate) member.Set!(target!, value);
            values.Add((member, value));
            _at = outer;
        }

        return values;
    }

    private object? ReadJson(Shape shape)
    {
        var value =
            JsonSerializer.Deserialize(ref _json, shape.Type, shape.Converter ?? shape.Catalog.Options);
        _json.Read();
        return value;
    }

    private object? ReadConstant(Shape shape)
    {
        var name = ReadText();
        return Array.Find(shape.Statics.Constants, one => one.Name == name) is (not null, var value)
            ? value
            : throw Unknown(shape, "static instance", name);
    }

    private object ReadComparer(Shape shape)
    {
        var name = ReadText();
        return Comparers.Find(name, shape.Container?.ComparerType, root)
            ?? throw Unknown(shape, "comparer", name);
    }

    private int[] ReadLengths(Shape shape)
    {
        var lengths = ReadNumbers();
        if (lengths.Count != (shape.Type.IsArray ? shape.Type.GetArrayRank() : 1))
            throw new JsonException($"A {shape.Type.Display()} does not have {lengths.Count} dimensions.");

        _itemsLeft -= lengths.Aggregate(1L, (items, length) => checked(items * (uint)length));
        return _itemsLeft >= 0 ? [.. lengths] : throw new JsonException("An array is longer than its bytes.");
    }

    private string ReadText()
    {
        if (_json.TokenType == JsonTokenType.StartArray)
            return string.Concat(ReadNumbers().Select(unit => checked((char)unit)));

        var text = TextOf(_json);
        _json.Read();
        return text;
    }

    private List<int> ReadNumbers()
    {
        var numbers = new List<int>();
        Expect(JsonTokenType.StartArray);
        while (!Take(JsonTokenType.EndArray)) numbers.Add(ReadNumber());
        return numbers;
    }

    private int ReadNumber()
    {
        var number = _json.GetInt32();
        _json.Read();
        return number;
    }

    private readonly void Remember(int? id, object? value)
    {
        if (id is not null && value is not null) _objects[id.Value] = value;
    }

    private bool Take(string name) =>
        _json.TokenType == JsonTokenType.PropertyName && _json.ValueTextEquals(name) && _json.Read();

    private bool Take(JsonTokenType token)
    {
        if (_json.TokenType != token) return false;

        _json.Read();
        return true;
    }

    private void Expect(JsonTokenType token)
    {
        if (!Take(token))
            throw new JsonException(
                $"Expected {token} at byte {_json.TokenStartIndex}, not {_json.TokenType}.");
    }

    private static JsonException Unknown(Shape owner, string kind, string name) =>
        new($"{owner.Type.Display()} has no {kind} '{name}'.");
}
