namespace RaftAkka.Persistence.Entities;

/// <summary>The entities of one node, by the fingerprints of their ids. It is not thread-safe.</summary>
internal sealed class RunningEntities
{
    private readonly Dictionary<ushort, List<RunningEntity>> _byFingerprint = [];

    public bool IsEmpty => _byFingerprint.Count == 0;

    /// <summary>Adds an entity in place of its earlier incarnation.</summary>
    public void Add(RunningEntity entity)
    {
        var fingerprint = entity.Fingerprint;
        if (!_byFingerprint.TryGetValue(fingerprint, out var alike)) _byFingerprint[fingerprint] = alike = [];
        alike.RemoveAll(other => other.Cell == entity.Cell || other.Cell.IsTerminated);
        alike.Add(entity);
    }

    /// <param name="fingerprints">Null for all entities.</param>
    public List<RunningEntity> Find(IEnumerable<ushort>? fingerprints) =>
    [
        .. (fingerprints?.Distinct() ?? _byFingerprint.Keys)
            .SelectMany(fingerprint => _byFingerprint.GetValueOrDefault(fingerprint) ?? [])
            .Where(entity => !entity.Cell.IsTerminated),
    ];

    public void RemoveStopped()
    {
        foreach (var (fingerprint, alike) in _byFingerprint)
        {
            alike.RemoveAll(entity => entity.Cell.IsTerminated);
            if (alike.Count == 0) _byFingerprint.Remove(fingerprint);
        }
    }
}
