using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>The settings of one class of aggregates.</summary>
public sealed class AggregateOptions
{
    internal AggregateOptions(string name) => (Region, IdPrefix) = (name, $"{name}-");

    /// <summary>
    /// Precedes an id to make its persistence id, by which views and tools know it. Default: the name and a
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
    /// How long a call waits and retries, up to 10 minutes. The default of 30 s outlasts the crash of an
    /// instance, and a disturbed move of a shard.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How long one run of a handler may take, up to 10 minutes. Default 10 s.</summary>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the answer or refusal for a caller's key is kept, from 2 hours to 10 years. Default 1 day.
    /// </summary>
    public TimeSpan AnswerRetention { get; set; } = TimeSpan.FromDays(1);

    /// <summary>
    /// True lets an erase wait for the pending messages to its aggregate, and fail if one remains. False lets
    /// it drop them at once, and lose their effect. Default true.
    /// </summary>
    public bool FailEraseIfMessagesPending { get; set; } = true;

    /// <summary>
    /// Gets an id whose events contradict a snapshot that an actor or an import has left, and chooses between
    /// them. The journal records the choice for good. By default, the calls of such an id fail.
    /// </summary>
    public Func<string, SnapshotChoice> OnSnapshotConflict { get; set; } = _ => SnapshotChoice.Fail;

    internal Dictionary<Type, Pace> Paces { get; } = [];

    /// <summary>
    /// Limits the handlers of one type of messages or reminders at this class, in the whole cluster. The
    /// others wait in the journal, which counts as neither time nor attempt.
    /// </summary>
    /// <typeparam name="TMessage">A type for which the class has a handler.</typeparam>
    /// <param name="concurrent">The most handlers that run at once; null for any number.</param>
    /// <param name="perSecond">
    /// The most that begin in any second, from 0.0001 to 1,000,000; null for any rate. They are evenly
    /// spread, and reach nine tenths of it.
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

        // The end of a long name tells it from the others.
        var name = typeof(TMessage).ToString();
        Paces[typeof(TMessage)] = new Pace(
            name[^Math.Min(name.Length, 200)..], concurrent ?? long.MaxValue,
            perSecond is { } rate ? Pace.IntervalOf(rate) : 0);
    }
}
