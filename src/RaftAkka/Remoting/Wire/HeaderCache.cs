using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>
/// Caches the last headers. A peer's header stays the same for a whole term, so replication messages need not
/// create the same three strings again and again. Thread-safe, because a slot is replaced atomically. The
/// size is fixed, so that untrusted headers cannot make it grow.
/// </summary>
internal sealed class HeaderCache
{
    private readonly Slot?[] _slots = new Slot?[64];

    public MessageHeader Read(string manifest, ReadOnlyMemory<byte> bytes)
    {
        var place = Crc32C.Compute(bytes.Span) % (uint)_slots.Length;
        var slot = Volatile.Read(ref _slots[place]);
        if (slot is not null && bytes.Span.SequenceEqual(slot.Bytes)) return slot.Header;

        var header = Headers.Read(manifest, bytes);

        // Only cache a header in this release's encoding. One with padding or unknown fields could be as long
        // as a frame.
        if (bytes.Length == Headers.Bytes(header))
            Volatile.Write(ref _slots[place], new Slot(bytes.ToArray(), header));
        return header;
    }

    private sealed record Slot(byte[] Bytes, MessageHeader Header);
}
