namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Remembers the writers whose last event was rejected. Their next event skips a number, and must still fail
/// if another writer has used that number.
/// </summary>
internal sealed class RejectedNumbers
{
    // Actors that stop after a rejection leave their entries.
    private const int EntriesMax = 65_536;

    private readonly Dictionary<string, (string? Writer, long Known)> _byId = new(StringComparer.Ordinal);

    public void Add(string id, string? writer, long known)
    {
        lock (_byId)
        {
            if (_byId.Count == EntriesMax) _byId.Clear();
            _byId[id] = (writer, known);
        }
    }

    /// <summary>The highest stored sequence number that the writer of an event knows.</summary>
    public long TakeKnown(string id, string? writer, long sequenceNr)
    {
        var before = Math.Max(sequenceNr, 1) - 1;
        lock (_byId)
        {
            if (_byId.Count == 0 || !_byId.TryGetValue(id, out var entry) || entry.Writer != writer)
                return before;

            _byId.Remove(id);
            return Math.Min(entry.Known, before);
        }
    }
}
