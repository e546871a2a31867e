using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// The status of a journal's messages, projections and views. It contains ids and exception texts.
/// </summary>
/// <param name="At">The time by the reader's clock.</param>
/// <param name="Overdue">The overdue messages and reminders.</param>
/// <param name="Projections">All projections.</param>
/// <param name="Views">The last report of each copy of each view.</param>
internal sealed record JournalSurvey(
    DateTimeOffset At, OverdueList Overdue, IReadOnlyList<ProjectionStatus> Projections,
    IReadOnlyList<ListedCopy> Views)
{
    /// <summary>What the reader's role may not list, such as <c>views</c>.</summary>
    public IReadOnlyList<string> Refused { get; init; } = [];

    /// <summary>The skips of all views.</summary>
    public IReadOnlyList<ListedSkip> Skips { get; init; } = [];

    /// <summary>The pauses, and the numbers of failing and parked messages.</summary>
    public Deliveries Deliveries { get; init; } = DeliveryReader.Nothing;

    /// <summary>Some of the failing and parked messages.</summary>
    public IReadOnlyList<StoredReminder> Troubled { get; init; } = [];

    /// <summary>Notes on what the survey may have missed. They are informational, not problems.</summary>
    public IEnumerable<string> Limits()
    {
        if (Refused is not [])
            yield return $"This certificate may not list all {string.Join(", ", Refused)}, so their problems "
                + "may be missing. That takes the role 'read' without 'keys'.";
        if (!Overdue.IsComplete && !Refused.Contains(JournalSurveyor.Reminders))
            yield return "Only the next messages and reminders were searched, so more may be overdue.";
    }
}

/// <summary>Reads a <see cref="JournalSurvey"/>, with bounded work. Make one call at a time.</summary>
internal sealed class JournalSurveyor(JournalClient journal, TimeProvider clock)
{
    public const string Reminders = "reminders";

    /// <summary>
    /// The same threshold as in the reminders' health check and in the default of <c>MaxLag</c>.
    /// </summary>
    public static readonly TimeSpan LatenessMax = TimeSpan.FromMinutes(1);

    // Report only from the third attempt on, because a failover can cause a second one.
    private const int AttemptsMin = 3;
    private const int TroubledQueuesMax = 5;

    // Servers log what they refuse, so a refused query is not repeated for this time.
    private static readonly TimeSpan RefusalMemory = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, long> _forbiddenAt = [];
    private DeliveryReader? _deliveries;

    /// <summary>How many failing and parked messages of each class it reads.</summary>
    public int TroubledMax { get; init; }

    /// <summary>The queues that a role which is limited to some names may search.</summary>
    public Func<string[]> OwnQueues { get; init; } = () => [];

    /// <summary>
    /// The maximum back-off, which bounds how far ahead a reminder's next attempt can be; null if unknown.
    /// </summary>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>
    /// Whether an exception from <see cref="ReadAsync"/> comes from the journal or the network.
    /// </summary>
    public static bool IsFailure(Exception e) =>
        e is RaftClientException or OperationCanceledException or InvalidOperationException
            or InvalidDataException;

    public async Task<JournalSurvey> ReadAsync(DateTimeOffset now, CancellationToken token)
    {
        var end = MaxBackoff is { } backoff ? (Int128)now.UtcTicks + backoff.Ticks + 1 : Int128.MaxValue;
        var query = new ListOverdue(
            (now - LatenessMax).UtcTicks, AttemptsMin, (long)Int128.Min(end, StoredReminder.TicksMax));
        var refused = new List<string>();
        var overdue = await TryAsync(Reminders, refused, () => journal.QueryAsync(query, token))
            .ConfigureAwait(false);
        overdue ??= await TryAsync("own", refused: [], () => FindOldestAsync(OwnQueues(), query, token))
            .ConfigureAwait(false);
        var client = new ProjectionClient(() => journal);
        var projections = await TryAsync("projections", refused, () => client.ListAsync(token))
            .ConfigureAwait(false);
        var views = await TryAsync("views", refused, () => journal.ListViewsAsync(token))
            .ConfigureAwait(false);
        var skips = await journal.ListSkipsAsync(views?.Marks.SkipRevision ?? 0, token).ConfigureAwait(false);
        _deliveries ??= new(journal, clock, OwnQueues);
        var deliveries = await _deliveries.ReadAsync(token).ConfigureAwait(false);
        var troubled = await Task.WhenAll(deliveries.Queues
            .Where(one => one.Failing + one.Parked > 0 && TroubledMax > 0).Take(TroubledQueuesMax)
            .Select(one => _deliveries.FindTroubledAsync(one.Queue, TroubledMax, token)))
            .ConfigureAwait(false);
        return new JournalSurvey(now, overdue ?? new([], false), projections ?? [], views?.Copies ?? [])
        {
            Refused = refused,
            Skips = skips,
            Deliveries = deliveries,
            Troubled = [.. troubled.SelectMany(some => some)],
        };
    }

    private bool IsRecent(long time) => clock.GetElapsedTime(time) < RefusalMemory;

    private async Task<T?> TryAsync<T>(string what, List<string> refused, Func<Task<T>> read) where T : class
    {
        try
        {
            if (!_forbiddenAt.TryGetValue(what, out var then) || !IsRecent(then))
                return await read().ConfigureAwait(false);
        }
        catch (NotPermittedException)
        {
            _forbiddenAt[what] = clock.GetTimestamp();
        }

        refused.Add(what);
        return null;
    }

    private async Task<OverdueList> FindOldestAsync(
        string[] prefixes, ListOverdue query, CancellationToken token)
    {
        var found = await Task.WhenAll(prefixes.Select(prefix =>
            journal.QueryAsync(new FindOldestReminder(Encoding.UTF8.GetBytes(prefix), query.Before), token)))
            .ConfigureAwait(false);
        var overdue = found.SelectMany(oldest => oldest).Where(query.Includes);
        return new OverdueList([.. overdue.Select(one => new OverdueQueue(1, [one]))], IsComplete: false);
    }
}
