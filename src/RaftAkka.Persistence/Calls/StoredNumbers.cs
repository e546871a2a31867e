namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The last acknowledged sequence numbers of the ids in use. A write requires its predecessor, so an actor
/// that outlives a restore of the journal fails instead of writing behind a hole.
/// </summary>
internal sealed class StoredNumbers
{
    private const int EntriesMax = 100_000;

    private readonly Dictionary<string, long> _byId = new(StringComparer.Ordinal);

    public void Set(string id, long sequenceNr)
    {
        lock (_byId)
        {
            if (_byId.Count == EntriesMax) _byId.Clear();
            _byId[id] = sequenceNr;
        }
    }

    /// <summary>0 if the number is forgotten.</summary>
    public long Of(string id)
    {
        lock (_byId) return _byId.GetValueOrDefault(id);
    }
}
