using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// The problems that only the journal knows, such as those of a silent or older instance. They are for the
/// page of an application, so they have ids and errors.
/// </summary>
internal sealed class StoredFindings(JournalSurvey survey, IEnumerable<AggregateRoute> routes)
{
    /// <param name="reported">The keys of the instances' findings.</param>
    /// <param name="judged">The projections and views whose lag an instance compares with its limit.</param>
    public IEnumerable<Finding> Beyond(HashSet<string> reported, HashSet<string> judged)
    {
        foreach (var finding in DeliveryFindings.Of(survey.Deliveries)) yield return finding;
        foreach (var message in survey.Parked) yield return OfParked(message);

        var consumers = survey.Projections
            .Select(one => (Finding: JournalFindings.OfProjection(one), Errors: ErrorsOf(one)))
            .Concat(survey.Views.GroupBy(copy => copy.View).Select(view =>
                (Finding: JournalFindings.OfView([.. view], survey.At), Errors: ErrorsOf(view))));
        foreach (var (finding, errors) in consumers)
        {
            if (finding is null || reported.Contains(finding.Key)) continue;
            if (errors is [] && judged.Contains(finding.Key)) continue;

            yield return
                finding with { Text = string.Join(' ', MessageText.Lines(errors).Append(finding.Text)) };
        }

        foreach (var (count, oldest) in survey.Overdue.Queues)
        {
            var rest = oldest.FindAll(one => !reported.Contains(AggregateFindings.KeyOf(one)));
            if (rest is not []) yield return OfQueue(new(count - oldest.Count + rest.Count, rest), oldest);
        }
    }

    /// <summary>Empty unless the key is that of a failing projection, whose check gives no advice.</summary>
    public string AdviceFor(string key) => survey.Projections.FirstOrDefault(one =>
        EventConsumer.KeyOf(EventConsumer.Projection, one.Name) == key && one.Failures.Count > 0) is { } stuck
        ? "Mend the cause, and it continues by itself. To skip an event for good, run "
            + $"'raftakka-journal projections skip {stuck.Name} OFFSET'."
        : "";

    private static List<string> ErrorsOf(ProjectionStatus projection) =>
        [.. projection.Failures.Select(ProjectionText.AsSentence)];

    private List<string> ErrorsOf(IEnumerable<ListedCopy> copies) =>
    [
        .. copies.Where(copy => !copy.Report.IsSilentAt(survey.At.UtcTicks))
            .Select(copy => copy.Report.Failure).Where(failure => failure is not "").Distinct(),
    ];

    private static string NounOf(StoredReminder one) =>
        MessageKeys.IsMessage(one.Key) ? "message" : "reminder";

    private string LastErrorOf(StoredReminder one) => one.Status is { Error: not "" } status
        ? $"Its last error was {JournalFindings.Age(survey.At.UtcTicks - status.ErrorTime)} ago: "
            + MessageText.Line(status.Error)
        : "It has no error.";

    private Finding OfParked(StoredReminder message) => new(
        $"parked-{AggregateFindings.KeyOf(message)}",
        $"A {NounOf(message)} to \"{MessageText.Line(message.Recipient)}\" is parked",
        $"It was due {JournalFindings.Age(survey.At.UtcTicks - message.Due)} ago. {LastErrorOf(message)}")
    {
        Commands = MessageAdvice.For(message),
        Aggregate = AggregateRoute.RecipientOf(routes, message).Link,
    };

    private Finding OfQueue(OverdueQueue rest, List<StoredReminder> all)
    {
        var finding = JournalFindings.OfQueue(rest, survey);
        return finding with
        {
            Title = rest.Oldest.Count < all.Count ? $"{finding.Title}, besides those above" : finding.Title,
            Details = string.Join('\n', rest.Oldest.Select(one =>
                $"To \"{MessageText.Line(one.Recipient)}\" with the key \"{MessageText.Line(one.Key)}\": due "
                + $"{JournalFindings.Age(survey.At.UtcTicks - one.Due)} ago, attempts: {one.CountedAttempts}"
                + (one.Status is { IsFailing: true }
                    ? $"\n{LastErrorOf(one)}\n{MessageAdvice.Command("messages retry", one)}"
                    : ""))),
            Commands = rest is { Count: 1, Oldest: [{ Status.IsFailing: true } only] }
                ? MessageAdvice.For(only)
                : [],
            Aggregate = AggregateRoute.RecipientOf(routes, rest.Oldest[0]).Link,
        };
    }
}
