using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace RaftAkka.KeyValue.Storage;

internal sealed partial class EntryTree
{
    // Entries 0..Count-1 are sorted. In an inner node, child i contains the keys before entry i, and child
    // Count those after the last entry. Entries and children are inserted and removed separately, because
    // splits, loans and merges combine them differently: insert the entry first and then the child; remove
    // the child first and then the entry.
    internal sealed class Node(object owner, bool isLeaf)
    {
        public readonly object Owner = owner;
        public readonly Node[]? Children = isLeaf ? null : new Node[EntriesMax + 1];
        public int Count;

        // The number of entries in and below this node; 0 if they were not counted since the last change.
        // Threads that share the node all write the same number.
        public int Total;

        // Reading a key follows two references into cold memory, and a binary search would do that six times
        // per node. So each node contains what distinguishes its keys: their common prefix, and the next
        // eight bytes of each key as a number with the same order.
        private byte[] _shared = [];
        private HeadSlots _heads;
        private EntrySlots _entries;

        public bool IsFull => Count == EntriesMax;

        public Span<StoredEntry> Entries => _entries;

        private Span<long> Heads => _heads;

        // Whether the node contains the key, and its position. Otherwise the position is that of the child to search.
        public bool Search(ReadOnlySpan<byte> key, out int at)
        {
            ReadOnlySpan<byte> shared = _shared;
            if (!key.StartsWith(shared))
            {
                at = key.SequenceCompareTo(shared) < 0 ? 0 : Count;
                return false;
            }

            var head = HeadOf(key);
            var heads = ((ReadOnlySpan<long>)_heads)[..Count];
            at = CountBelow(heads, head);
            if (at == Count || heads[at] != head) return false;

            // Usually only one candidate. Long keys may share more than eight bytes after the common prefix.
            var (low, high) = (at, at + 1);
            while (high < Count && heads[high] == head) high++;
            while (low < high)
            {
                at = (low + high) >>> 1;
                var order = key.SequenceCompareTo(_entries[at].Key);
                if (order == 0) return true;

                if (order < 0) high = at;
                else low = at + 1;
            }

            at = low;
            return false;
        }

        public Node CopyFor(object newOwner)
        {
            var copy = new Node(newOwner, isLeaf: Children is null)
            {
                Count = Count, _shared = _shared, _heads = _heads, _entries = _entries,
            };
            if (Children is not null) Array.Copy(Children, copy.Children!, Count + 1);
            return copy;
        }

        // Call after entries and children were written directly.
        public void Fill(int count)
        {
            Count = count;
            if (count > 0) TakeHeads();
        }

        public void Insert(int at, StoredEntry entry)
        {
            Entries[at..Count].CopyTo(Entries[(at + 1)..]);
            Heads[at..Count].CopyTo(Heads[(at + 1)..]);
            Entries[at] = entry;
            Count++;

            if (Count > 1 && entry.Key.StartsWith(_shared))
                Heads[at] = HeadOf(entry.Key);
            else
                TakeHeads();
        }

        // Call after Insert, when Count already includes the new entry.
        public void InsertChild(int at, Node child)
        {
            Array.Copy(Children!, at, Children!, at + 1, Count - at);
            Children![at] = child;
        }

        public StoredEntry TakeAt(int at)
        {
            var entry = Entries[at];
            RemoveAt(at);
            return entry;
        }

        // The common prefix remains valid for the other keys.
        public void RemoveAt(int at)
        {
            Entries[(at + 1)..Count].CopyTo(Entries[at..]);
            Heads[(at + 1)..Count].CopyTo(Heads[at..]);
            Entries[--Count] = default;
        }

        // Replaces an entry by one with another key at the same position.
        public void SetAt(int at, StoredEntry entry)
        {
            RemoveAt(at);
            Insert(at, entry);
        }

        // Call before RemoveAt, when Count still includes the entry.
        public Node TakeChildAt(int at)
        {
            var child = Children![at];
            Array.Copy(Children, at + 1, Children, at, Count - at);
            Children[Count] = null!;
            return child;
        }

        public void ForgetChildAfterLast()
        {
            if (Children is not null) Children[Count + 1] = null!;
        }

        // Moves the entries from a position on, with their children, to an empty node.
        public void MoveTail(int from, Node empty)
        {
            empty.Count = Count - from;
            Entries[from..Count].CopyTo(empty.Entries);
            Entries[from..Count].Clear();
            if (Children is not null)
            {
                Array.Copy(Children, from, empty.Children!, 0, empty.Count + 1);
                Array.Clear(Children, from, empty.Count + 1);
            }

            Count = from;
            TakeHeads();
            empty.TakeHeads();
        }

        public void Append(Node right)
        {
            right.Entries[..right.Count].CopyTo(Entries[Count..]);
            if (Children is not null) Array.Copy(right.Children!, 0, Children, Count, right.Count + 1);
            Count += right.Count;
            TakeHeads();
        }

        // The keys are sorted, so the common prefix of the first and the last is common to all.
        private void TakeHeads()
        {
            var first = Entries[0].Key;
            var shared = first[..first.CommonPrefixLength(Entries[Count - 1].Key)];
            if (!shared.SequenceEqual(_shared)) _shared = shared.ToArray();
            for (var i = 0; i < Count; i++) _heads[i] = HeadOf(Entries[i].Key);
        }

        private long HeadOf(ReadOnlySpan<byte> key)
        {
            var rest = key[_shared.Length..];
            if (rest.Length >= sizeof(ulong)) return Signed(BinaryPrimitives.ReadUInt64BigEndian(rest));

            // A short key and its extension with zeros have the same head. Search then compares the keys.
            Span<byte> padded = stackalloc byte[sizeof(ulong)];
            padded.Clear();
            rest.CopyTo(padded);
            return Signed(BinaryPrimitives.ReadUInt64BigEndian(padded));
        }

        // Keeps the order of the unsigned number, because vector instructions compare signed numbers.
        private static long Signed(ulong head) => (long)(head ^ (1UL << 63));

        // Comparing all of them is faster than a binary search, whose branches the processor mispredicts half
        // of the time.
        private static int CountBelow(ReadOnlySpan<long> heads, long head)
        {
            ref var first = ref MemoryMarshal.GetReference(heads);
            var wanted = Vector256.Create(head);
            var below = Vector256<long>.Zero;
            var i = 0;
            for (; i <= heads.Length - Vector256<long>.Count; i += Vector256<long>.Count)
                below -= Vector256.LessThan(Vector256.LoadUnsafe(ref first, (nuint)i), wanted);

            var count = (int)Vector256.Sum(below);
            for (; i < heads.Length; i++) count += heads[i] < head ? 1 : 0;
            return count;
        }
    }

    [InlineArray(EntriesMax)]
    private struct HeadSlots
    {
        private long _first;
    }

    [InlineArray(EntriesMax)]
    private struct EntrySlots
    {
        private StoredEntry _first;
    }
}
