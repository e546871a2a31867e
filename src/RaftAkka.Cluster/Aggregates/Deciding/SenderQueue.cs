using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>One sender with due messages, or one due reminder.</summary>
/// <param name="Prefix">The key prefix of its messages.</param>
/// <param name="First">The notice with the lowest key, which may be that of a failed message.</param>
/// <param name="LastKey">The highest key among its notices.</param>
/// <param name="Since">When the first notice arrived.</param>
internal sealed record DueSender(string Prefix, DueNotice First, string LastKey, TimeSpan Since)
{
    public static DueSender Of(DueNotice notice, TimeSpan now) =>
        new(MessageKeys.PrefixOf(notice.Key), notice, notice.Key, now);

    /// <summary>Whether this instance has just handled this sender's previous message.</summary>
    public bool WasServed { get; init; }

    /// <summary>
    /// Marks the sender as served. If the handled message had blocked later ones, they all become due now,
    /// without waiting for their own back-off.
    /// </summary>
    public DueSender AfterRun(bool hasBlocked) =>
        this with { WasServed = true, LastKey = hasBlocked ? Prefix + char.MaxValue : LastKey };

    /// <summary>
    /// Whether an earlier claim of a message may have led to a run without an outcome. A notice that keeps
    /// the back-off repeats a claim, for example after an instance has died.
    /// </summary>
    public bool MayHaveRun(StoredReminder message) =>
        !WasServed && message.OpenClaims > (First.EndsBackoffOf is null ? 0 : 1);

    public DueSender Join(DueSender later) => this with
    {
        First = FirstOf(First, later.First),
        LastKey = string.CompareOrdinal(later.LastKey, LastKey) > 0 ? later.LastKey : LastKey,
    };

    // For the same key, a notice that keeps the back-off must not replace a notice that ends it.
    private static DueNotice FirstOf(DueNotice earlier, DueNotice later) =>
        string.CompareOrdinal(later.Key, earlier.Key) switch
        {
            < 0 => later,
            0 when later.EndsBackoffOf is not null => later,
            _ => earlier,
        };
}

/// <summary>
/// The senders whose messages wait for one aggregate. The messages themselves wait in the journal. The
/// shard's lock guards it.
/// </summary>
internal sealed class SenderQueue
{
    /// <summary>A notice from a further sender is dropped, and is redelivered after its back-off.</summary>
    public const int SendersMax = 5_000;

    private readonly LinkedList<DueSender> _order = [];
    private readonly Dictionary<string, LinkedListNode<DueSender>> _byPrefix = new(StringComparer.Ordinal);

    public bool IsEmpty => _order.Count == 0;

    public bool Has(string prefix) => _byPrefix.ContainsKey(prefix);

    public void Add(DueSender sender)
    {
        if (_byPrefix.TryGetValue(sender.Prefix, out var node)) node.Value = node.Value.Join(sender);
        else if (_order.Count < SendersMax) _byPrefix[sender.Prefix] = _order.AddLast(sender);
    }

    /// <summary>
    /// Requeues a sender after a round: at the back if it was served, otherwise at the front.
    /// </summary>
    public void Return(DueSender sender, bool wasServed)
    {
        if (Remove(sender.Prefix) is { } later) sender = sender.Join(later);
        _byPrefix[sender.Prefix] = wasServed ? _order.AddLast(sender) : _order.AddFirst(sender);
    }

    public DueSender? Remove(string prefix)
    {
        if (!_byPrefix.Remove(prefix, out var node)) return null;

        _order.Remove(node);
        return node.Value;
    }

    public List<DueSender> Take(int countMax)
    {
        var taken = _order.Take(countMax).ToList();
        taken.ForEach(sender => Remove(sender.Prefix));
        return taken;
    }
}
