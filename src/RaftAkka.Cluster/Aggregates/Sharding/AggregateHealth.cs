using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Queries;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>The kinds of problems that a class of aggregates can have at one instance.</summary>
internal enum AggregateProblem
{
    Unreachable,
    SlowHandler,
    SlowLoad,
    MoreSlowHandlers,
    TimedOutHandler,
    NotLoaded,
    Overloaded,
}

/// <summary>
/// Reports what is stuck at this instance. It never reports Unhealthy, because other aggregates still work.
/// </summary>
internal sealed class AggregateHealth(AggregateHost host) : IHealthCheck
{
    public const string Name = "raft-aggregates";

    private const int SlowMax = 3;

    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan JournalTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The problems of a class that this instance can detect without querying the journal.</summary>
    /// <returns><c>Id</c> is set only for a handler or a load that is still running.</returns>
    public static IEnumerable<(AggregateProblem Kind, string? Id, string Text)> ProblemsOf(
        AggregateRegion region)
    {
        var warnings = region.Services.Warnings;
        var atHome = region.Shards.SelectMany(shard => shard.FindSlowerThan(Slow)).ToList();
        var ofCopies = region.Caller.Local?.FindSlowerThan(Slow) ?? [];
        var slow = atHome.Take(SlowMax).Concat(ofCopies.Take(SlowMax)).ToList();
        var more = atHome.Count + ofCopies.Count - slow.Count is > 0 and var count
            ? $"More handlers or loads of '{region.Services.Type.Name}' have run for {Slow.TotalSeconds:0} s "
                + $"or longer: {count} at this instance."
            : null;
        (AggregateProblem Kind, string? Id, string? Text)[] all =
        [
            (AggregateProblem.Unreachable, null, region.Obstacle),
            (AggregateProblem.Unreachable, null, region.MissingHomes.Problem),
            .. slow.Select(one => (
                one.IsLoad ? AggregateProblem.SlowLoad : AggregateProblem.SlowHandler,
                (string?)one.Id, (string?)one.Text)),
            (AggregateProblem.MoreSlowHandlers, null, more),
            (AggregateProblem.TimedOutHandler, null, warnings.FindRecent(LogId.AggregateHandlerHangs)),
            (AggregateProblem.NotLoaded, null, warnings.FindRecent(LogId.AggregateNotLoaded)),
            (AggregateProblem.Overloaded, null, warnings.FindRecent(LogId.AggregatesOverloaded)),
        ];
        return all.Where(one => one.Text is not null).Select(one => (one.Kind, one.Id, one.Text!));
    }

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (!host.Regions.IsCompleted)
            return HealthCheckResult.Degraded(
                "The aggregates have not started. They start with the host, and need WithRaftCluster.");

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(JournalTimeout);
        var problems = new List<string?>();
        List<AggregateRegion> regions = [.. (await host.Regions.ConfigureAwait(false)).Values];
        foreach (var region in regions)
        {
            problems.AddRange(ProblemsOf(region).Select(problem => problem.Text));
            problems.Add(await FindFailingMessageAsync(region, limit.Token).ConfigureAwait(false));
        }

        problems.Add(await FindParkedOrPausedAsync(regions, limit.Token).ConfigureAwait(false));
        return string.Join(' ', problems.OfType<string>().Distinct()) is not "" and var text
            ? HealthCheckResult.Degraded(text)
            : HealthCheckResult.Healthy("No aggregate of this instance hangs, fails or is overloaded.");
    }

    private static async Task<string?> FindParkedOrPausedAsync(
        List<AggregateRegion> regions, CancellationToken token)
    {
        if (regions is []) return null;

        try
        {
            var (pauses, queues) =
                await RaftReminders.Get(regions[0].System).Deliveries.ReadAsync(token).ConfigureAwait(false);
            var own = regions.Select(region => region.Services.Type.Options.Region).ToHashSet();
            return DeliveryFindings.TextOf(new(
                pauses with { Classes = [.. pauses.Classes.Where(own.Contains)] },
                queues.FindAll(one => own.Contains(DeliveryFindings.RegionOf(one.Queue)))));
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e))
        {
            return null;   // The check of reminders asks the same, and reports a journal that is silent.
        }
    }

    private static async Task<string?> FindFailingMessageAsync(
        AggregateRegion region, CancellationToken token)
    {
        try
        {
            return await region.Services.FailingMessages.FindPendingAsync(token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            return $"The journal did not tell whether a failed message is pending: {Outcome.ReasonOf(e)}";
        }
    }
}
