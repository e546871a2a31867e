using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Describes the problems in a <see cref="JournalSurvey"/> for readers without a login: with counts, ages and
/// the names of regions, projections and views, but with no id, key, exception or content.
/// </summary>
internal static class JournalFindings
{
    public static IEnumerable<Finding> Of(JournalSurvey survey) =>
    [
        .. DeliveryFindings.Of(survey.Deliveries),
        .. survey.Overdue.Queues.Where(IsOfRegion).Select(queue => OfQueue(queue, survey)),
        .. OfActors([.. survey.Overdue.Queues.Where(queue => !IsOfRegion(queue))], survey),
        .. survey.Projections.Select(OfProjection).OfType<Finding>(),
        .. survey.Views.GroupBy(copy => copy.View).Select(view => OfView([.. view], survey.At))
            .OfType<Finding>(),
    ];

    /// <param name="cause">
    /// Its message is safe to show, because a survey's queries contain no user data.
    /// </param>
    public static Finding OfFailure(Exception cause) => new(
        "journal", "The journal has not told its problems",
        cause is OperationCanceledException
            ? "It has not answered in time."
            : MessageText.Line(cause.Message));

    /// <summary>
    /// For a named actor's queue, the finding contains the actor's name, so show it only after a login.
    /// </summary>
    public static Finding OfQueue(OverdueQueue queue, JournalSurvey survey)
    {
        var name = MessageText.Line(queue.Oldest[0].Queue);
        return OfOverdue(queue, survey, name, recipients: $"'{name.TrimEnd('/')}'");
    }

    /// <summary>Null if the projection has no problem.</summary>
    public static Finding? OfProjection(ProjectionStatus status)
    {
        var state = JournalPanels.StateOf(status);
        if (state is "current" || (state is "behind" && status.Lag <= JournalSurveyor.LatenessMax))
            return null;

        return new Finding(
            EventConsumer.KeyOf(EventConsumer.Projection, status.Name),
            $"The projection '{status.Name}' is {state}",
            $"It is at offset {status.Offset} of {status.LastOffset}, with a lag of {Age(status.Lag.Ticks)}. "
            + (state is "failing" ? "'raftakka-journal projections list' shows the event and its error."
                : state is "paused" ? $"'raftakka-journal projections resume {status.Name}' lets it continue."
                : "Check that an instance runs it."));
    }

    /// <summary>Null if no running copy of the view has a problem.</summary>
    public static Finding? OfView(List<ListedCopy> copies, DateTimeOffset now)
    {
        var running = copies.FindAll(copy => !copy.Report.IsSilentAt(now.UtcTicks));
        var stuck = running.FindAll(copy => copy.Report is { Failure.Length: > 0 }
            || (copy.Report.IsBuilt && copy.Report.LagTicks > JournalSurveyor.LatenessMax.Ticks));
        if (stuck is not [{ View: var name }, ..]) return null;

        var isFailing = stuck.Exists(copy => copy.Report.Failure.Length > 0);
        return new Finding(
            EventConsumer.KeyOf(EventConsumer.View, name),
            $"The view '{name}' is {(isFailing ? "failing" : "behind")} on {stuck.Count} of {running.Count} "
            + "instances",
            $"Its longest lag is {Age(stuck.Max(copy => copy.Report.LagTicks))}. "
            + "'raftakka-journal views list' shows each instance, with its error.");
    }

    /// <summary>Formats a duration in ticks, in the most readable unit.</summary>
    public static string Age(long ticks) => new TimeSpan(Math.Max(ticks, 0)) switch
    {
        { TotalMinutes: < 2 } time => $"{(long)time.TotalSeconds} s",
        { TotalHours: < 2 } time => $"{(long)time.TotalMinutes} min",
        { TotalDays: < 2 } time => $"{(long)time.TotalHours} h",
        var time => $"{(long)time.TotalDays} days",
    };

    private static bool IsOfRegion(OverdueQueue queue) => queue.Oldest[0].Queue.EndsWith('/');

    // Merges all named actors into one finding without names, because a name may contain a user's id.
    private static IEnumerable<Finding> OfActors(List<OverdueQueue> queues, JournalSurvey survey)
    {
        if (queues.Select(queue => queue.Oldest[0]).MinBy(one => one.Due) is { } oldest)
            yield return OfOverdue(new(queues.Sum(one => one.Count), [oldest]), survey, "", "named actors");
    }

    private static Finding OfOverdue(OverdueQueue queue, JournalSurvey survey, string name, string recipients)
    {
        var (oldest, isOne) = (queue.Oldest[0], queue.Count == 1);
        var what = !isOne ? "messages or reminders"
            : MessageKeys.IsMessage(oldest.Key) ? "message"
            : "reminder";
        return new Finding(
            $"overdue/{name}",
            $"{(survey.Overdue.IsComplete ? "" : "At least ")}{queue.Count} {what} for {recipients} "
            + $"{(isOne ? "is" : "are")} overdue",
            $"{(isOne ? "It" : "The oldest")} was due {Age(survey.At.UtcTicks - oldest.Due)} ago, and "
            + (oldest.CountedAttempts == 0
                ? "no instance has tried to deliver it. Check that an instance runs its recipient."
                : $"is not handled after attempt {oldest.CountedAttempts}.")
            + (MessageKeys.IsMessage(oldest.Key) || oldest.Status is { IsFailing: true }
                ? $" `{MessageAdvice.List(name.TrimEnd('/'))}` lists the pending messages with their errors."
                : $" '{$"raftakka-journal reminders {name}".TrimEnd()}' lists all that are pending."));
    }
}
