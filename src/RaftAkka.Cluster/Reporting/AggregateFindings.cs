using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.UserCode;

namespace RaftAkka.Cluster.Reporting;

/// <summary>The problems of one class of aggregates at this instance, for the live page.</summary>
internal static class AggregateFindings
{
    // The journal counts the others.
    private const int MessagesMax = 3;
    private const int TraceLengthMax = 4_000;

    /// <summary>The key of a pending message's or reminder's finding.</summary>
    public static string KeyOf(StoredReminder message) => $"message/{message.Token:x}/{message.Due:x}";

    public static async Task<List<Finding>> OfAsync(AggregateRegion region, CancellationToken token)
    {
        var name = region.Services.Type.Name;
        var findings = AggregateHealth.ProblemsOf(region).GroupBy(problem => problem.Kind).Select(same =>
            new Finding(
                $"aggregates/{name}/{same.Key}", TitleOf(same.Key, name),
                MessageText.Line(string.Join(' ', same.Select(problem => problem.Text))))).ToList();
        try
        {
            await foreach (var failed in region.Services.FailingMessages.ListPendingAsync(token)
                .Take(MessagesMax).ConfigureAwait(false))
                findings.Add(OfMessage(region, failed.Failure, failed.Pending));
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e))
        {
            findings.Add(JournalFindings.OfFailure(e));
        }

        return findings;
    }

    private static string TitleOf(AggregateProblem kind, string name) => kind switch
    {
        AggregateProblem.SlowHandler => $"A handler of '{name}' hangs",
        AggregateProblem.NotLoaded => $"An aggregate of '{name}' cannot be loaded",
        AggregateProblem.Overloaded => $"The aggregates of '{name}' are overloaded",
        _ => $"Some calls cannot reach the aggregates of '{name}'",
    };

    private static Finding OfMessage(AggregateRegion region, MessageFailure failure, StoredReminder pending)
    {
        var (type, id) = (region.Services.Type, pending.Recipient[pending.Queue.Length..]);
        var what = MessageKeys.IsMessage(pending.Key)
            ? $"message {failure.Name} from \"{MessageText.Line(pending.Writer ?? "")}\""
            : $"reminder \"{MessageText.Line(pending.Key)}\"";
        var age = JournalFindings.Age(region.Services.Instance.Now().UtcTicks - pending.Due);
        var lines = failure.Cause is { } cause ? $"{UserFailure.Printable(cause)}".Split('\n') : [];
        var trace = string.Join('\n', lines.Select(line => MessageText.Line(line.TrimEnd())));
        return new Finding(
            KeyOf(pending), $"The {type.Describe(id)} cannot handle the {what}",
            $"{failure.Reason} It was due {age} ago, and comes again after attempt {pending.Attempts}.")
        {
            Details = $"{trace[..Math.Min(trace.Length, TraceLengthMax)]}\n\n{failure.Text}".TrimStart(),
            Aggregate = new(type.Name, id),
        };
    }
}
