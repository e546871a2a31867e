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
/// Values as System.Text.Json writes and reads them. Logs contain this JSON, and servers of two versions read
/// the same entries. So what it decodes to must never change, not even where it loses data.
/// </summary>
internal sealed class PlainJson
{
    private static readonly ConcurrentDictionary<Type, MethodInfo?> Clears = new();

    private readonly Readers _requests;
    private readonly Readers _states;
    private readonly JsonSerializerOptions _requestsWritten;
    private readonly JsonSerializerOptions _repliesWritten;
    private readonly JsonSerializerOptions _statesWritten;
    private readonly Lazy<PlainJson> _changed;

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
        _requests = new Readers(strict);

        // Fills the collections of read-only properties, which would otherwise stay empty.
        _states = new Readers(new JsonSerializerOptions(strict)
        {
            PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate,
            TypeInfoResolver = resolver.WithAddedModifier(ReplaceInitialValues),
        });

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
        _changed = new(() => new PlainJson(new(unchanged)
        {
            TypeInfoResolver = own.WithAddedModifier(contract => ChangedConstructors.AddTo(contract, Shapes)),
        }));

        void Mark(JsonTypeInfo contract) => UnusedProperties.AddTo(contract, Shapes!);
    }

    public ShapeCatalog Shapes { get; }

    /// <summary>Reads what this instance refuses with a <see cref="NotSupportedException"/>.</summary>
    public PlainJson ForChangedConstructors => _changed.Value;

    public byte[] WriteMessage(object? value, Type type, ValueRole role)
    {
        if (role == ValueRole.Reply) return JsonSerializer.SerializeToUtf8Bytes(value, type, _repliesWritten);

        var json = JsonSerializer.SerializeToUtf8Bytes(value, type, _requestsWritten);
        Array.Resize(ref json, UnusedProperties.Finish(json));
        return json;
    }

    public object? ReadMessage(ReadOnlySpan<byte> json, Type type, ValueRole role)
    {
        if (role == ValueRole.Reply) return JsonSerializer.Deserialize(json, type, _requests.Skipping);

        try
        {
            return JsonSerializer.Deserialize(json, type, _requests.Strict);
        }
        catch (JsonException)
        {
            if (!_requests.KnowAllInUse(json.ToArray(), type)) throw;
            return JsonSerializer.Deserialize(json, type, _requests.Skipping);
        }
    }

    public ReadOnlySequence<byte> WriteState(object state, Type type)
    {
        var buffer = new ChunkBuffer { Filter = UnusedProperties.Finish };
        using (var writer = new Utf8JsonWriter((IBufferWriter<byte>)buffer, new() { SkipValidation = true }))
            JsonSerializer.Serialize(writer, state, type, _statesWritten);
        return buffer.Bytes;
    }

    public object? ReadState(ReadOnlySequence<byte> json, Type type)
    {
        try
        {
            return JsonSerializer.Deserialize(ChunkBuffer.Open(json), type, _states.Strict);
        }
        catch (JsonException) when (json.Length <= Array.MaxLength)
        {
            if (!_states.KnowAllInUse(json.ToArray(), type)) throw;
            return JsonSerializer.Deserialize(ChunkBuffer.Open(json), type, _states.Skipping);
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

    private static MethodInfo? Clear(Type type) => Clears.GetOrAdd(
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

    private sealed class Readers(JsonSerializerOptions strict)
    {
        private readonly JsonSerializerOptions _erased = new(strict) { AllowTrailingCommas = true };

        public JsonSerializerOptions Strict { get; } = strict;

        public JsonSerializerOptions Skipping { get; } =
            new(strict) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip };

        /// <summary>Whether the JSON has unused properties. Throws if another one is unknown.</summary>
        public bool KnowAllInUse(byte[] json, Type type) => UnusedProperties.Erase(json, Strict.MaxDepth)
            && JsonSerializer.Deserialize(json, type, _erased) is not null;
    }
}
