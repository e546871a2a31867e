namespace RaftAkka.Persistence.Calls;

/// <summary>The last numbers of the ids in use.</summary>
internal sealed class StoredNumbers<T> where T : struct
{
    private const int EntriesMax = 100_000;

    private readonly Dictionary<string, T> _byId = new(StringComparer.Ordinal);

    public void Set(string id, T numbers)
    {
        lock (_byId)
        {
            if (_byId.Count == EntriesMax) _byId.Clear();
            _byId[id] = numbers;
        }
    }

    /// <summary>0 if the number is forgotten.</summary>
    public T Of(string id)
    {
        lock (_byId) return _byId.GetValueOrDefault(id);
    }
}
