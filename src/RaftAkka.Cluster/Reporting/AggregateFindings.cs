using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.UserCode;

namespace RaftAkka.Cluster.Reporting;

/// <summary>The problems of one class of aggregates at this instance, for the live page.</summary>
internal static class AggregateFindings
{
    private const int TraceLengthMax = 4_000;

    public static async Task<List<Finding>> OfAsync(AggregateRegion region, CancellationToken token)
    {
        var findings = AggregateHealth.ProblemsOf(region)
            .GroupBy(problem => (problem.Kind, problem.Id), problem => problem.Text)
            .Select(same => OfProblem(region.Services.Type, same.Key.Kind, same.Key.Id, same)).ToList();
        try
        {
            await foreach (var failed in region.Services.FailingMessages.ListPendingAsync(token)
                .Take(MessageFindings.SingleMax).ConfigureAwait(false))
                findings.Add(OfMessage(region, failed.Failure, failed.Pending));
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e))
        {
            findings.Add(JournalFindings.OfFailure(e));
        }

        return findings;
    }

    private static Finding OfProblem(
        AggregateType type, AggregateProblem kind, string? id, IEnumerable<string> sentences)
    {
        var finding = new Finding(
            $"aggregates/{type.Name}/{kind}/{id}", TitleOf(kind, type.Name),
            MessageText.Line(string.Join(' ', sentences)));
        if (id is null) return finding;

        var advice = kind == AggregateProblem.SlowLoad
            ? "A load waits for the journal, and then runs Apply for each event since the last snapshot."
            : "Check what that code waits for. A handler counts as failed after "
                + $"{JournalFindings.Age(type.Options.HandlerTimeout.Ticks)}, its HandlerTimeout.";
        return finding with { Text = $"{finding.Text} {advice}", Aggregate = new(type.Name, id) };
    }

    private static string TitleOf(AggregateProblem kind, string name) => kind switch
    {
        AggregateProblem.SlowHandler => $"A handler of '{name}' hangs",
        AggregateProblem.SlowLoad => $"An aggregate of '{name}' loads slowly",
        AggregateProblem.MoreSlowHandlers => $"More handlers or loads of '{name}' are slow",
        AggregateProblem.TimedOutHandler => $"A handler of '{name}' has timed out",
        AggregateProblem.NotLoaded => $"An aggregate of '{name}' cannot be loaded",
        AggregateProblem.Overloaded => $"The aggregates of '{name}' are overloaded",
        _ => $"Some calls cannot reach the aggregates of '{name}'",
    };

    private static Finding OfMessage(AggregateRegion region, MessageFailure failure, StoredReminder pending)
    {
        var (type, id) = (region.Services.Type, pending.Recipient[pending.Queue.Length..]);
        var routes = AggregateRoute.AllOf(region.System);
        var what = MessageKeys.IsMessage(pending.Key)
            ? $"message {failure.Name} from {AggregateRoute.SenderOf(routes, pending).Text}"
            : $"reminder \"{MessageText.Line(pending.Key)}\"";
        var now = region.Services.Instance.Now().UtcTicks;
        var when = pending.Status switch
        {
            { IsPaused: true } => "after the pause",
            { Step: LaneStep.Waiting } => "when its limit allows",
            _ => $"in {JournalFindings.Age(pending.Next - now)}",
        };
        var lines = failure.Cause is { } cause ? $"{UserFailure.Printable(cause)}".Split('\n') : [];
        var trace = string.Join('\n', lines.Select(line => MessageText.Line(line.TrimEnd())));
        return new Finding(
            MessageFindings.KeyOf(pending), $"The {type.Describe(id)} cannot handle the {what}",
            $"{failure.Reason} It was due {JournalFindings.Age(now - pending.Due)} ago. Attempt "
            + $"{(pending.Status?.Failures ?? pending.Attempts) + 1} comes {when}.")
        {
            Commands = MessageAdvice.For(pending),
            Details = $"{failure.Text}\n\n{trace[..Math.Min(trace.Length, TraceLengthMax)]}".TrimEnd(),
            Aggregate = new(type.Name, id),
        };
    }
}
