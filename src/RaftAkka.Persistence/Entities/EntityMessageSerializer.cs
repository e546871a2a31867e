using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Carries an <see cref="EntityMessage"/> between nodes. A value within one is its serializer's id, its
/// manifest, and its bytes.
/// </summary>
internal sealed class EntityMessageSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public override int Identifier => 4714;

    public override string Manifest(object o) => o switch
    {
        CommandWithId => "I",
        RepeatedCommand => "R",
        SerializedAnswer => "A",
        AnswerAfterWrite => "W",
        CommandArrivedChanged => "C",
        CommandIsStored => "S",
        _ => throw new SerializationException($"A {o.GetType()} is no message of an entity."),
    };

    public override byte[] ToBinary(object obj)
    {
        using var fields = new Packer();
        return obj switch
        {
            CommandWithId one => WriteValue(fields.Text(one.Id), one.Command, one.Serialized),
            RepeatedCommand one => WriteValue(fields, one.Command, serialized: null),
            SerializedAnswer one => WriteValue(fields, one.SerializerId, one.Manifest, one.Bytes),
            AnswerAfterWrite one => ToBinary((SerializedAnswer)one.Answer),
            _ => [],
        };
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var fields = new Unpacker(bytes);
        return manifest switch
        {
            "I" => new CommandWithId(fields.Text(), ReadValue(fields)),
            "R" => new RepeatedCommand(ReadValue(fields)),
            "A" => new SerializedAnswer((int)fields.SignedNumber(), fields.Text(), fields.Rest.ToArray()),
            "W" => new AnswerAfterWrite(FromBinary(bytes, "A")),
            "C" => new CommandArrivedChanged(),
            "S" => new CommandIsStored(),
            _ => throw new SerializationException($"An entity's message has the unknown kind '{manifest}'."),
        };
    }

    private static byte[] WriteValue(Packer fields, int serializerId, string manifest, byte[] bytes) =>
        fields.Number(serializerId).Text(manifest).Raw(bytes).ToArray();

    private byte[] WriteValue(Packer fields, object value, SerializedCommand? serialized)
    {
        var serializer = serialized?.Serializer ?? system.Serialization.FindSerializerFor(value);
        var manifest = Serialization.ManifestFor(serializer, value) ?? "";
        var bytes = serialized?.Bytes ?? serializer.ToBinary(value);
        return WriteValue(fields, serializer.Identifier, manifest, bytes);
    }

    private object ReadValue(Unpacker fields)
    {
        var serializerId = (int)fields.SignedNumber();
        var manifest = fields.Text();
        return system.Serialization.Deserialize(fields.Rest.ToArray(), serializerId, manifest);
    }
}
