namespace RaftAkka.KeyValue.Storage;

internal sealed partial class EntryTree
{
    /// <summary>
    /// The number of keys before a key. Only counts the nodes again that have changed since the last call.
    /// </summary>
    public long CountBefore(ReadOnlySpan<byte> key)
    {
        var count = 0L;
        for (var node = _root; ;)
        {
            var found = node.Search(key, out var at);
            count += at;
            if (node.Children is null) return count;

            // If the key is here, the child before it has only smaller keys.
            for (var i = 0; i < (found ? at + 1 : at); i++) count += CountOf(node.Children[i]);
            if (found) return count;
            node = node.Children[at];
        }
    }

    private static int CountOf(Node node)
    {
        if (node.Children is null) return node.Count;
        if (node.Total > 0) return node.Total;

        var count = node.Count;
        for (var i = 0; i <= node.Count; i++) count += CountOf(node.Children[i]);
        return node.Total = count;
    }
}
