using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads one value in the <see cref="FieldFormat"/>. It only creates the declared types and their known
/// subtypes. Each method starts at the first token of its part, and ends at the token after it.
/// </summary>
internal ref struct FieldReader
{
    private readonly Dictionary<int, object> _objects = [];
    private readonly Shape _root;
    private readonly ValueRole _role;
    private Utf8JsonReader _json;

    // Each item of an array takes some bytes, so a short request cannot ask for much memory.
    private long _itemsLeft;

    private FieldReader(ReadOnlySequence<byte> bytes, Shape root, ValueRole role)
    {
        (_root, _role, _itemsLeft) = (root, role, bytes.Length);
        _json = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = FieldFormat.DepthMax(role) });
        _json.Read();
    }

    public static object? Read(ReadOnlySequence<byte> bytes, Shape shape, ValueRole role) =>
        new FieldReader(bytes.Slice(FieldFormat.Mark.Length), shape, role).ReadValue(shape);

    private object? ReadValue(Shape declared)
    {
        if (Take(JsonTokenType.Null)) return null;
        if (declared is { Scalar: { } scalar, HasIdentity: false }) return scalar.Parse(ReadText());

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
        var shape = Take(FieldFormat.Type) ? ReadName(declared.Subtypes, declared, "subtype") : declared;
        int? id = Take(FieldFormat.Id) ? ReadNumber() : null;
        if (Take(FieldFormat.Constant)) return ReadName(shape.Statics.Constants, shape, "static instance");

        var (isRoot, name) = (_json.CurrentDepth <= 1, Take(FieldFormat.Instance) ? ReadText() : null);
        var value = shape switch
        {
            { ByFields: { } fields } when !_json.ValueTextEquals(FieldFormat.Items)
                && !_json.ValueTextEquals(FieldFormat.Comparer) => shape.Rebuilt(ReadComposite(fields, id)),
            { Kind: ShapeKind.Composite } => shape.Statics.Resolve(ReadComposite(shape, id), name, isRoot),
            { Scalar: { } scalar } when Take(FieldFormat.Value) => scalar.Parse(ReadText()),
            _ when (shape.Converter is not null || shape.Type == typeof(object)) && Take(FieldFormat.Json) =>
                ReadJson(shape),
            _ => throw new JsonException($"The bytes contain no {shape.Type.Display()}."),
        };
        Remember(id, value);
        return value;
    }

    private object ReadComposite(Shape shape, int? id)
    {
        var comparer = Take(FieldFormat.Comparer) ? ReadComparer(shape) : null;
        var lengths = Take(FieldFormat.Lengths) ? ReadLengths() : null;

        // The object exists before its parts, which may refer to it.
        var target = shape.CreateEmpty(comparer, lengths);
        Remember(id, target);
        var values = ReadMembers(target, shape);
        if (shape.Container is { } container)
        {
            if (!Take(FieldFormat.Items))
                throw new JsonException($"A {shape.Type.Display()} lacks its items.");

            var items = new List<object?>();
            Expect(JsonTokenType.StartArray);
            while (!Take(JsonTokenType.EndArray)) items.Add(ReadValue(shape.Item));
            if (target is null) return container.Build!(items, comparer);

            container.Fill(target, items);
        }

        shape.Construction.Complete(target!, values);
        return target!;
    }

    private List<(Slot Member, object? Value)> ReadMembers(object? target, Shape shape)
    {
        var values = new List<(Slot Member, object? Value)>(shape.Members.Length);
        while (_json.TokenType == JsonTokenType.PropertyName && !_json.ValueTextEquals(FieldFormat.Items))
        {
            var written = ReadText();
            var name = written.TrimEnd(FieldFormat.Unused);
            if (Array.Find(shape.Members, one => one.StoredName == name) is not { } member)
            {
                if (name == written && _role != ValueRole.Reply) throw Unknown(shape, "member", name);

                _json.Skip();
                _json.Read();
                continue;
            }

            var value = ReadValue(member.Shape);
            if (!member.IsSurrogate) member.Set!(target!, value);
            values.Add((member, value));
        }

        foreach (var member in shape.Members)
        {
            if (member.Json is { IsRequired: true } && !values.Exists(one => one.Member == member))
                throw new JsonException(
                    $"The required member {shape.Type.Display()}.{member.Name} is missing.");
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

    private T ReadName<T>(ReadOnlySpan<(string Name, T Value)> known, Shape owner, string kind)
    {
        var name = ReadText();
        foreach (var one in known)
            if (one.Name == name) return one.Value;
        throw Unknown(owner, kind, name);
    }

    private object ReadComparer(Shape shape)
    {
        var name = ReadText();
        return Comparers.Find(name, shape.Container?.ComparerType, _root)
            ?? throw Unknown(shape, "comparer", name);
    }

    private int[] ReadLengths()
    {
        var lengths = ReadNumbers();
        _itemsLeft -= lengths.Aggregate(1L, (items, length) => checked(items * (uint)length));
        return _itemsLeft >= 0 ? [.. lengths] : throw new JsonException("An array is longer than its bytes.");
    }

    private string ReadText()
    {
        if (_json.TokenType == JsonTokenType.StartArray)
            return string.Concat(ReadNumbers().Select(unit => checked((char)unit)));

        var text = _json.GetString() ?? throw new JsonException("A text is null.");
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
