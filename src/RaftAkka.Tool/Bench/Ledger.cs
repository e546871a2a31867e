namespace RaftAkka.Tool.Bench;

/// <summary>
/// The last acknowledged write of every key. A later read must return this write or a later one.
/// </summary>
internal sealed class Ledger
{
    private const int LocksCount = 64;

    private readonly Acknowledged[] _last;
    private readonly Lock[] _locks = [.. Enumerable.Range(0, LocksCount).Select(_ => new Lock())];

    public Ledger(int keys) => _last = new Acknowledged[keys];

    /// <summary>The keys with an acknowledged write.</summary>
    public IEnumerable<int> Keys => Enumerable.Range(0, _last.Length).Where(key => _last[key].Revision > 0);

    /// <summary>The last acknowledged write of a key; revision 0 if there is none.</summary>
    public Acknowledged Last(int key)
    {
        lock (_locks[key % LocksCount]) return _last[key];
    }

    /// <summary>Records an acknowledged write. The acknowledgements may arrive out of order.</summary>
    public void Acknowledge(int key, Acknowledged write)
    {
        lock (_locks[key % LocksCount])
            if (write.Revision > _last[key].Revision) _last[key] = write;
    }

    /// <summary>
    /// Compares the result of a read with the last write that was acknowledged before the read began.
    /// </summary>
    public static ReadVerdict Judge(Acknowledged before, Reading read)
    {
        if (read.Revision > before.Revision) return ReadVerdict.Later;
        if (read.Revision < before.Revision) return ReadVerdict.Lost;
        return before.Revision == 0 || Stamp.IsAt(before.Stamp, read.Value.Span) ? ReadVerdict.AsWritten : ReadVerdict.Wrong;
    }
}

/// <summary>An acknowledged write.</summary>
/// <param name="Revision">Its position in the order of the store's writes.</param>
/// <param name="Stamp">The start of its value.</param>
internal readonly record struct Acknowledged(long Revision, long Stamp);

/// <summary>The result of comparing a read with the last write that was acknowledged before it.</summary>
internal enum ReadVerdict
{
    /// <summary>The read returned this write.</summary>
    AsWritten,

    /// <summary>The read returned a later write: that of another caller, or one with an unknown outcome.</summary>
    Later,

    /// <summary>
    /// The read returned an earlier write or none: the store lost the write, or the read was stale.
    /// </summary>
    Lost,

    /// <summary>The read returned a different value with the same revision.</summary>
    Wrong,
}
