using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Holds puts back, and then hands them on with similar keys together. An insert into a memtable begins where
/// the last one ended, so a neighbour saves the search, which costs more than all else. The puts of one key
/// keep their order.
/// </summary>
internal sealed class PutSorter
{
    // The next read waits until all of them are inserted, so they may only take a few milliseconds.
    private const int CountMax = 8192;
    private const int BytesMax = 256 * 1024;

    // Enough for the kind of a key and its owner's number. With a put's place, it fits into one integer.
    private const int PrefixBytes = 12;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly List<(int Start, int KeyLength, int ValueLength)> _puts = [];
    private readonly List<UInt128> _order = [];   // The prefix of a put's key, and then its place in _puts.

    public bool IsEmpty => _puts.Count == 0;

    public bool IsFull => _puts.Count >= CountMax || _bytes.WrittenCount >= BytesMax;

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Span<byte> rank = stackalloc byte[PrefixBytes + sizeof(int)];
        rank.Clear();
        key[..Math.Min(key.Length, PrefixBytes)].CopyTo(rank);
        BinaryPrimitives.WriteInt32BigEndian(rank[PrefixBytes..], _puts.Count);
        _order.Add(BinaryPrimitives.ReadUInt128BigEndian(rank));

        _puts.Add((_bytes.WrittenCount, key.Length, value.Length));
        _bytes.Write(key);
        _bytes.Write(value);
    }

    /// <summary>Passes each key with its value, and forgets them.</summary>
    public void MoveTo(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> put)
    {
        _order.Sort();
        foreach (var rank in CollectionsMarshal.AsSpan(_order))
        {
            var (start, keyLength, valueLength) = _puts[(int)(uint)rank];
            var both = _bytes.WrittenSpan.Slice(start, keyLength + valueLength);
            put(both[..keyLength], both[keyLength..]);
        }

        _order.Clear();
        _puts.Clear();
        _bytes.ResetWrittenCount();
    }
}
