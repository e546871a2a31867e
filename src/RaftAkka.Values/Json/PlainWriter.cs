using System.Buffers;
using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Writes one value as plain JSON, by the contracts of System.Text.Json.</summary>
/// <remarks>
/// In a request or state, a property that is computed or has its default value is marked with a space before
/// the colon: <c>"Note" :null</c>. A version of the application without such a property may skip it. Leaving
/// it out instead would change old entries whenever a later version changes the default. In strict data, a
/// computed property and an entry of extension data have a space after the colon, so that a reader does not
/// mistake them for a renamed member. The <see cref="Trailer"/> says which of these marks a value has.
/// </remarks>
internal sealed class PlainWriter(
    Utf8JsonWriter json, ValueRole role, Dictionary<object, int>? ids, TrailerWriter trailer)
{
    private static readonly ConditionalWeakTable<Shape, Property[]> Properties = [];
    private static readonly MethodInfo Pairs = typeof(PlainWriter).GetMethod(nameof(WritePairs), Types.Own)!;

    // Empty if the colon has no mark.
    private ReadOnlySpan<byte> ColonOfComputed => (role, trailer.Strictness) switch
    {
        (ValueRole.Reply, Strictness.Lenient) => default,
        (ValueRole.Reply, _) => ": "u8,
        (_, Strictness.Lenient) => " :"u8,
        _ => " : "u8,
    };

    /// <summary>Whether the JSON may omit a member, given its current value.</summary>
    public static bool Omits(Slot member, object owner, ValueRole role, Strictness strictness)
    {
        if (!member.MayBeOmitted(role)) return false;
        if (member is not { IsSetByJson: true, Json: { } property }) return true;

        // In lenient data, as release 0.3.0 wrote it, even a value for which MustBeStored is true is omitted.
        var value = property.Get!(owner);
        return !IsWritten(property, owner, value)
            && (strictness == Strictness.Lenient || !MustBeStored([member], value, role));
    }

    public void Write(object? value, Shape shape, JsonTypeInfo contract)
    {
        if (value is string text && shape.Scalar is not null) json.WriteStringValue(text);
        else if (value is DateTimeOffset && role != ValueRole.Reply && shape.Scalar is { } time)
            json.WriteRawValue($"\"{time.Format(value)}\"", skipInputValidation: true);
        else if (value is not null && shape.Scalar?.EnumText is { } names && !names.IsUsual(value))
            WriteEnum(value, names, contract);
        else if (value is not null && shape.ExactConverter is JsonConverter<object> ofObjects)
            ofObjects.Write(json, value, contract.Options);
        else if (value is null || shape.Scalar is not null || shape.IsLeftToJson
            || (shape.Some is not null && value.Equals(shape.Type.Zero())))
            JsonSerializer.Serialize(json, value, contract);
        else if (shape.Some is not null && shape.Type.GetProperty("Value") is { PropertyType: var type } some)
            Write(some.GetValue(value), shape.Catalog.Of(type), contract.Options.GetTypeInfo(type));
        else if (!shape.Catalog.PreservesReferences && ids?.TryAdd(value, 0) is false) json.WriteNullValue();
        else WriteComposite(value, shape, contract.Options);
    }

    // Without a converter for names, System.Text.Json writes the number.
    private void WriteEnum(object value, EnumText names, JsonTypeInfo contract)
    {
        var usual = JsonSerializer.SerializeToElement(value, contract);
        if (usual.ValueKind != JsonValueKind.String) usual.WriteTo(json);
        else json.WriteStringValue(TextOf(value, names, NameOf));

        string NameOf(object one) => JsonSerializer.SerializeToElement(one, contract).GetString()!;
    }

    // Replies omit the number that EnumText appends as white space, because clients in other languages would
    // not skip it.
    private string TextOf(object value, EnumText names, Func<object, string> usual)
    {
        var text = names.ForJson(value, usual);
        return role == ValueRole.Reply ? text.TrimEnd() : text;
    }

    private void WriteComposite(object value, Shape declared, JsonSerializerOptions options)
    {
        if (declared.HoldsLive(value)) throw new LiveValueException(value.GetType());

        var known = declared.Contract!.PolymorphismOptions;
        var tag = known?.TypeDiscriminatorPropertyName;
        var subtype = known is null ? default : value.GetType().WithBases()
            .SelectMany(type => known.DerivedTypes.Where(one => one.DerivedType == type)).FirstOrDefault();
        var shape = subtype.DerivedType is null ? declared : declared.Catalog.Of(subtype.DerivedType);
        var (contract, isList) = (shape.Contract!, shape.Contract!.Kind == JsonTypeInfoKind.Enumerable);
        var hasId = shape.Catalog.PreservesReferences && shape.HasIdentity && contract.CreateObject != null;
        var isObject = !isList || hasId || subtype.TypeDiscriminator is not null;
        var isRepeated = hasId && !ids!.TryAdd(value, ids.Count + 1);
        trailer.Note(shape);
        if (isObject) json.WriteStartObject();
        if (hasId) json.WriteString(isRepeated ? FieldFormat.Reference : FieldFormat.Id, $"{ids![value]}");
        if (!isRepeated)
        {
            if (subtype.TypeDiscriminator is int number) json.WriteNumber(tag!, number);
            if (subtype.TypeDiscriminator is string name) json.WriteString(tag!, name);
            if (isList && isObject) json.WritePropertyName(FieldFormat.Values);

            contract.OnSerializing?.Invoke(value);
            if (contract.ElementType is not { } item) WriteProperties(value, shape, options);
            else if (isList) WriteItems(value, shape, options.GetTypeInfo(item));
            else Pairs.MakeGenericMethod(contract.KeyType!, item)
                .Invoke(this, [value, shape, options.GetTypeInfo(item)]);
            contract.OnSerialized?.Invoke(value);
        }

        if (isObject) json.WriteEndObject();
        if (!shape.Catalog.PreservesReferences) ids?.Remove(value);   // With IgnoreCycles, it is the path.
    }

    private void WriteProperties(object owner, Shape shape, JsonSerializerOptions options)
    {
        trailer.NoteAbsent(shape.Construction.Hidden);
        foreach (var (property, name, declared, contract, members)
            in Properties.GetValue(shape, PropertiesOf))
        {
            // Skip the get-only properties that no reader uses. Calling a getter such as "NextId => ++_last"
            // would change the state.
            var isGetOnly = property is { Set: null, AssociatedParameter: null };
            var isExcluded = isGetOnly && contract.ElementType is null && (property.AttributeProvider
                is FieldInfo ? options.IgnoreReadOnlyFields : options.IgnoreReadOnlyProperties);
            if (isExcluded || (isGetOnly && role == ValueRole.State && !declared.HasIdentity))
            {
                trailer.NoteAbsent(members);
                continue;
            }

            var value = property.Get!(owner);
            if (property.IsExtensionData && BytesOf(value, declared, contract) is [(byte)'{', _, _, ..] all)
                WriteExtensionData(all);
            if (property.IsExtensionData) continue;
            if (!IsWritten(property, owner, value) && !MustBeStored(members, value, role))
            {
                trailer.NoteAbsent(members);
                continue;
            }

            // Check for null only when writing: the log may contain commands from before a type forbade null.
            if (value is null && role == ValueRole.Request && !property.IsGetNullable)
                throw new JsonException($"{property.Name} is null, which its type forbids.");

            var colon = property.IsRequired || shape.Type.IsOfDotNet() ? default
                : members is [] && isGetOnly ? ColonOfComputed
                : ColonOf(members, owner, shape);
            if (!colon.IsEmpty)
            {
                json.WriteRawValue([.. name, .. colon, .. BytesOf(value, declared, contract)], true);
                continue;
            }

            json.WritePropertyName(property.Name);
            Write(value, declared, contract);
        }
    }

    private void WriteExtensionData(ReadOnlySpan<byte> all)
    {
        var mark = trailer.Strictness == Strictness.Strict ? " "u8 : default;
        var entries = new Utf8JsonReader(all, new() { MaxDepth = json.Options.MaxDepth });
        entries.Read();
        while (entries.Read() && entries.TokenType == JsonTokenType.PropertyName)
        {
            var (name, value) = ((int)entries.TokenStartIndex, (int)entries.BytesConsumed);
            entries.Skip();
            var end = (int)entries.BytesConsumed;
            json.WriteRawValue([.. all[name..value], .. mark, .. all[value..end]], skipInputValidation: true);
        }
    }

    private ReadOnlySpan<byte> ColonOf(Slot[] members, object owner, Shape shape) =>
        role != ValueRole.Reply && members is not []
        && Array.TrueForAll(
            members, one => one.IsIgnorable(role) || shape.Construction.IsDefault(one, one.Get(owner)))
            ? " :"u8
            : default;

    // Sorts the sets in a state: their order depends on hash codes, but equal states must have equal
    // snapshots.
    private void WriteItems(object all, Shape shape, JsonTypeInfo contract)
    {
        var items = (shape.Container?.Items(all) ?? (IEnumerable)all).Cast<object?>();
        var declared = shape.Catalog.Of(contract.Type);
        json.WriteStartArray();
        if (role == ValueRole.State && shape.Type.ArgumentsAs(typeof(ISet<>), typeof(IReadOnlySet<>)) is [_])
        {
            var texts = items.Select(item => BytesOf(item, declared, contract));
            foreach (var text in texts.Order(Comparer<byte[]>.Create((a, b) => a.SequenceCompareTo(b))))
                json.WriteRawValue(text, skipInputValidation: true);
        }
        else foreach (var item in items) Write(item, declared, contract);
        json.WriteEndArray();
    }

    private void WritePairs<TKey, TValue>(object all, Shape shape, JsonTypeInfo contract)
        where TKey : notnull
    {
        var (scalar, declared) = (shape.Catalog.Of(typeof(TKey)).Scalar, shape.Catalog.Of(typeof(TValue)));
        var known = EnumJson.Of(shape.Catalog.Of(typeof(TKey)))?.KeyTexts;
        var pairs = ((IEnumerable<KeyValuePair<TKey, TValue>>)all).Select(at => (NameOf(at.Key), at.Value));
        if (role == ValueRole.State) pairs = pairs.OrderBy(one => one.Item1, StringComparer.Ordinal);
        foreach (var (name, value) in pairs)
        {
            json.WritePropertyName(name);
            Write(value, declared, contract);
        }

        string NameOf(TKey key) => scalar is { IsPlainText: true } ? scalar.Format(key)
            : scalar?.EnumText is { } names ? TextOf(key, names, Known) : Converted(key);

        string Known(object key) => known!.Find(key) ?? known.Add(key, Converted(key));

        // System.Text.Json converts a key only as part of a dictionary, so serialize one with just this key.
        string Converted(object key) => JsonSerializer.SerializeToNode(
            new Dictionary<TKey, int> { [(TKey)key] = 0 }, shape.Catalog.LenientFor(typeof(TKey)))!
            .AsObject().Single().Key;
    }

    private byte[] BytesOf(object? value, Shape shape, JsonTypeInfo contract)
    {
        if (value is null or string or int or bool)
            return JsonSerializer.SerializeToUtf8Bytes(value, contract);

        var (buffer, levels) = (new ArrayBufferWriter<byte>(), json.Options.MaxDepth - json.CurrentDepth);
        if (levels == 0) throw new JsonException("The value is nested too deeply.");

        using (var own = new Utf8JsonWriter(buffer, json.Options with { MaxDepth = levels }))
            new PlainWriter(own, role, ids, trailer).Write(value, shape, contract);
        return buffer.WrittenSpan.ToArray();
    }

    // Nulls, simple scalars and enums are written even if the options omit them, because an omitted value
    // would be read as a later version's default. Other values stay omitted, because a struct's converter or
    // the struct itself may reject its zero value.
    private static bool MustBeStored(Slot[] members, object? value, ValueRole role) =>
        role != ValueRole.Reply && members is [{ IsSetByJson: true } member] && (value is null
            ? member.Json is { IsGetNullable: true, IsSetNullable: true }
            : member.Shape.Scalar is { IsPlainText: true } or { EnumText: not null });

    private static bool IsWritten(JsonPropertyInfo property, object owner, object? value) =>
        property.ShouldSerialize?.Invoke(owner, value) ?? property.Options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.WhenWritingNull => value is not null,
            JsonIgnoreCondition.WhenWritingDefault => !Equals(value, property.PropertyType.Zero()),
            _ => true,
        };

    private static Property[] PropertiesOf(Shape shape) =>
    [
        .. shape.Contract!.Properties.Where(one => one.Get is not null).Select(one => new Property(
            one, JsonSerializer.SerializeToUtf8Bytes(one.Name), shape.Catalog.Of(one.PropertyType, one),
            shape.Catalog.ContractOf(one, shape.Contract),
            Array.FindAll(shape.Members, member => member.Json?.Name == one.Name))),
    ];

    private sealed record Property(
        JsonPropertyInfo Json, byte[] QuotedName, Shape Shape, JsonTypeInfo Contract, Slot[] Members);
}
