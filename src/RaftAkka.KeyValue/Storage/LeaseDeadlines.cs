namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The running leases, by their deadlines. Leases that are renewed together share a deadline, so a renewal moves a lease between two
/// lists in constant time.
/// </summary>
internal sealed class LeaseDeadlines
{
    private readonly Dictionary<TimeSpan, List<StoredLease>> _leases = new(RandomizedHash.Instance);
    private readonly SortedSet<TimeSpan> _deadlines = [];

    // The list that is known to be sorted, with the lowest id last.
    private List<StoredLease>? _sorted;

    /// <summary>The earliest deadline; null if no lease runs.</summary>
    public TimeSpan? Earliest => _deadlines.Count > 0 ? _deadlines.Min : null;

    /// <summary>The lease with the lowest id at the earliest deadline. A server that restored a snapshot finds the same one.</summary>
    public StoredLease First()
    {
        var leases = _leases[_deadlines.Min];
        if (leases != _sorted)
        {
            leases.Sort((a, b) => b.Id.Value.CompareTo(a.Id.Value));
            for (var slot = 0; slot < leases.Count; slot++) leases[slot].Slot = slot;
            _sorted = leases;
        }

        return leases[^1];
    }

    public void Start(StoredLease lease, TimeSpan deadline)
    {
        if (!_leases.TryGetValue(deadline, out var leases))
        {
            _leases.Add(deadline, leases = []);
            _deadlines.Add(deadline);
        }

        (lease.Deadline, lease.Slot) = (deadline, leases.Count);
        leases.Add(lease);
        if (leases == _sorted) _sorted = null;
    }

    /// <summary>Takes away a lease's deadline, if it has one.</summary>
    public void Stop(StoredLease lease)
    {
        if (lease.Deadline is not { } deadline) return;

        var leases = _leases[deadline];
        var last = leases[^1];
        if (last != lease && leases == _sorted) _sorted = null;
        (leases[lease.Slot], last.Slot, lease.Deadline) = (last, lease.Slot, null);
        leases.RemoveAt(leases.Count - 1);

        // Otherwise each lease that its holder leaves behind would keep the array of a whole renewal.
        if (leases.Count < leases.Capacity / 4) leases.TrimExcess();
        if (leases.Count > 0) return;

        _leases.Remove(deadline);
        _deadlines.Remove(deadline);
    }
}
