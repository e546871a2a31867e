using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>One lease with its keys. Snapshots share its id, time to live and prefix, which never change.</summary>
internal sealed class StoredLease(LeaseId id, TimeSpan timeToLive, byte[] prefix)
{
    private SortedSet<byte[]>? _keys;

    public LeaseId Id => id;

    public TimeSpan TimeToLive => timeToLive;

    /// <summary>All keys of the lease start with these bytes. The right to these keys is the right to the lease.</summary>
    public byte[] Prefix => prefix;

    /// <summary>The end of the lease by the clock of its <see cref="LeaseTable"/>; null from a renewal until the next tick.</summary>
    public TimeSpan? Deadline { get; set; }

    /// <summary>The position among the leases with the same deadline, in <see cref="LeaseDeadlines"/>.</summary>
    public int Slot { get; set; }

    public int KeyCount => _keys?.Count ?? 0;

    /// <summary>The keys after one, sorted by their bytes. All keys are after the empty one.</summary>
    public IEnumerable<byte[]> KeysAfter(byte[] key) =>
        _keys?.Max is { } last && ByteOrder.Instance.Compare(key, last) < 0 ? _keys.GetViewBetween([.. key, 0], last) : [];

    /// <summary>Whether all keys are in some sorted ranges. It looks at one key for each range.</summary>
    public bool IsWithin(IReadOnlyList<KeyRange> ranges)
    {
        if (_keys is not { Min: { } key, Max: { } last }) return true;

        foreach (var range in ranges)
        {
            if (!range.Contains(key)) continue;
            if (range.EndsAfter(last)) return true;
            key = _keys.GetViewBetween(range.End!.Value.ToArray(), last).Min!;
        }

        return false;
    }

    public void Attach(byte[] key) => (_keys ??= new SortedSet<byte[]>(ByteOrder.Instance)).Add(key);

    public void Detach(byte[] key) => _keys?.Remove(key);
}

/// <summary>A lease in a snapshot.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Remaining">The time left at the capture; null if the next tick starts it, negative if it is overdue.</param>
internal readonly record struct CapturedLease(StoredLease Lease, TimeSpan? Remaining);
