using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Reads one value in plain JSON or in the <see cref="FieldFormat"/>, so both accept the same changes of a
/// type. It only creates the declared types and their known subtypes. Each method starts at the first token
/// of its part, and ends at the token after it.
/// </summary>
/// <remarks>
/// This type chooses the reader for each part, and those call it back for nested values. To save allocations,
/// they are mutable structs in its fields. A copy of one would lose its changes.
/// </remarks>
internal ref struct ValueReader(StoredValue stored, Shape root, ReadGoal reading, RenameCheck? renames)
{
    public readonly StoredValue Stored = stored;

    public Utf8JsonReader Json = new(
        stored.Json,
        new() { MaxDepth = Math.Max(FieldFormat.DepthMax(reading.Role), root.Catalog.Options!.MaxDepth) });

    public SharedObjects Shared;
    public CompositeReader Composites = new(reading.Role, stored.Json.Length);
    public MemberReader Members = new(stored.Trailer.MarksUnused);

    private FieldReader _fields;

    public Shape Root { get; } = root;

    public ReadGoal Goal { get; } = reading;

    public RenameCheck? Renames { get; } = renames;

    public bool IsPlain { get; } = stored.IsPlain;

    /// <inheritdoc cref="MemberReader.Path"/>
    public readonly string? Path => Members.Path;

    /// <inheritdoc cref="CompositeReader.StructDefaults"/>
    public readonly HashSet<(Shape Owner, Slot Member)>? StructDefaults => Composites.StructDefaults;

    /// <inheritdoc cref="FieldReader.CaseWarnings"/>
    public readonly HashSet<string>? CaseWarnings => _fields.CaseWarnings;

    public readonly bool HasPresentRules => Goal.Rules == ReadRules.Present;

    public readonly bool IsMessage => Goal.Role == ValueRole.Message;

    public readonly bool HasIds => !IsPlain || Root.Catalog.PreservesReferences;

    public object? Read(Type type)
    {
        try
        {
            return Json.Read() ? ReadValue(Root, type) : throw new JsonException("The bytes hold no value.");
        }
        catch (JsonException e)
        {
            throw new JsonException(Path is null ? e.Message : $"{e.Message} Path: {Path}.", e);
        }
    }

    public object? ReadValue(Shape declared, Type type, object? kept = null)
    {
        if (declared.Scalar is not null && FieldReader.IsAtConverted(ref this))
            return _fields.ReadConvertedScalar(ref this, declared);

        var isNull = Json.TokenType == JsonTokenType.Null;
        var isJson = IsPlain ? declared.IsLeftToJson : FieldFormat.HasJsonNames(declared, Goal.Role);
        if (isJson && (!isNull || type == declared.Type)) return this.ReadJson(declared);
        if (isNull && (declared.Normalize(type.Zero()) is null || declared.Some is not null))
            return Json.Take(JsonTokenType.Null) && declared.Some is not null ? type.Zero() : null;
        if (IsPlain && declared is { Some: { } some, Type.GenericTypeArguments: [var held] })
            return some.Invoke(null, [ReadValue(Root.Catalog.Of(held), held)]);
        if (declared is { Scalar: { } scalar, HasIdentity: false }) return this.ReadScalar(scalar);
        if (declared.Converter is not null && Json.TokenType == JsonTokenType.String)
            return this.ReadJson(declared);

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (IsPlain && Json.TokenType == JsonTokenType.StartArray
            && declared.Contract?.Kind == JsonTypeInfoKind.Enumerable)
            return (kept is null ? this.TryReadScalars(declared) : null)
                ?? PlainReader.Read(ref this, declared, kept);

        Json.Expect(JsonTokenType.StartObject);
        var value = HasIds && Json.Take(FieldFormat.Reference) ? Shared.Resolve(this.ReadText(), declared)
            : IsPlain ? PlainReader.Read(ref this, declared, kept)
            : _fields.Read(ref this, declared);
        Json.Expect(JsonTokenType.EndObject);
        return value;
    }

    public List<object?> ReadItems(string optionalName, Type type)
    {
        var (items, shape) = (new List<object?>(), Root.Catalog.Of(type));
        Json.Take(optionalName);
        Json.Expect(JsonTokenType.StartArray);
        while (!Json.Take(JsonTokenType.EndArray)) items.Add(ReadValue(shape, type));
        return items;
    }

    // One collection of .NET may stand for another, and for its read-only view.
    public readonly Shape SubtypeOf(Shape declared, string? name)
    {
        if (name is null) return declared;

        var isAny = IsPlain ? declared.Contract!.PolymorphismOptions!.IgnoreUnrecognizedTypeDiscriminators
            : declared.Container is not null && (name == "Array" || name.Contains('`'));
        return Array.Find(declared.Subtypes, one => one.Name == name).Shape
            ?? (isAny ? declared : throw Unknown(declared, "subtype", name));
    }

    public static JsonException Unknown(Shape owner, string kind, string name) =>
        new($"{owner.Type.Display()} has no {kind} '{name}'.");
}
