using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Mending;

/// <summary>Reads a stored event as a class that a mender names, in place of the manifest's.</summary>
internal sealed class OldClassReader(ExtendedActorSystem system)
{
    private TypedValueSerializer TypedValues => field ??= TypedValueSerializer.Of(system)
        ?? throw new InvalidOperationException(
            "The event is a typed value, but this actor system has none. Call WithTypedValues.");

    public object Read(Type type, int serializer, string manifest, byte[] bytes) => serializer switch
    {
        TypedValueSerializer.Id => TypedValues.ReadAs(type, bytes, manifest),
        KnownSerializers.AkkaJson => ReadAkkaJson(type, manifest, bytes),
        _ => throw KnownSerializers.Unknown(serializer),
    };

    private object ReadAkkaJson(Type type, string storedClass, byte[] bytes)
    {
        if (system.Serialization.FindSerializerForType(typeof(OldClassReader), "json")
            is not NewtonSoftJsonSerializer akka)
        {
            throw new InvalidOperationException(
                "The event has Akka's JSON, but akka.actor.serializers.json is another serializer. "
                + "Use AsJson.");
        }

        var serializer = JsonSerializer.CreateDefault(akka.Settings);
        serializer.SerializationBinder = new Binder(storedClass, type, serializer.SerializationBinder);
        serializer.CheckAdditionalContent = true;

        // Akka skips unknown members, so a wrong class would silently get only defaults.
        serializer.MissingMemberHandling = MissingMemberHandling.Error;
        try
        {
            using var text = new StringReader(Encoding.UTF8.GetString(bytes));
            return serializer.Deserialize(text, type)
                ?? throw new SerializationException("The bytes hold null.");
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new SerializationException(
                $"A {type.Name} cannot hold the stored '{storedClass}': {e.Message} Correct the class, or "
                    + "use AsJson.",
                e);
        }
    }

    private sealed class Binder(string storedClass, Type old, ISerializationBinder usual)
        : ISerializationBinder
    {
        public Type BindToType(string? assemblyName, string typeName) =>
            (assemblyName is null ? typeName : $"{typeName}, {assemblyName}") == storedClass
                ? old
                : usual.BindToType(assemblyName, typeName);

        public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
            usual.BindToName(serializedType, out assemblyName, out typeName);
    }
}
