using System.Buffers;
using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// The Akka serializer for typed values. The manifest is the name that <see cref="ValueNames"/> gives the
/// type, and <see cref="JsonStateMachineCodec"/> produces the bytes.
/// </summary>
/// <remarks>
/// It wraps errors in SerializationException, for which Akka.Remote drops only the message. For any other
/// exception, Akka.Remote drops the connection.
/// </remarks>
internal sealed class TypedValueSerializer : SerializerWithStringManifest
{
    public const int Id = 4713;

    private readonly JsonStateMachineCodec _codec;

    public TypedValueSerializer(ExtendedActorSystem system, ValueNames names)
        : base(system)
    {
        Names = names;
        var json = new JsonSerializerOptions
        {
            IncludeFields = true,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,   // The default takes six bytes for "ä".
            Converters =
            {
                new JsonStringEnumConverter(),
                new ObjectConverter(this),
                new TextConverter<IActorRef>(TextOf, ActorOf),
                new TextConverter<ActorPath>(path => path.ToSerializationFormat(), ActorPath.Parse),
                new TextConverter<Address>(address => address.ToString(), Address.Parse),
            },
        };
        _codec = new(json, new([.. names.Options.Converters], [.. names.Options.ReadOnlyConverters]));
    }

    public override int Identifier => Id;

    public ValueNames Names { get; }

    // Created lazily, because the actor system has no log yet when Akka creates its serializers.
    private TypeWarnings Warnings => field ??= new TypeWarnings().LogTo(system.Log, system.Name);

    /// <summary>The serializer of a system; null if the application has not asked for it.</summary>
    public static TypedValueSerializer? Of(ExtendedActorSystem system) =>
        system.Settings.Setup.Get<SerializationSetup>().GetOrElse(null!)?.CreateSerializers(system)
            .Select(details => details.Serializer).OfType<TypedValueSerializer>().FirstOrDefault();

    public Shape ShapeOf(object value) => _codec.ShapeOf(NameOf(value).Type);

    public Shape ShapeOfType(Type type) => _codec.ShapeOf(type);

    /// <summary>The path of the first field in which a copy differs; null if there is none.</summary>
    public string? DifferenceOf(object value, object? copy) =>
        copy?.GetType() != value.GetType() ? value.GetType().Display()
        : ValueDiff.Between(value, copy, _codec.ShapeOf(value.GetType()))?.PathFrom(value.GetType());

    public override string Manifest(object o) => NameOf(o).Name;

    public override byte[] ToBinary(object obj)
    {
        var type = NameOf(obj).Type;
        try
        {
            using var sequences = new LazySequences();
            return _codec.EncodeMessage(obj, type).ToArray();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new SerializationException(
                $"A {type.Display()} was not serialized, because it would not come back: {e.Message}", e);
        }
    }

    public override object FromBinary(byte[] bytes, string manifest) =>
        Read(bytes, manifest, new ReadGoal(ValueRole.Message));

    /// <summary>Reads an entity's answer, to which a later release may have added members.</summary>
    public object ReadAnswer(byte[] bytes, string manifest) =>
        Read(bytes, manifest, new ReadGoal(ValueRole.Message) { SkipsUnknownMembers = true });

    /// <summary>
    /// Reads a value as the type that an event mender asks for, which needs no stored name.
    /// </summary>
    public object ReadAs(Type type, byte[] bytes, string manifest) =>
        Read(type, bytes, manifest, new ReadGoal(ValueRole.Message));

    private object Read(byte[] bytes, string? manifest, ReadGoal goal)
    {
        var type = Names.Find(manifest ?? "") ?? throw new SerializationException(
            $"This application has no type with the stored name '{manifest}'. If you have renamed a class, "
            + "give it [StoredName] with its earlier name. If the class is new, deploy it on this "
            + "instance.");
        return Read(type, bytes, manifest, goal);
    }

    private object Read(Type type, byte[] bytes, string? manifest, ReadGoal goal)
    {
        try
        {
            return _codec.Decode(new(bytes), type, goal, Warnings.Warn)
                ?? throw new SerializationException("The bytes hold null.");
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new SerializationException(
                $"The present {type.Display()} cannot hold the stored '{manifest}': {e.Message}", e);
        }
    }

    private NamedType NameOf(object value) => Names.Of(value.GetType()) ?? throw new SerializationException(
        $"A {value.GetType().Display()} was not serialized: {Names.WhyUnnamed(value.GetType())}");

    private static string TextOf(IActorRef actor) =>
        actor is Nobody ? nameof(Nobody) : Serialization.SerializedActorPath(actor);

    private IActorRef ActorOf(string text) =>
        text == nameof(Nobody) ? ActorRefs.Nobody : system.Provider.ResolveActorRef(text);
}
