using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>Writes values with the real serializers, and returns them as a mender gets them.</summary>
public sealed class TypedSystem : IDisposable
{
    private static readonly TypedValueOptions Options =
        new(typeof(Line).Assembly) { Includes = IsExample, Converters = [new CelsiusConverter()] };

    public ExtendedActorSystem System { get; } = TimerlessSystem.Create(
        "shop",
        Options.ToSetup()
            .And(BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }"))
            .And(new EventMenderSetup(unreadable => unreadable)));

    public UnreadableEvent Store(object value) => Store(value, TypedValueSerializer.Of(System)!);

    public UnreadableEvent StoreAsAkkaJson(object value) =>
        Store(value, System.Serialization.FindSerializerForType(typeof(object)));

    public void Dispose() => System.Dispose();

    private static bool IsExample(Type type) => type.Namespace == typeof(Line).Namespace && !type.IsNested;

    private UnreadableEvent Store(object value, Serializer serializer) =>
        (UnreadableEvent)new SampleMender().Mend(
            System, "a", serializer.Identifier, Serialization.ManifestFor(serializer, value),
            serializer.ToBinary(value), new SerializationException("The class is gone."))!;
}
