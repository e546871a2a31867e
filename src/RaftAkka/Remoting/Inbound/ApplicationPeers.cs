using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Inbound;

/// <summary>
/// The other systems with which this one has exchanged messages that are not Raft's. Akka numbers its system
/// messages for as long as both systems run, so it must remember such a system after a connection has closed.
/// Thread-safe.
/// </summary>
internal sealed class ApplicationPeers
{
    // Beyond this number, every system counts as a peer of the application, as with Akka's transport.
    private const int PeersMax = 10_000;

    private readonly ConcurrentDictionary<Address, bool> _peers = [];

    public bool Contains(Address peer) => _peers.ContainsKey(peer) || _peers.Count >= PeersMax;

    public void Add(Address peer)
    {
        if (_peers.Count < PeersMax) _peers[peer] = true;
    }

    /// <summary>Whether a frame has a message that is not Raft's, or acknowledges system messages.</summary>
    public static bool HasApplicationMessage(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> container = default;
        var fields = new ProtoFields(frame);
        while (fields.Next())
            if (fields.Field == 1) container = fields.ReadBytes();

        fields = new ProtoFields(container);
        while (fields.Next())
            if (fields.Field == 1 || (fields.Field == 2 && !IsOfRaft(fields.ReadBytes()))) return true;
        return false;
    }

    private static bool IsOfRaft(ReadOnlySpan<byte> envelope)
    {
        ReadOnlySpan<byte> message = default;
        var sequence = 0UL;   // Of the first system message, which protobuf leaves out.
        var fields = new ProtoFields(envelope);
        while (fields.Next())
        {
            if (fields.Field == 2) message = fields.ReadBytes();
            else if (fields.Field == 5) sequence = fields.ReadFixed64();
        }

        return sequence == ulong.MaxValue && Payload.TryRead(message, out var payload)
            && (payload.Serializer != Payload.Selections
                || Payload.TryReadSelected(payload.Message, out payload))
            && (payload.Serializer == Payload.RaftMessages || payload.IsKeepAlive);
    }
}
