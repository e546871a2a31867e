using System.Buffers.Binary;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Remembers the deletes that have left the history. A put leaves its revision in the key's entry, but only
/// this list can show that a range has lost no key. When it forgets, it errs towards "may have".
/// </summary>
/// <param name="knownAfter">The deletes up to this revision are unknown.</param>
internal sealed class DroppedDeletes(long knownAfter)
{
    // The keys take 4 MiB. Of the other blocks, only the lowest and the highest key remain.
    private const int BlockBytes = 64 * 1024;
    private const int ExactBlocksMax = 64;
    private const int BlocksMax = 2048;
    private const int HeadBytes = sizeof(long) + sizeof(ushort);

    private readonly List<Block> _blocks = [];
    private long _knownAfter = knownAfter;

    /// <summary>Adds a delete. Revisions never go back.</summary>
    public void Add(ReadOnlySpan<byte> key, long revision)
    {
        if (_blocks.Count == 0 || !_blocks[^1].HasRoomFor(key))
        {
            MakeRoom();
            _blocks.Add(new Block(key.ToArray(), revision));
        }

        _blocks[^1].Add(key, revision);
    }

    /// <summary>Whether a key of a range may have been deleted after a revision.</summary>
    public bool MayHave(KeyRange keys, long after) =>
        after < _knownAfter || _blocks.Exists(block => block.MayHave(keys, after));

    private void MakeRoom()
    {
        if (_blocks.Count == BlocksMax)
        {
            _knownAfter = _blocks[0].LastRevision;
            _blocks.RemoveAt(0);
        }

        // The keys of one large delete are neighbours, so their bounds say almost as much as they do.
        var exact = _blocks.FindAll(block => block.IsExact);
        if (exact.Count == ExactBlocksMax)
            (exact.Find(block => block.IsOneRevision) ?? exact[0]).ForgetKeys();
    }

    private sealed class Block(byte[] firstKey, long firstRevision)
    {
        private byte[]? _deletes = new byte[BlockBytes];
        private byte[] _lowest = firstKey;
        private byte[] _highest = firstKey;
        private int _used;

        public long LastRevision { get; private set; }

        public bool IsExact => _deletes is not null;

        public bool IsOneRevision => firstRevision == LastRevision;

        public bool HasRoomFor(ReadOnlySpan<byte> key) => _used + HeadBytes + key.Length <= BlockBytes;

        public void ForgetKeys() => _deletes = null;

        public void Add(ReadOnlySpan<byte> key, long revision)
        {
            var free = _deletes.AsSpan(_used);
            BinaryPrimitives.WriteInt64LittleEndian(free, revision);
            BinaryPrimitives.WriteUInt16LittleEndian(free[sizeof(long)..], (ushort)key.Length);
            key.CopyTo(free[HeadBytes..]);
            (_used, LastRevision) = (_used + HeadBytes + key.Length, revision);
            if (key.SequenceCompareTo(_lowest) < 0) _lowest = key.ToArray();
            if (key.SequenceCompareTo(_highest) > 0) _highest = key.ToArray();
        }

        public bool MayHave(KeyRange keys, long after)
        {
            var overlaps = keys.EndsAfter(_lowest) && keys.First.Span.SequenceCompareTo(_highest) <= 0;
            if (LastRevision <= after || !overlaps) return false;
            if (!IsExact) return true;

            for (var rest = _deletes.AsSpan(0, _used); !rest.IsEmpty;)
            {
                var key =
                    rest.Slice(HeadBytes, BinaryPrimitives.ReadUInt16LittleEndian(rest[sizeof(long)..]));
                if (BinaryPrimitives.ReadInt64LittleEndian(rest) > after && keys.Contains(key)) return true;
                rest = rest[(HeadBytes + key.Length)..];
            }

            return false;
        }
    }
}
