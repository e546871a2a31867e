using Cronos;
using RaftAkka.Cluster.Aggregates;

namespace Wallets;

public interface IReports
{
    Task StartAsync(DateOnly day, CancellationToken token);
}

public sealed record StartNights : ICommand;
public sealed record NightDue(DateOnly Day);
public sealed record RunReport(DateOnly Day);

public sealed record NightsStarted;

public sealed record Nights(bool HaveStarted);

public sealed class NightlyReport : Aggregate<Nights>
{
    private static readonly CronExpression Cron = CronExpression.Parse("30 2 * * *");
    private static readonly TimeZoneInfo Zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    public NightlyReport(IReports reports) : base(new Nights(HaveStarted: false))
    {
        // A second start must not replace the reminder, which may be overdue after an outage.
        Handle<StartNights>((nights, _, context) => nights.HaveStarted
            ? NoChanges
            : ScheduleNext(Store(new NightsStarted()), context.Now));

        // The job is a message of its own, so its failure does not hold up the schedule.
        HandleMessage<NightDue>((_, due, context) =>
            ScheduleNext(Send<NightlyReport>(context.Id, new RunReport(due.Day)), context.Now));
        HandleMessageAsync<RunReport>(async (_, run, context) =>
        {
            await reports.StartAsync(run.Day, context.CancellationToken);
            return NoChanges;
        });
    }

    private static Changes ScheduleNext(Changes changes, DateTimeOffset now)
    {
        var next = Cron.GetNextOccurrence(now, Zone)!.Value;
        return changes.ScheduleReminder("night", new NightDue(DateOnly.FromDateTime(next.DateTime)), next);
    }

    protected override Nights Apply(Nights state, object stored) => stored switch
    {
        NightsStarted => new Nights(HaveStarted: true),
        _ => throw new NotSupportedException($"A nightly report cannot apply a {stored.GetType().Name}."),
    };
}
