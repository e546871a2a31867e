using RaftAkka.KeyValue.Data;
using RaftAkka.Memory;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Keeps compacted changes a little longer, for watches that are about to read them. The tail belongs to one
/// server: it is in no snapshot, and no command's result depends on it.
/// </summary>
/// <param name="history">The history, whose oldest changes are the tail.</param>
/// <param name="deleted">The deleted keys whose deletion is in the history or the tail.</param>
/// <param name="compacted">The revision after which the history begins.</param>
internal sealed class HistoryTail(History history, EntryTree deleted, long compacted)
{
    /// <summary>The age at which a change leaves the tail.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(30);

    // An operator compacts to remove old values for good.
    private static readonly TimeSpan ErasedAgeMax = TimeSpan.FromSeconds(2);

    // Without a large revision, the tail only fills up a history that is shorter than the default one.
    private const long UsualBytesMax = 16 * 1024 * 1024;
    private const long LargeRevisionBytes = 4 * 1024 * 1024;

    // A large revision is freed in steps, because freeing it takes as long as writing it did.
    private const long FreedPerCommitMin = 8 * 1024;
    private const long FreedPerSweepMax = 16 * 1024 * 1024;

    private readonly DroppedDeletes _dropped = new(compacted);
    private long _erased = compacted;
    private long _large;
    private long _now;

    /// <summary>History and tail together have all changes after this revision.</summary>
    public long KeptAfter { get; private set; } = compacted;

    public MemoryShare Memory { get; set; } = StoreShares.Unclaimed.Watches;

    // What history and tail may take when they hold a large revision. The state's share covers the history.
    private long MemoryMax => Math.Min(Memory.Wanted, history.Bytes + Memory.Bytes);

    /// <summary>Whether a large revision is among the changes after a revision.</summary>
    public bool HasLargeAfter(long revision) => _large > Math.Max(revision, KeptAfter);

    /// <summary>Whether a new watch may begin in the tail, because a large revision has filled it.</summary>
    public bool IsOpenAfter(long revision) => HasLargeAfter(revision) && revision >= _erased;

    /// <summary>Whether a range may have lost a key from a revision to <see cref="KeptAfter"/>.</summary>
    public bool MayHaveDropped(KeyRange keys, long after) => _dropped.MayHave(keys, after);

    /// <summary>Whether a revision that exceeds the history keeps the value of another deleted key.</summary>
    /// <param name="settings">The store's settings.</param>
    /// <param name="isRecent">Whether a watch that keeps up may still need the key's last put.</param>
    public bool HasRoomForValue(KeyValueSettings settings, bool isRecent) =>
        history.LatestBytes < BytesMax(settings) / 4 * (isRecent ? 3 : 2);

    /// <summary>Keeps the memory limit. This may drop a part of the revision that is being made.</summary>
    public void Limit(KeyValueSettings settings)
    {
        while (history.HasTail && history.BytesWithTail > BytesMax(settings)) DropFirst();
    }

    public void OnCommitted(long revision, long time, KeyValueSettings settings)
    {
        _now = time;
        if (history.LatestBytes > LargeRevisionBytes) _large = revision;
        Free(FreedPerCommitMin + (2 * history.LatestBytes));
        Limit(settings);
    }

    /// <summary>Call when a client has compacted the history.</summary>
    public void OnErased(long revision, long time)
    {
        (_erased, _now) = (Math.Max(_erased, revision), time);
        Free(long.MaxValue);
    }

    /// <summary>Lets time pass in a store without commands, too.</summary>
    public void Sweep(TimeSpan elapsed)
    {
        _now += elapsed.Ticks;
        Free(FreedPerSweepMax);
    }

    // An operator who has shortened the history wants to save memory.
    private long BytesMax(KeyValueSettings settings) =>
        Math.Min(MemoryMax, Math.Max(UsualBytesMax, 128 * Math.Min(settings.HistoryBytesMax, MemoryMax)));

    private void Free(long bytes)
    {
        var left = history.BytesWithTail - bytes;
        while (history.HasTail && history.BytesWithTail > left && !IsFirstNeeded()) DropFirst();
    }

    private bool IsFirstNeeded()
    {
        if (_large <= KeptAfter && history.BytesWithTail > UsualBytesMax) return false;

        // The leader's clock may have been set back.
        var (revision, time, _) = history.OldestInTail;
        var ageMax = revision <= _erased ? ErasedAgeMax : AgeMax;
        return revision > KeptAfter && Math.Abs(_now - time) < ageMax.Ticks;
    }

    private void DropFirst()
    {
        (KeptAfter, _, var deletes) = history.OldestInTail;
        if (deletes)
        {
            var key = history[history.First].Key;
            _dropped.Add(key, KeptAfter);

            // A key that was created and deleted again is still needed for the later deletion.
            if (deleted.Find(key)?.Version.ModRevision == KeptAfter) deleted.Remove(key);
        }

        history.DropFirst();
    }
}
