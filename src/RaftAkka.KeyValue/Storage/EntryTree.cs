namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The store's keys, sorted by their bytes, in a copy-on-write B-tree. Finding, putting and removing cost
/// O(log n), and iterating O(log n) plus one step per entry. <see cref="Capture"/> costs nothing: the two
/// trees share their nodes, and each copies a node before it changes it.
/// </summary>
internal sealed partial class EntryTree
{
    // Wide nodes make the tree flat; narrow nodes make inserting and copying cheap.
    private const int EntriesMax = 63;
    private const int EntriesMin = EntriesMax / 2;

    // Nodes with this owner may be changed in place. A capture replaces the owner, so that all nodes are
    // copied before their next change.
    private object _owner = new();
    private Node _root;

    public EntryTree() => _root = new Node(_owner, isLeaf: true);

    private EntryTree(Node root, int count) => (_root, Count) = (root, count);

    /// <summary>The number of keys.</summary>
    public int Count { get; private set; }

    /// <summary>Returns a tree with the current entries, which later changes to either tree do not affect.</summary>
    public EntryTree Capture()
    {
        _owner = new object();
        return new EntryTree(_root, Count);
    }

    /// <summary>The entry of a key; null if the key does not exist.</summary>
    public StoredEntry? Find(ReadOnlySpan<byte> key) => Find(key, out _);

    /// <summary>The entry of a key, or null, and its position, which is valid until the tree changes.</summary>
    public StoredEntry? Find(ReadOnlySpan<byte> key, out Place place)
    {
        var node = _root;
        while (true)
        {
            if (node.Search(key, out var at))
            {
                place = new Place(node, at);
                return node.Entries[at];
            }

            if (node.Children is null)
            {
                place = default;
                return null;
            }

            node = node.Children[at];
        }
    }

    /// <summary>
    /// Replaces an entry that was just found by another one with the same key, without a second search.
    /// Do not call this on a capture.
    /// </summary>
    public void Replace(Place place, StoredEntry entry)
    {
        // Ownership starts at the root, so no shared node refers to an owned one.
        if (ReferenceEquals(place.Node.Owner, _owner)) place.Node.Entries[place.At] = entry;
        else Put(entry);
    }

    /// <summary>Adds an entry, or replaces the one with the same key.</summary>
    public void Put(StoredEntry entry)
    {
        if (_root.IsFull)
        {
            var root = new Node(_owner, isLeaf: false);
            root.Children![0] = _root;
            SplitChild(root, 0);
            _root = root;
        }

        var node = _root = Own(_root);
        while (true)
        {
            if (node.Search(entry.Key, out var at))
            {
                node.Entries[at] = entry;
                return;
            }

            if (node.Children is null)
            {
                node.Insert(at, entry);
                Count++;
                return;
            }

            // Full children are split on the way down, so that the parent always has room for the middle entry.
            if (node.Children[at].IsFull)
            {
                if (TryShiftLeft(node, at)) continue;

                SplitChild(node, at);
                var order = entry.Key.SequenceCompareTo(node.Entries[at].Key);
                if (order == 0)
                {
                    node.Entries[at] = entry;
                    return;
                }

                if (order > 0) at++;
            }

            node = OwnChild(node, at);
        }
    }

    /// <summary>The entries from a key on, including the key, sorted by the bytes of their keys.</summary>
    public IEnumerable<StoredEntry> From(ReadOnlyMemory<byte> key)
    {
        // The path to the current entry, with the next entry at each node.
        var path = new Stack<(Node Node, int Next)>();
        for (var node = _root; ;)
        {
            var found = node.Search(key.Span, out var at);
            path.Push((node, at));
            if (found || node.Children is null) break;
            node = node.Children[at];
        }

        while (path.TryPop(out var place))
        {
            if (place.Next == place.Node.Count) continue;
            yield return place.Node.Entries[place.Next];

            var next = place.Next + 1;
            path.Push((place.Node, next));
            for (var below = place.Node.Children?[next]; below is not null; below = below.Children?[0])
                path.Push((below, 0));
        }
    }

    /// <summary>The entries before a key, or all without one, in descending order.</summary>
    public IEnumerable<StoredEntry> Before(ReadOnlyMemory<byte>? end)
    {
        // The path to the current entry, with the number of entries that are left at each node.
        var path = new Stack<(Node Node, int Left)>();
        for (var node = _root; node is not null;)
        {
            var at = node.Count;
            if (end is { } key) node.Search(key.Span, out at);
            path.Push((node, at));
            node = node.Children?[at];
        }

        while (path.TryPop(out var place))
        {
            if (place.Left == 0) continue;

            var at = place.Left - 1;
            yield return place.Node.Entries[at];

            path.Push((place.Node, at));
            for (var below = place.Node.Children?[at]; below is not null; below = below.Children?[below.Count])
                path.Push((below, below.Count));
        }
    }

    /// <summary>The position of an entry.</summary>
    internal readonly record struct Place(Node Node, int At);

    private Node Own(Node node)
    {
        if (!ReferenceEquals(node.Owner, _owner)) return node.CopyFor(_owner);

        node.Total = 0;
        return node;
    }

    private Node OwnChild(Node parent, int at) => parent.Children![at] = Own(parent.Children[at]);

    // Makes room in a full leaf by moving entries to its left neighbour. With splits alone, ascending keys
    // would leave all leaves half empty, and each capture would cost twice as many copies.
    private bool TryShiftLeft(Node parent, int at)
    {
        if (at == 0 || parent.Children![at - 1] is not { Children: null, Count: < EntriesMax - 4 }) return false;

        var (left, full, between) = (OwnChild(parent, at - 1), OwnChild(parent, at), parent.Entries[at - 1]);
        for (var moves = (EntriesMax - left.Count) / 2; moves > 0; moves--)
        {
            left.Insert(left.Count, between);
            between = full.TakeAt(0);
        }

        parent.SetAt(at - 1, between);
        return true;
    }

    // Splits a full child of an owned parent with room: the middle entry moves up, and the later ones into a
    // new node.
    private void SplitChild(Node parent, int at)
    {
        var left = OwnChild(parent, at);
        var right = new Node(_owner, isLeaf: left.Children is null);
        var middle = left.Entries[EntriesMin];

        left.MoveTail(EntriesMin + 1, right);
        left.RemoveAt(EntriesMin);
        parent.Insert(at, middle);
        parent.InsertChild(at + 1, right);
    }
}
