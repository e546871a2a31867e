using Akka.Actor;
using Akka.Serialization;

namespace RaftAkka.Testing.Network;

/// <summary>Raft's messages in their real encoding, as an attacker could send them.</summary>
[Exempt(Need.RealTime, "Its actor system only lends a serializer.")]
internal static class RaftPayload
{
    private static readonly Lazy<ActorSystem> System = new(() => ActorSystem.Create("encoder", ReferenceConfig.Default));

    /// <summary>A message's bytes with its serializer id and manifest.</summary>
    public static byte[] Of(object message)
    {
        var serializer = (SerializerWithStringManifest)System.Value.Serialization.FindSerializerFor(message);
        return AkkaFrames.Payload(serializer.Identifier, serializer.Manifest(message), serializer.ToBinary(message));
    }
}
