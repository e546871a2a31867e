using System.Buffers;
using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Values as System.Text.Json writes and reads them. Servers of two versions read the same entries, so a
/// value is only stored this way if the readers of earlier releases bring it back, too.
/// </summary>
internal sealed class PlainJson
{
    private static readonly ConcurrentDictionary<Type, MethodInfo?> Clears = new();

    private readonly ConcurrentDictionary<(ReadGoal, bool Skips), JsonSerializerOptions> _readers = new();
    private readonly JsonSerializerOptions _releasedStates;
    private readonly JsonSerializerOptions _requestsWritten;
    private readonly JsonSerializerOptions _repliesWritten;
    private readonly JsonSerializerOptions _statesWritten;

    public PlainJson(JsonSerializerOptions options)
    {
        var own = options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver();
        var unchanged = new JsonSerializerOptions(options) { TypeInfoResolver = own };
        unchanged.MakeReadOnly();
        var resolver = own.WithAddedModifier(info => AddDerivedTypes(info, new ShapeCatalog(unchanged)));
        var strict = new JsonSerializerOptions(options)
        {
            TypeInfoResolver = resolver,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        };
        strict.MakeReadOnly();
        Shapes = new ShapeCatalog(strict);

        // Fills the collections of read-only properties, which would otherwise stay empty.
        _releasedStates = new JsonSerializerOptions(strict)
        {
            PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate,
            TypeInfoResolver = resolver.WithAddedModifier(ReplaceInitialValues),
        };

        _statesWritten = new JsonSerializerOptions(strict)
        {
            TypeInfoResolver = resolver.WithAddedModifier(OmitComputedProperties).WithAddedModifier(Mark),
        };
        _statesWritten.Converters.Insert(0, new CollectionWriter(isForState: true));
        _repliesWritten = new JsonSerializerOptions(strict);
        if (options.ReferenceHandler != ReferenceHandler.Preserve)
            _repliesWritten.Converters.Add(new CollectionWriter(isForState: false));

        // Only here: the log may contain commands from before a type forbade null.
        _requestsWritten = new JsonSerializerOptions(_repliesWritten)
        {
            TypeInfoResolver = resolver.WithAddedModifier(Mark),
            RespectNullableAnnotations = true,
        };

        void Mark(JsonTypeInfo contract) => UnusedProperties.AddTo(contract, Shapes!);
    }

    public ShapeCatalog Shapes { get; }

    public byte[] WriteMessage(object? value, Type type, ValueRole role)
    {
        if (role == ValueRole.Reply) return JsonSerializer.SerializeToUtf8Bytes(value, type, _repliesWritten);

        var json = JsonSerializer.SerializeToUtf8Bytes(value, type, _requestsWritten);
        Array.Resize(ref json, UnusedProperties.Finish(json));
        return json;
    }

    public ReadOnlySequence<byte> WriteState(object state, Type type)
    {
        var buffer = new ChunkBuffer { Filter = UnusedProperties.Finish };
        using (var writer = new Utf8JsonWriter((IBufferWriter<byte>)buffer, new() { SkipValidation = true }))
            JsonSerializer.Serialize(writer, state, type, _statesWritten);
        return buffer.Bytes;
    }

    /// <summary>Reads as releases 70fefb1 and 0.2.0 do, which may lose values.</summary>
    public object? ReadAsReleased(ReadOnlySequence<byte> json, Type type, ValueRole role) =>
        Read(json, type, role == ValueRole.State ? _releasedStates : Shapes.Options!);

    public object? Read(ReadOnlySequence<byte> json, Type type, ReadGoal reading)
    {
        try
        {
            return Read(json, type, ReaderOf(reading, skips: reading.Role == ValueRole.Reply));
        }
        catch (Exception e) when (e is JsonException or NotSupportedException
            && reading.Role != ValueRole.Reply && json.Length <= Array.MaxLength)
        {
            // Only the properties in use must be known.
            var used = json.ToArray();
            if (!UnusedProperties.Erase(used, Shapes.Options!.MaxDepth)) throw;

            Read(new(used), type, ReaderOf(reading with { Validates = false }, skips: false));
            return Read(json, type, ReaderOf(reading, skips: true));
        }
    }

    /// <summary>Whether reading a state would change a static collection that a getter returns.</summary>
    public bool FillsStaticCollections(Shape state) => state.Parts.Append(state).Any(part =>
        Shapes.ContractOf(part.Type)?.Properties.Any(one =>
            one is { Get: not null, Set: null, AttributeProvider: PropertyInfo property }
            && Shapes.Of(one.PropertyType) is { Container: { } items, HasIdentity: true, Type.IsArray: false }
            && one.PropertyType.IsAssignableTo(typeof(ICollection<>).MakeGenericType(items.Item))
            && MethodBodies.ReturnsStatic(property, part.Type)) == true);

    // No reader uses them, and a getter such as "NextId => ++_last" would change the state.
    private void OmitComputedProperties(JsonTypeInfo info)
    {
        if (info.Kind != JsonTypeInfoKind.Object) return;

        foreach (var property in info.Properties.ToList())
        {
            if (property is { Set: null, AssociatedParameter: null, Get: not null }
                && !Shapes.Of(property.PropertyType).HasIdentity)
                info.Properties.Remove(property);
        }
    }

    // A new state may have initial values, such as a list with an item. The snapshot has the current ones.
    private static void ReplaceInitialValues(JsonTypeInfo info)
    {
        if (info.Kind != JsonTypeInfoKind.Object) return;

        var filled = new List<Func<object, object?>>();
        foreach (var property in info.Properties)
        {
            if (property.Set is not null)
                property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
            else if (property.Get is { } get && Clear(property.PropertyType) is not null) filled.Add(get);
        }

        if (filled.Count == 0) return;
        info.OnDeserializing = state =>
        {
            foreach (var get in filled)
                if (get(state) is { } collection) Clear(collection.GetType())?.Invoke(collection, null);
        };
    }

    public static MethodInfo? Clear(Type type) => Clears.GetOrAdd(
        type, one => Immutability.IsImmutable(one) ? null : one.GetMethod(nameof(IList.Clear), []));

    private static void AddDerivedTypes(JsonTypeInfo info, ShapeCatalog unchanged)
    {
        if (info.Kind != JsonTypeInfoKind.Object || !info.Type.IsAbstract || info.Type.IsGenericType) return;

        // The application's resolver has its own list.
        if (info.PolymorphismOptions is not null && DerivedTypes.Declared(info.Type).Count == 0) return;
        if (DerivedTypes.AmbiguousName(info.Type) is { } twice)
        {
            throw new NotSupportedException(
                $"{info.Type.Name} has two subtypes with the name {twice}. Name them with "
                + "[JsonDerivedType].");
        }

        var tag = info.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        foreach (var (type, name) in DerivedTypes.Of(info.Type))
        {
            // An unlisted subtype that System.Text.Json rejects would disable the listed ones.
            if (tag is not null && unchanged.ContractOf(type)?.Properties.All(one => one.Name != tag) != true)
                continue;

            var listed = (info.PolymorphismOptions ??= new JsonPolymorphismOptions()).DerivedTypes;
            if (!listed.Any(one => one.DerivedType == type || name.Equals(one.TypeDiscriminator)))
                listed.Add(new JsonDerivedType(type, name));
        }
    }

    private static object? Read(ReadOnlySequence<byte> json, Type type, JsonSerializerOptions options)
    {
        var isNested = PlainMembers.Open.Count > 0;
        try
        {
            return json.IsSingleSegment
                ? JsonSerializer.Deserialize(json.FirstSpan, type, options)
                : JsonSerializer.Deserialize(ChunkBuffer.Open(json), type, options);
        }
        catch (JsonException e) when (!e.Message.Contains("Path: ", StringComparison.Ordinal))
        {
            throw new JsonException($"{e.Message} Path: {e.Path}.", e);
        }
        finally
        {
            if (!isNested) PlainMembers.Open.Clear();
        }
    }

    private JsonSerializerOptions ReaderOf(ReadGoal reading, bool skips) => _readers.GetOrAdd(
        (reading, skips), _ => new(Shapes.Options!)
        {
            AllowTrailingCommas = true,
            AllowDuplicateProperties = reading.Role != ValueRole.State,   // A new comparer would merge keys.
            Converters = { new ScalarConverter() },
            PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate,
            UnmappedMemberHandling =
                skips ? JsonUnmappedMemberHandling.Skip : JsonUnmappedMemberHandling.Disallow,
            TypeInfoResolver = Shapes.Options!.TypeInfoResolver!
                .WithAddedModifier(new PlainMembers(Shapes, reading, skips).AddTo),
        });
}
