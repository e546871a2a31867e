using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// What an entity sends to an <see cref="EntityRequest"/> on another node. No other caller gets one.
/// </summary>
internal abstract record EntityMessage;

/// <summary>
/// An answer that the caller deserializes. Akka.Remote would drop one that it cannot read, and the caller
/// would wait in vain.
/// </summary>
internal sealed record SerializedAnswer(int SerializerId, string Manifest, byte[] Bytes) : EntityMessage;

/// <summary>The entity has not run the command, because the way between nodes has changed it.</summary>
internal sealed record CommandArrivedChanged : EntityMessage;

internal sealed class EntityMessageSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    private const string Answer = "A";
    private const string Changed = "C";

    public override int Identifier => 4714;

    public override string Manifest(object o) => o is SerializedAnswer ? Answer : Changed;

    public override byte[] ToBinary(object obj)
    {
        if (obj is not SerializedAnswer answer) return [];

        using var fields = new Packer();
        return fields.Number(answer.SerializerId).Text(answer.Manifest).Raw(answer.Bytes).ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var fields = new Unpacker(bytes);
        return manifest switch
        {
            Answer => new SerializedAnswer((int)fields.SignedNumber(), fields.Text(), fields.Rest.ToArray()),
            Changed => new CommandArrivedChanged(),
            _ => throw new SerializationException($"An entity's message has the unknown kind '{manifest}'."),
        };
    }
}
