using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Keeps the events that came with an actor's snapshot, until the same recovery asks the journal for them.
/// </summary>
/// <remarks>
/// The snapshot store does not know which writes of an earlier actor still wait in the journal's mailbox. So
/// the end of any command drops the page of its id, even one that has not arrived yet. A recovery waits for
/// the id's writes before it takes the page, so a page that is still there was read after all of them.
/// </remarks>
internal sealed class ReadAhead
{
    // A page remains if its actor stops first, or uses another journal. A dropped page is read again.
    public const int PagesMax = 16_384;
    public const int BytesMax = 32 * 1024 * 1024;

    // By the hash of the id, so that a write allocates nothing. A collision only drops a page.
    private readonly Dictionary<int, Entry> _entries = [];
    private int _bytes;

    /// <summary>Call before the query is sent.</summary>
    public void Expect(ReadOnlySpan<byte> id, ActorHistory recovery)
    {
        lock (_entries)
        {
            if (_entries.Count == PagesMax) Clear();
            Remove(id);
            _entries[HashOf(id)] = new Entry(recovery);
        }
    }

    /// <param name="id">The persistence id.</param>
    /// <param name="recovery">The sender of the query.</param>
    /// <param name="after">The sequence number after which the page begins.</param>
    /// <param name="page">The events.</param>
    public void Keep(ReadOnlySpan<byte> id, ActorHistory recovery, long after, Page page)
    {
        // A copy, because the answer's buffer also holds snapshots and the pages of others.
        var entry = new Entry(recovery, after, page with { Items = page.Items.ToArray() });
        lock (_entries)
        {
            if (_bytes + page.Items.Length > BytesMax) Clear();
            if (Remove(id, recovery) is null) return;

            _entries[HashOf(id)] = entry;
            _bytes += page.Items.Length;
        }
    }

    /// <summary>Call when a command has ended, and before its caller learns that.</summary>
    public void Drop(ReadOnlySpan<byte> id)
    {
        lock (_entries)
            if (_entries.Count > 0) Remove(id);
    }

    /// <summary>Returns a recovery's page once; null if it has none that begins there.</summary>
    public Page? Take(ReadOnlySpan<byte> id, ActorHistory recovery, long after)
    {
        lock (_entries)
            return Remove(id, recovery) is { } entry && entry.After == after ? entry.Page : null;
    }

    private static int HashOf(ReadOnlySpan<byte> id)
    {
        var hash = new HashCode();
        hash.AddBytes(id);
        return hash.ToHashCode();
    }

    private Entry? Remove(ReadOnlySpan<byte> id, ActorHistory? onlyOf = null)
    {
        var key = HashOf(id);
        if (!_entries.TryGetValue(key, out var entry) || entry.Recovery != (onlyOf ?? entry.Recovery))
            return null;

        _entries.Remove(key);
        _bytes -= entry.Page?.Items.Length ?? 0;
        return entry;
    }

    private void Clear()
    {
        _entries.Clear();
        _bytes = 0;
    }

    private readonly record struct Entry(ActorHistory Recovery, long After = 0, Page? Page = null);
}
