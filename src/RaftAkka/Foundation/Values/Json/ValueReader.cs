using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads one value in plain JSON or in the <see cref="FieldFormat"/>, so both accept the same changes of a
/// type. It only creates the declared types and their known subtypes. Each method starts at the first token
/// of its part, and ends at the token after it.
/// </summary>
internal ref struct ValueReader(StoredValue stored, Shape root, ReadGoal reading, RenameCheck? renames)
{
    private readonly bool _isPlain = stored.IsPlain;
    private readonly Dictionary<string, object> _objects = [];
    private Utf8JsonReader _json = new(
        stored.Json,
        new() { MaxDepth = Math.Max(FieldFormat.DepthMax(reading.Role), root.Catalog.Options!.MaxDepth) });

    private int _references;
    private bool _hasMarks = stored.Trailer.MarksUnused;
    private (Shape Owner, Slot Member)? _at;

    // A reply, or an item of its collections and tuples. Members of the application's types may be replaced.
    private bool _isAtResult = reading.Role == ValueRole.Reply;

    // Each item of an array takes some bytes, so a short request cannot ask for much memory.
    private long _itemsLeft = stored.Json.Length;

    /// <summary>The member that is being read, or at which the read has failed.</summary>
    public readonly string? Path => _at is var (owner, at) ? $"{owner.Type.Display()}.{at.Name}" : null;

    /// <summary>The absent members of structs that got another value than in release 0.3.0.</summary>
    public HashSet<(Shape Owner, Slot Member)>? StructDefaults { get; private set; }

    /// <summary>The warnings of F# cases that their stored names did not identify.</summary>
    public HashSet<string>? CaseWarnings { get; private set; }

    private readonly bool HasPresentRules => reading.Rules == ReadRules.Present;

    private readonly bool IsMessage => reading.Role == ValueRole.Message;

    private readonly bool HasIds => !_isPlain || root.Catalog.PreservesReferences;

    private readonly bool HasSpace => _json.HasValueSequence
        ? _json.ValueSequence.PositionOf((byte)' ') is not null
        : _json.ValueSpan.Contains((byte)' ');

    public object? Read(Type type)
    {
        try
        {
            return _json.Read() ? ReadValue(root, type) : throw new JsonException("The bytes hold no value.");
        }
        catch (JsonException e)
        {
            throw new JsonException(Path is null ? e.Message : $"{e.Message} Path: {Path}.", e);
        }
    }

    private object? ReadValue(Shape declared, Type type, object? kept = null)
    {
        if (declared.Scalar is not null && IsAtConverted()) return ReadConvertedScalar(declared);

        var isNull = _json.TokenType == JsonTokenType.Null;
        var isJson = _isPlain ? declared.IsLeftToJson : FieldFormat.HasJsonNames(declared, reading.Role);
        if (isJson && (!isNull || type == declared.Type)) return ReadJson(declared);
        if (isNull && (declared.Normalize(type.Zero()) is null || declared.Some is not null))
            return Take(JsonTokenType.Null) && declared.Some is not null ? type.Zero() : null;
        if (_isPlain && declared is { Some: { } some, Type.GenericTypeArguments: [var held] })
            return some.Invoke(null, [ReadValue(root.Catalog.Of(held), held)]);
        if (declared is { Scalar: { } scalar, HasIdentity: false }) return ReadScalar(scalar);
        if (declared.Converter is not null && _json.TokenType == JsonTokenType.String)
            return ReadJson(declared);

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (_isPlain && _json.TokenType == JsonTokenType.StartArray
            && declared.Contract?.Kind == JsonTypeInfoKind.Enumerable)
            return (kept is null ? TryReadScalars(declared) : null) ?? ReadPlain(declared, kept);

        Expect(JsonTokenType.StartObject);
        var value = HasIds && Take(FieldFormat.Reference) ? ReadReference(declared)
            : _isPlain ? ReadPlain(declared, kept)
            : ReadObject(declared);
        Expect(JsonTokenType.EndObject);
        return value;
    }

    private object? TryReadScalars(Shape list) =>
        list is { Container: not null, Item.Scalar.Type: var item } && list.Container.Item == item
            && list.Contract is { OnDeserializing: null, OnDeserialized: null }
            ? ScalarReader.For(item)?.TryReadAll(ref _json, list.Type)
            : null;

    private object ReadReference(Shape declared)
    {
        _references++;
        return _objects.GetValueOrDefault(ReadText()) is { } known && declared.Type.IsInstanceOfType(known)
            ? known
            : throw new JsonException($"A shared {declared.Type.Display()} is missing.");
    }

    private object ReadPlain(Shape declared, object? kept)
    {
        var id = HasIds && Take(FieldFormat.Id) ? ReadText() : null;
        var tag = declared.Contract?.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        var shape = tag is not null && Take(tag) ? SubtypeOf(declared, ReadText()) : declared;
        var made = kept ?? (shape.Container?.Build is null ? shape.Contract?.CreateObject?.Invoke() : null);
        if (shape.Contract is not { ElementType: { } item, KeyType: var key } contract)
            return shape.Statics.Resolve(ReadComposite(made is null ? shape : shape.Of(made), id, made));

        var own = Remember(id, made) as IDictionary;
        contract.OnDeserializing?.Invoke(made!);
        var items = key is null ? ReadItems(FieldFormat.Values, item) : ReadPairs(key, item, own);
        var all = Remember(id, shape.Collect(items, comparer: null, made))!;
        contract.OnDeserialized?.Invoke(all);
        return all;
    }

    private object? ReadObject(Shape declared)
    {
        var isRoot = _json.CurrentDepth <= 1;
        var header = ReadHeader();
        if (IsMessage && Take(FieldFormat.Converted))
            return ReadConverted(SubtypeOf(declared, header.Subtype));

        var hasFields = IsMessage && !IsAt(FieldFormat.Json);
        if (hasFields) declared = declared.WithoutConverter;
        if (hasFields && FindCase(declared, header) is { } named)
            return Remember(header.Id, ReadCase(named, header, isRoot));

        var shape = SubtypeOf(declared, header.Subtype);
        if (hasFields) shape = shape.WithoutConverter;
        if (header.Constant is { } constant) return ConstantOf(shape, constant);

        return Remember(header.Id, shape switch
        {
            _ when Take(FieldFormat.Json) => ReadJson(shape),
            { ByFields: { } fields } when !IsAt(FieldFormat.Items) && !IsAt(FieldFormat.Comparer) =>
                shape.Rebuilt(ReadComposite(fields, header.Id)),
            { Kind: ShapeKind.Composite } =>
                shape.Statics.Resolve(ReadComposite(shape, header.Id), header.Instance, isRoot),
            { Scalar: { } scalar } when Take(FieldFormat.Value) => ReadScalar(scalar),
            _ => throw new JsonException($"The bytes contain no {shape.Type.Display()}."),
        });
    }

    private ObjectHeader ReadHeader()
    {
        var subtype = TakeText(FieldFormat.Type);
        var id = TakeText(FieldFormat.Id);
        if (TakeText(FieldFormat.Constant) is { } constant)
            return new(subtype, id, constant, Instance: null, Case: null);

        var instance = TakeText(FieldFormat.Instance);
        return new(subtype, id, Constant: null, instance, IsMessage ? TakeText(FieldFormat.Case) : null);
    }

    // The stored subclass of a union may be gone, although its case is not.
    private UnionCase? FindCase(Shape declared, ObjectHeader header)
    {
        if (declared.Union is { } union) return FindCase(union, declared.Type, header);

        var subtype = SubtypeOf(declared, header.Subtype).WithoutConverter;
        return subtype.Union is { } own ? FindCase(own, subtype.Type, header with { Subtype = null }) : null;
    }

    private UnionCase? FindCase(FSharpUnion union, Type type, ObjectHeader header)
    {
        var match = header.CaseIn(union, type, hasMembers: _json.TokenType == JsonTokenType.PropertyName);
        if (match.Warning is { } text) (CaseWarnings ??= []).Add(text);
        return match.Case;
    }

    private object ReadCase(UnionCase named, ObjectHeader header, bool isRoot)
    {
        var shape = root.Catalog.Of(named.Class).WithoutConverter;
        var read = ReadComposite(shape, header.Id, made: null, named);
        return named.Only ?? shape.Statics.Resolve(read, header.Instance, isRoot);
    }

    private object? ReadConverted(Shape shape)
    {
        var contract = shape.ListedConverter ?? throw new JsonException(
            $"A converter has written this {shape.Type.Display()}, and this instance lists none for it. Add "
            + "that converter to TypedValueOptions.Converters or ReadOnlyConverters.");
        var value = JsonSerializer.Deserialize(ref _json, contract);
        _json.Read();
        return value;
    }

    private object? ReadConvertedScalar(Shape shape)
    {
        Expect(JsonTokenType.StartObject);
        var value = ReadObject(shape);
        Expect(JsonTokenType.EndObject);
        return value;
    }

    // The reader does not move.
    private readonly bool IsAtConverted()
    {
        if (_isPlain || !IsMessage || _json.TokenType != JsonTokenType.StartObject) return false;

        var ahead = _json;
        return ahead.Read() && ahead.TokenType == JsonTokenType.PropertyName
            && ahead.ValueTextEquals(FieldFormat.Converted);
    }

    // One collection of .NET may stand for another, and for its read-only view.
    private readonly Shape SubtypeOf(Shape declared, string? name)
    {
        if (name is null) return declared;

        var isAny = _isPlain ? declared.Contract!.PolymorphismOptions!.IgnoreUnrecognizedTypeDiscriminators
            : declared.Container is not null && (name == "Array" || name.Contains('`'));
        return Array.Find(declared.Subtypes, one => one.Name == name).Shape
            ?? (isAny ? declared : throw Unknown(declared, "subtype", name));
    }

    private object ReadComposite(Shape shape, string? id, object? made = null, UnionCase? named = null)
    {
        if (shape is { Type.IsAbstract: true, Container: null })
            throw new JsonException(
                $"The subtype of {shape.Type.Display()} is missing. The value's writer did not declare this "
                + "base type, so it stored no name.");
        if (shape is { Container: not null, Members: [] } && Take("Items"))
            return ReadValue(shape, shape.Type)!;

        var comparer = Take(FieldFormat.Comparer) ? ReadComparer(shape) : null;
        var lengths = Take(FieldFormat.Lengths) ? ReadLengths(shape) : null;

        // The object exists before its parts, which may refer to it.
        var target = made ?? shape.CreateEmpty(comparer, lengths);
        var references = _references;
        if (_isPlain) shape.Contract?.OnDeserializing?.Invoke(target!);
        var isResult = _isAtResult;
        _isAtResult = isResult && shape.Type.IsOfDotNet();
        var (values, dropped, knowsAny) =
            ReadMembers(Remember(id, target), shape, isMade: made is not null, named?.NumberName);
        if (named is not null && NumberOf(shape, named) is { } number) values.Add((number, named.Number));
        _isAtResult = isResult;
        if (shape.Container is { } container)
            target = shape.Collect(ReadItems(FieldFormat.Items, container.Item), comparer, target);

        var origin =
            new Origin(_isPlain, made is not null, references != _references, stored.Trailer.HasStructMark);
        NoteStructDefaults(shape, target!, shape.Construction.Complete(target!, values, reading, origin));
        if (_isPlain) shape.Contract?.OnDeserialized?.Invoke(target!);
        else if (shape.HasIgnoredFields) (target as IJsonOnDeserialized)?.OnDeserialized();
        if (dropped is not null) renames?.Check(shape, target!, dropped, shape.Construction.Missing(values));
        if (dropped is not null && isResult && !knowsAny) RefuseOtherResult(shape, target!, dropped);
        return target!;
    }

    private static Slot? NumberOf(Shape shape, UnionCase named) =>
        Array.Find(shape.Members, member => member.StoredName == named.NumberName);

    // A client skips the unknown members of a newer server. If it knows none, it would get only defaults.
    private readonly void RefuseOtherResult(Shape shape, object target, List<DroppedMember> dropped)
    {
        var names = dropped.Select(one => one.Name).Except([FieldFormat.Type, FieldFormat.Id]).ToList();
        if (names is [] || shape.Container is not null || renames?.LacksAll(shape, target) != true) return;

        throw new JsonException(
            $"The reply has {string.Join(", ", names)}, but {shape.Type.Display()} has none of these "
            + "members. If the request was a command, it was applied. Give the client the state machine's "
            + "type of result. If you renamed a member, keep its name with [JsonPropertyName].");
    }

    // No release marks the structs of a reply, and no server stores one.
    private void NoteStructDefaults(Shape shape, object target, Slot[] added)
    {
        if (added is [] || reading.Role == ValueRole.Reply || !stored.Trailer.MayBeOfRelease030) return;

        // Release 0.3.0 kept what System.Text.Json had made, which runs a constructor without parameters.
        var made = shape.Contract?.CreateObject?.Invoke() ?? shape.Type.Zero()!;
        foreach (var member in added)
            if (!ValueDiff.AreSame(member.Get(target), member.Get(made), member.Shape))
                (StructDefaults ??= []).Add((shape, member));
    }

    private (List<(Slot Member, object? Value)> Values, List<DroppedMember>? Dropped, bool KnowsAny)
        ReadMembers(object? target, Shape shape, bool isMade, string? skipped)
    {
        var (values, outer) = (new List<(Slot Member, object? Value)>(shape.Members.Length), _at);
        var names = _isPlain ? shape.Construction.PlainNames : shape.Construction.Names;
        JsonObject? others = null;
        List<DroppedMember>? dropped = null;
        var knowsAny = false;
        while (_json.TokenType == JsonTokenType.PropertyName && (_isPlain || !IsAt(FieldFormat.Items)))
        {
            var colon = _json.Position;
            var (name, isUnused) = ReadName();
            if (name == skipped)
            {
                _json.Skip();
                _json.Read();
                continue;
            }

            var isKnown = names.TryGetValue(name, out var member);

            // A writer with both spellings had two members, and this version has only one of them.
            if (!isKnown && HasPresentRules && StoredNames.InOtherCapitals(names, name) is { } known
                && !values.Exists(one => one.Member.Holder == names[known]?.Holder) && !FollowsAgain(name))
                isKnown = names.TryGetValue(known, out member);

            knowsAny = knowsAny || isKnown || StoredNames.InOtherCapitals(names, name) is not null;
            var isNew = member is not null && !values.Exists(one => one.Member == member);
            var isFilled = isNew && isMade && member!.IsFilled
                && (reading.Role == ValueRole.State || member.Json?.ObjectCreationHandling is not null);
            var kept = isFilled ? member!.Emptied(target!) : null;
            var isNoData = member is null ? isKnown : member.IsComputed
                && (isUnused || reading.Role == ValueRole.Reply || (member.MayDiffer && !_hasMarks));
            if (kept is not null || (isNew && !isNoData && (member!.IsChecked || !member.IsComputed)))
            {
                _at = (shape, member!);
                var value = ReadValue(member!.Shape, member.Type, kept);
                if (!member.IsSurrogate) member.Set!(target!, value);
                if (!isNoData) values.Add((member, value));
                _at = outer;
                continue;
            }

            var isExtension = !isKnown && names.ContainsKey(StoredNames.Others);
            if (isExtension) (others ??= [])[name] = JsonNode.Parse(ref _json);
            else if (isNoData || isUnused || reading.SkipsUnknownMembers) _json.Skip();
            else throw Unknown(shape, isNew ? "field or setter for the stored" : "member", name);

            // Only a member of the writer's type is marked as unused, and no entry of its extension data.
            var mayBeEntry = isExtension && !isUnused && stored.Trailer.Strictness == Strictness.Lenient;
            var isDropped = !isKnown || member is { IsComputed: true };
            if (isDropped && stored.Json.Slice(colon, _json.Position) is var json && !WasNoMember(json))
                (dropped ??= []).Add(new(name, json, member, mayBeEntry));
            _json.Read();
        }

        if (others is not null && names[StoredNames.Others] is { } rest)
            values.Add((rest, others.Deserialize(rest.Type, root.Catalog.Options)));
        return (values, dropped, knowsAny || others is not null);
    }

    // Strict data marks computed properties and extension data with a space behind the colon.
    private readonly bool WasNoMember(ReadOnlySequence<byte> json) =>
        stored.Trailer.Strictness == Strictness.Strict && new SequenceReader<byte>(json).IsNext((byte)' ');

    // Whether a later member of the object has this name in any spelling. The reader does not move.
    private readonly bool FollowsAgain(string name)
    {
        var ahead = _json;
        for (ahead.Skip(); ahead.Read() && ahead.TokenType == JsonTokenType.PropertyName; ahead.Skip())
            if (Construction.AreAlike(ahead.GetString()!.TrimEnd(FieldFormat.Unused), name)) return true;
        return false;
    }

    // Plain JSON marks an unused property with a space before the colon: see PlainWriter.
    private (string Name, bool IsUnused) ReadName()
    {
        var length = _json.HasValueSequence ? _json.ValueSequence.Length : _json.ValueSpan.Length;
        var isSpaced = _json.BytesConsumed - _json.TokenStartIndex > length + "\"\":".Length;
        var name = ReadText();
        _hasMarks |= isSpaced;
        return _isPlain ? (name, isSpaced)
            : (name.TrimEnd(FieldFormat.Unused), name.EndsWith(FieldFormat.Unused));
    }

    private List<object?> ReadItems(string optionalName, Type type)
    {
        var (items, shape) = (new List<object?>(), root.Catalog.Of(type));
        Take(optionalName);
        Expect(JsonTokenType.StartArray);
        while (!Take(JsonTokenType.EndArray)) items.Add(ReadValue(shape, type));
        return items;
    }

    private List<object?> ReadPairs(Type key, Type type, IDictionary? target)
    {
        var (pairs, shape) = (new List<object?>(), root.Catalog.Of(type));
        var pair = PlainPairs.PairOf(key, type);
        var keys = root.Catalog.Of(key);
        while (_json.TokenType == JsonTokenType.PropertyName)
        {
            var name = keys.Scalar is { IsPlainText: true } scalar
                ? ReadScalar(scalar)
                : PlainPairs.ReadKey(ReadText(), keys, reading.Rules);

            // A stored key replaces one that the constructor has added.
            if (target is { Count: > 0 }) target.Remove(name);
            pairs.Add(pair(name, ReadValue(shape, type)));
        }

        return pairs;
    }

    private object? ReadJson(Shape shape)
    {
        if (HasPresentRules && shape.Scalar is { IsBase64: true } bytes && HasSpace) return ReadScalar(bytes);

        if (_json.TokenType == JsonTokenType.StartObject && shape.ExactConverter is JsonConverter<object> own)
        {
            var held = own.Read(ref _json, shape.Type, root.Catalog.Options!);
            Expect(JsonTokenType.EndObject);
            return held;
        }

        var names = _json.TokenType == JsonTokenType.String ? EnumJson.Of(shape)?.Values : null;
        var text = names is null ? null : _json.GetString()!;
        var known = names?.Find(text!);
        var value = known ?? JsonSerializer.Deserialize(ref _json, shape.LenientContract);
        if (text is not null)
            shape.Scalar!.EnumText!.Check(text, known ?? names!.Add(text, value!), reading.Rules);
        _json.Read();
        return value;
    }

    private object ReadScalar(Scalar scalar)
    {
        if (ScalarReader.For(scalar.Type)?.TryRead(in _json) is not { } usual)
            return scalar.Read(ReadText(), reading.Rules);

        _json.Read();
        return usual;
    }

    private static object? ConstantOf(Shape shape, string name) =>
        Array.Find(shape.Statics.Constants, one => one.Name == name) is (not null, var value)
            ? value
            : throw Unknown(shape, "static instance", name);

    private object ReadComparer(Shape shape)
    {
        var name = ReadText();
        return Comparers.Find(name, shape.Container?.ComparerType, root)
            ?? throw Unknown(shape, "comparer", name);
    }

    private int[] ReadLengths(Shape shape)
    {
        var lengths = ReadNumbers<int>();
        if (lengths.Length != (shape.Type.IsArray ? shape.Type.GetArrayRank() : 1))
            throw new JsonException($"A {shape.Type.Display()} does not have {lengths.Length} dimensions.");

        _itemsLeft -= lengths.Aggregate(1L, (items, length) => checked(items * (uint)length));
        return _itemsLeft >= 0 ? lengths : throw new JsonException("An array is longer than its bytes.");
    }

    private string ReadText()
    {
        if (!_isPlain && _json.TokenType == JsonTokenType.StartArray)
            return string.Concat(ReadNumbers<ushort>().Select(unit => (char)unit));

        var text = _json.TokenType switch
        {
            JsonTokenType.String or JsonTokenType.PropertyName => _json.GetString()!,
            JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False => Encoding.UTF8.GetString(
                _json.HasValueSequence ? _json.ValueSequence.ToArray() : _json.ValueSpan),
            _ => throw new JsonException($"The stored value is no number or text, but {_json.TokenType}."),
        };
        _json.Read();
        return text;
    }

    // Only a message may end with the list. A server of release 0.4.0 could not read such a command.
    private T[] ReadNumbers<T>() =>
        JsonSerializer.Deserialize<T[]>(ref _json) is { } numbers
        && (_json.Read() || reading.Role == ValueRole.Message)
            ? numbers
            : throw new JsonException("The bytes lack a list of numbers.");

    private readonly object? Remember(string? id, object? value) =>
        id is null || value is null ? value : _objects[id] = value;

    private readonly bool IsAt(string name) =>
        _json.TokenType == JsonTokenType.PropertyName && _json.ValueTextEquals(name);

    private bool Take(string name) => IsAt(name) && _json.Read();

    private string? TakeText(string name) => Take(name) ? ReadText() : null;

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
