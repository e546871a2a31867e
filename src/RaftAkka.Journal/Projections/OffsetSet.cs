using System.Buffers.Binary;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>A bitmap of offsets in the state, with one key for each block that is not empty.</summary>
internal sealed class OffsetSet(IStateWriter state, byte[] prefix)
{
    public const int BlockBytes = 128;

    private const int BlockBits = 8 * BlockBytes;

    public bool Contains(long offset) =>
        state.Find(KeyOf(offset / BlockBits)) is { } bits && (bits[ByteOf(offset)] & BitOf(offset)) != 0;

    public void Add(IEnumerable<long> offsets)
    {
        foreach (var block in offsets.GroupBy(offset => offset / BlockBits))
        {
            var key = KeyOf(block.Key);
            var bits = new byte[BlockBytes];
            state.Find(key)?.CopyTo(bits, 0);
            foreach (var offset in block) bits[ByteOf(offset)] |= BitOf(offset);
            state.Put(key, bits);
        }
    }

    private static long ByteOf(long offset) => offset % BlockBits / 8;

    private static byte BitOf(long offset) => (byte)(1 << (int)(offset % 8));

    private byte[] KeyOf(long block)
    {
        byte[] key = [.. prefix, .. new byte[sizeof(long)]];
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(prefix.Length), block);
        return key;
    }
}
