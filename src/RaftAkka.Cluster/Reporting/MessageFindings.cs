using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Lists the paused, failing, parked and overdue messages for the page of an application. The journal counts
/// them and has their errors. The instances add the stack traces of a few.
/// </summary>
/// <param name="survey">What the journal knows.</param>
/// <param name="routes">The classes of aggregates.</param>
/// <param name="reported">The findings of the instances.</param>
internal sealed class MessageFindings(
    JournalSurvey survey, IEnumerable<AggregateRoute> routes, IEnumerable<Finding> reported)
{
    /// <summary>If more messages of a class fail or are parked, they share one entry.</summary>
    public const int SingleMax = 3;

    private const string KeyPrefix = "message/";

    private readonly ILookup<string, Finding> _reported =
        reported.Where(IsOfMessage).ToLookup(finding => QueueOf(finding.Aggregate?.Name, routes));

    /// <summary>The number of failing messages in the entries.</summary>
    public long Failing => Queues.Sum(CountFailing);

    /// <summary>The number of overdue messages in the entries.</summary>
    public long Overdue => OverdueQueues.Sum(queue => queue.Count);

    private IEnumerable<string> Queues =>
        survey.Deliveries.Queues.Select(counts => counts.Queue).Union(_reported.Select(same => same.Key));

    // A class whose overdue messages all fail needs no second entry.
    private IEnumerable<OverdueQueue> OverdueQueues => survey.Overdue.Queues.Where(queue =>
        queue.Count > CountFailing(queue.Oldest[0].Queue) || !queue.Oldest.TrueForAll(IsFailing));

    /// <summary>The key of a failing message's or reminder's finding.</summary>
    public static string KeyOf(StoredReminder message) => $"{KeyPrefix}{message.Token:x}/{message.Due:x}";

    public static bool IsOfMessage(Finding finding) =>
        finding.Key.StartsWith(KeyPrefix, StringComparison.Ordinal);

    public IEnumerable<Finding> All() =>
    [
        .. DeliveryFindings.OfPauses(survey.Deliveries),
        .. Queues.SelectMany(queue => Entries(queue, "failing", CountsOf(queue).Failing, FailingOf(queue))),
        .. Queues.SelectMany(queue => Entries(queue, "parked", CountsOf(queue).Parked, ParkedOf(queue))),
        .. OverdueQueues.Select(OfOverdue),
    ];

    private static string QueueOf(string? name, IEnumerable<AggregateRoute> routes) =>
        $"{routes.FirstOrDefault(route => route.Name == name)?.Region ?? name}/";

    // Until its servers are upgraded, the journal counts no messages, and only the instances know about a
    // few.
    private static List<Finding> Entries(string queue, string state, long counted, List<Finding> known)
    {
        var count = Math.Max(counted, known.Count);
        if (count == known.Count && count <= SingleMax) return known;

        var (name, first) = (queue.TrimEnd('/'), known.FirstOrDefault());
        var lines = known.Select(one => $"{one.Title}. {one.Text}");
        var rest = count > known.Count ? $"… and {count - known.Count} more." : "";
        var title = $"{(counted < count ? "At least " : "")}{count} {(count == 1 ? "message" : "messages")} "
            + $"for '{MessageText.Line(name)}' {(count == 1 ? "is" : "are")} {state}";
        return
        [
            new($"{state}/{queue}", title, first is null ? "" : $"One of them: {lines.First()}")
            {
                Commands = MessageAdvice.ForAll(name, state),
                Details = string.Join("\n\n", lines.Append(rest).Append(first?.Details).Where(IsText)),
                Aggregate = first?.Aggregate,
            },
        ];

        static bool IsText(string? text) => !string.IsNullOrEmpty(text);
    }

    private QueueCounts CountsOf(string queue) =>
        survey.Deliveries.Queues.Find(counts => counts.Queue == queue) ?? new(queue, 0, 0, 0);

    private long CountFailing(string queue) => Math.Max(CountsOf(queue).Failing, FailingOf(queue).Count);

    private bool IsFailing(StoredReminder message) => message.Status is { IsFailing: true }
        || _reported[message.Queue].Any(one => one.Key == KeyOf(message));

    private List<Finding> FailingOf(string queue) =>
    [
        .. _reported[queue].UnionBy(
            survey.Troubled.Where(one => one.Queue == queue && one.Status is { IsFailing: true })
                .Select(one => OfStored(one, KeyOf(one), "failing")),
            finding => finding.Key),
    ];

    private List<Finding> ParkedOf(string queue) =>
    [
        .. survey.Troubled.Where(one => one.Queue == queue && one.Status is { IsParked: true })
            .Select(one => OfStored(one, $"parked-{KeyOf(one)}", "parked")),
    ];

    private Finding OfStored(StoredReminder message, string key, string state)
    {
        var noun = MessageKeys.IsMessage(message.Key) ? "message" : "reminder";
        var error = message.Status is { Error: not "" } status
            ? $"Its last error was {AgeOf(status.ErrorTime)} ago: {MessageText.Line(status.Error)}"
            : "It has no error.";
        return new(
            key, $"A {noun} to \"{MessageText.Line(message.Recipient)}\" is {state}",
            $"It was due {AgeOf(message.Due)} ago. {error}")
        {
            Commands = MessageAdvice.For(message),
            Aggregate = AggregateRoute.RecipientOf(routes, message).Link,
        };
    }

    private Finding OfOverdue(OverdueQueue queue)
    {
        var finding = JournalFindings.OfQueue(queue, survey);
        return finding with
        {
            Title = finding.Title + (queue.Oldest.Exists(IsFailing) ? ", counting the failing ones" : ""),
            Details = string.Join('\n', queue.Oldest.Select(one =>
                $"To \"{MessageText.Line(one.Recipient)}\" with the key \"{MessageText.Line(one.Key)}\": due "
                + $"{AgeOf(one.Due)} ago, attempts: {one.CountedAttempts}")),
            Aggregate = AggregateRoute
                .RecipientOf(routes, queue.Oldest.Find(one => !IsFailing(one)) ?? queue.Oldest[0]).Link,
        };
    }

    private string AgeOf(long ticks) => JournalFindings.Age(survey.At.UtcTicks - ticks);
}
