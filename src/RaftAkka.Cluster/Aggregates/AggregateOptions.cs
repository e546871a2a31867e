using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>The settings of one class of aggregates.</summary>
public sealed class AggregateOptions
{
    internal AggregateOptions(string name) => (Region, IdPrefix) = (name, $"{name}-");

    /// <summary>
    /// Is prepended to an id to form its persistence id, which views and tools use. Default: the name and a
    /// dash. If another class has a longer prefix that begins with this one, this class refuses the ids under
    /// that prefix.
    /// </summary>
    public string IdPrefix { get; set; }

    /// <summary>
    /// The type name in the <c>Recipient</c> of its messages and reminders. Default: the name. To take over
    /// the reminders of sharded actors, set the name of their shard region.
    /// </summary>
    public string Region { get; set; }

    /// <summary>The number of shards, from 1 to 1,000, and the same on all instances. Default 30.</summary>
    public int Shards { get; set; } = 30;

    /// <summary>
    /// How long a call waits and retries, up to 10 minutes. The default of 30 s is long enough to survive an
    /// instance crash or a disrupted shard move.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How long one run of a handler may take, up to 10 minutes. Default 10 s.</summary>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the answer or refusal for a caller's key is kept, from 2 hours to 10 years. Default 1 day.
    /// </summary>
    public TimeSpan AnswerRetention { get; set; } = TimeSpan.FromDays(1);

    /// <summary>
    /// If true, an erase waits for the aggregate's pending messages, and fails if any remain. If false, the
    /// erase drops them at once, so they are never handled. Default true.
    /// </summary>
    public bool FailEraseIfMessagesPending { get; set; } = true;

    /// <summary>
    /// Is called with an id whose events contradict a snapshot from an actor or an import, and chooses which
    /// to trust. The journal records the choice permanently. By default, calls to such an id fail.
    /// </summary>
    public Func<string, SnapshotChoice> OnSnapshotConflict { get; set; } = _ => SnapshotChoice.Fail;

    internal Dictionary<Type, Pace> Paces { get; } = [];

    /// <summary>
    /// Limits the concurrency and rate of this class's handlers for one type of message or reminder, across
    /// the whole cluster. Excess messages wait in the journal; that uses up neither handler time nor
    /// attempts.
    /// </summary>
    /// <typeparam name="TMessage">A type for which the class has a handler.</typeparam>
    /// <param name="concurrent">The most handlers that run at once; null for any number.</param>
    /// <param name="perSecond">
    /// The maximum number of handlers that start in any second, from 0.0001 to 1,000,000; null for no limit.
    /// The starts are evenly spaced, and reach 90% of this rate.
    /// </param>
    /// <exception cref="ArgumentException">Both limits are null, or one is out of range.</exception>
    public void Limit<TMessage>(int? concurrent = null, double? perSecond = null)
        where TMessage : notnull
    {
        if ((concurrent, perSecond) is (null, null) or ( < 1, _) or (_, not (null or (>= 1e-4 and <= 1e6))))
            throw new ArgumentException(FormattableString.Invariant(
                $"The Limit of {typeof(TMessage).Name} has concurrent '{concurrent}' and perSecond ")
                + FormattableString.Invariant($"'{perSecond}'. Give it concurrent from 1 on, perSecond from ")
                + "0.0001 to 1,000,000, or both.");

        // Truncate from the left, because long type names differ at the end.
        var name = typeof(TMessage).ToString();
        Paces[typeof(TMessage)] = new Pace(
            name[^Math.Min(name.Length, 200)..], concurrent ?? long.MaxValue,
            perSecond is { } rate ? Pace.IntervalOf(rate) : 0);
    }
}
