using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>
/// Serializes all messages between servers, and between clients and servers, in the format of
/// <c>raft.proto</c> and <c>membership.proto</c>. Any problem with bytes or manifest throws a <see
/// cref="WireFormatException"/>.
/// </summary>
internal sealed class RaftSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private readonly HeaderCache _headers = new();

    /// <summary>
    /// This serializer's id in Akka's envelope. It is part of the wire format and must never change.
    /// </summary>
    public override int Identifier => 4711;

    public override string Manifest(object o) => Manifests.Of(o)
        ?? throw new WireFormatException("", $"{o.GetType()} is not a message for other systems");

    // Akka creates its serializers before its extensions. Tools and tests use this class without an actor system.
    private Splicing? Splicing => field ??= system is null ? null : Splicing.Of(system);

    /// <summary>Whether an actor system uses this serializer for RaftAkka's messages.</summary>
    public static bool IsBoundIn(ActorSystem system)
    {
        try
        {
            return system.Serialization.FindSerializerForType(typeof(ConnectClient)) is RaftSerializer;
        }
        catch (SerializationException)
        {
            return false;   // The actor system has no bindings at all.
        }
    }

    /// <summary>Encodes a message. Akka.Remote may get a placeholder instead: see <see cref="Wire.Splicing"/>.</summary>
    public override byte[] ToBinary(object obj)
    {
        try
        {
            return Splicing?.Outgoing.TryDefer(obj) ?? Encode(obj);
        }
        finally
        {
            // An answer stops counting even if there is no memory to serialize it: Akka.Remote does not retry.
            if (obj is BatchResults { Results: CountedResults counted }) counted.Release();
        }
    }

    /// <summary>
    /// Deserializes a message, which may refer to <paramref name="bytes"/>. The caller must not change them
    /// afterwards.
    /// </summary>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        // First, so that a message with an unknown manifest does not stay parked.
        ReadOnlyMemory<byte> parked = default;
        var wasParked = Splicing.IsPlaceholder(bytes)
            && Splicing?.Incoming.TryTake(bytes, out parked) == true;
        if (!Manifests.IsKnown(manifest)) throw UnknownManifest(manifest);
        if (wasParked) return Decode(parked, manifest);
        if (!Splicing.IsPlaceholder(bytes)) return Decode(bytes, manifest);

        throw new WireFormatException(
            manifest,
            "it starts with a zero byte, or has waited in Akka.Remote's queues for so long that its bytes were discarded");
    }

    private byte[] Encode(object obj) => obj switch
    {
        AppendEntries message => AppendCodec.Encode(message),
        AppendAccepted message => AppendCodec.Encode(message),
        InstallSnapshot message => SnapshotCodec.Encode(message),
        SendCommands message => BatchCodec.Encode(message),
        SendQueries message => BatchCodec.Encode(message),
        BatchResults message => BatchCodec.Encode(message),
        _ => ControlMessages.Write(Manifest(obj), obj),
    };

    private object Decode(ReadOnlyMemory<byte> bytes, string manifest)
    {
        if (bytes.Length > WireLimits.MessageBytesMax)
            throw new WireFormatException(
                manifest, $"it has {bytes.Length} bytes; the maximum is {WireLimits.MessageBytesMax}");

        switch (manifest)
        {
            case Manifests.AppendEntries: return AppendCodec.DecodeEntries(bytes, _headers);
            case Manifests.AppendAccepted: return AppendCodec.DecodeAccepted(bytes, _headers);
            case Manifests.InstallSnapshot: return SnapshotCodec.Decode(bytes, _headers);
            case Manifests.BatchResults: return BatchCodec.DecodeResults(bytes);
            case Manifests.SendCommands: return BatchCodec.DecodeCommands(bytes);
            case Manifests.SendQueries: return BatchCodec.DecodeQueries(bytes);
            default: return ControlMessages.Read(manifest, bytes);
        }
    }

    // A received manifest is untrusted, so only a short and printable one goes into the log.
    private static WireFormatException UnknownManifest(string? manifest)
    {
        var isPrintable = manifest is { Length: > 0 and <= 16 } && manifest.All(char.IsAsciiLetterOrDigit);
        return new WireFormatException(isPrintable ? manifest! : "?",
            "unknown message; the sender has a later release, or is not a Raft server");
    }
}
