using Akka.Actor;
using RaftAkka.TestKit.Engine;
using RaftAkka.Wire;

namespace RaftAkka.TestKit.Worlds;

/// <summary>Takes every message between hosts through the product's own serializer, there and back.</summary>
internal sealed class WireCodec
{
    private RaftSerializer? _serializer;

    public (object Decoded, int Bytes) RoundTrip(Host host, object message)
    {
        _serializer ??= new RaftSerializer((ExtendedActorSystem)host.System);

        // A copy, because the serializer may return an array that the sender or another receiver has.
        byte[] bytes = [.. _serializer.ToBinary(message)];
        return (_serializer.FromBinary(bytes, _serializer.Manifest(message)), bytes.Length);
    }
}
