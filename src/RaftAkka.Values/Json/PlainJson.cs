using System.Buffers;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Values as System.Text.Json writes them.</summary>
internal sealed class PlainJson
{
    public PlainJson(JsonSerializerOptions options, ListedConverters listed)
    {
        var own = options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver();
        var unchanged = ShapeCatalog.Frozen(new(options) { TypeInfoResolver = own });
        var resolver = own.WithAddedModifier(info => AddDerivedTypes(info, new ShapeCatalog(unchanged)))
            .WithAddedModifier(LiveValueException.ThrowFrom);
        var strict = ShapeCatalog.Frozen(new(options)
        {
            TypeInfoResolver = resolver,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        });
        Shapes = new ShapeCatalog(strict) { Listed = listed };
    }

    public ShapeCatalog Shapes { get; }

    private JsonWriterOptions WriterOptions => new()
    {
        Encoder = Shapes.Options!.Encoder,
        MaxDepth = Shapes.Options.MaxDepth > 0 ? Shapes.Options.MaxDepth : 64,   // .NET's default.
        SkipValidation = true,
    };

    public ReadOnlySequence<byte> Write(object? value, Type type, ValueRole role, Strictness strictness)
    {
        if (role == ValueRole.State) return WriteState(value, type, strictness);

        var scratch = ScratchWriter.Take(WriterOptions);
        Write(scratch.Json, scratch.Buffer, value, type, role, strictness);
        return scratch.Finish();
    }

    /// <summary>Reads with System.Text.Json alone, which may lose values.</summary>
    public object? Deserialize(ReadOnlySequence<byte> json, Type type) =>
        JsonSerializer.Deserialize(json.FirstSpan, type, Shapes.Options!);

    /// <summary>Whether reading a state would change a static collection that a getter returns.</summary>
    public bool FillsStaticCollections(Shape state) => state.Parts.Append(state).Any(part =>
        part.Contract?.Properties.Any(one =>
            one is { Get: not null, Set: null, AttributeProvider: PropertyInfo property }
            && Shapes.Of(one.PropertyType) is { Container: not null, HasIdentity: true, Type.IsArray: false }
            && one.PropertyType.ArgumentsAs(typeof(ICollection<>)) is not null
            && MethodBodies.ReturnsStatic(property, part.Type)) == true);

    private ReadOnlySequence<byte> WriteState(object? value, Type type, Strictness strictness) =>
        ChunkBuffer.Collect(bytes =>
        {
            using var json = new Utf8JsonWriter(bytes, WriterOptions);
            Write(json, bytes, value, type, ValueRole.State, strictness);
        });

    private void Write(
        Utf8JsonWriter json, IBufferWriter<byte> bytes, object? value, Type type, ValueRole role,
        Strictness strictness)
    {
        var options = Shapes.Options!;
        Dictionary<object, int>? ids = options.ReferenceHandler is null ? null : new(Types.ByReference);
        var trailer = new TrailerWriter(strictness);
        new PlainWriter(json, role, ids, trailer).Write(value, Shapes.Of(type), options.GetTypeInfo(type));
        json.Flush();
        trailer.WriteBehindPlain(bytes, role);
    }

    private static void AddDerivedTypes(JsonTypeInfo info, ShapeCatalog unchanged)
    {
        if (info.Kind != JsonTypeInfoKind.Object || !info.Type.IsAbstract || info.Type.IsGenericType) return;

        // Add nothing if the application's own resolver has listed the derived types.
        if (info.PolymorphismOptions is not null && DerivedTypes.Declared(info.Type).Count == 0) return;
        if (DerivedTypes.AmbiguousName(info.Type) is { } twice)
            throw new NotSupportedException(Loss.OfTwins(twice).Describe(info.Type));

        var tag = info.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        foreach (var (type, name) in DerivedTypes.Of(info.Type))
        {
            // Skip a subtype that has no contract, or has a property named like the discriminator.
            // System.Text.Json would reject it, and with it the subtypes that are already listed.
            if (tag is not null && unchanged.ContractOf(type)?.Properties.All(one => one.Name != tag) != true)
                continue;

            var listed = (info.PolymorphismOptions ??= new JsonPolymorphismOptions()).DerivedTypes;
            if (!listed.Any(one => one.DerivedType == type || name.Equals(one.TypeDiscriminator)))
                listed.Add(new JsonDerivedType(type, name));
        }
    }
}
