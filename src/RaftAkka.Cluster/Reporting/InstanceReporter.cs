using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reporting;

/// <summary>Collects this instance's report from the sources of its health checks.</summary>
/// <param name="system">The application's actor system.</param>
/// <param name="server">The id of its journal's server; null if it is a client.</param>
internal sealed class InstanceReporter(ActorSystem system, ServerId? server)
{
    /// <summary>The checks end within about this time, even if the journal does not answer.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private static readonly ProblemCode OfView = new(EventConsumer.View);

    private string Name => server?.WithoutGeneration().Value
        ?? $"{Environment.MachineName}:{Akka.Cluster.Cluster.Get(system).SelfAddress.Port}";

    public async Task<InstanceReport> ReportAsync()
    {
        using var limit = new CancellationTokenSource(Timeout);
        var consumers = NodeRuntime.Of(system).Health.Consumers.ToList();
        var health = Readiness.PeekAsync(system, limit.Token);
        var others = await Task.WhenAll([
            .. LocalRegions.Of(system)
                .Select(region => TryAsync(() => AggregateFindings.OfAsync(region, limit.Token))),
            .. consumers.Select(consumer => TryAsync(() => FindAsync(consumer, limit.Token))),
        ]).ConfigureAwait(false);
        var listsView = others.SelectMany(found => found).Any(IsOfView);
        var own = await TryAsync(async () => FindingsOf(await health.ConfigureAwait(false), listsView))
            .ConfigureAwait(false);
        var isReady = health.IsCompletedSuccessfully && (await health.ConfigureAwait(false)).IsReady;
        var findings = others.SelectMany(found => found).Select(finding => !isReady && IsOfView(finding)
            ? finding with { Text = $"{finding.Text} The instance is not ready." }
            : finding);
        return new InstanceReport(
            Name, ProgramVersion.Current, isReady, [.. own, .. findings],
            [.. consumers.Select(consumer => consumer.Key)]);

        bool IsOfView(Finding finding) =>
            consumers.Exists(consumer => consumer.Kind == EventConsumer.View && consumer.Key == finding.Key);
    }

    private static async Task<List<Finding>> FindAsync(EventConsumer consumer, CancellationToken token) =>
        await consumer.CheckAsync(token).ConfigureAwait(false) is { Status: not HealthStatus.Healthy } result
            ? [new(consumer.Key, $"The {consumer.Kind} '{consumer.Name}' has a problem",
                $"{result.Description}")]
            : [];

    // One check that fails must not hide the problems that the others have found.
    private static async Task<List<Finding>> TryAsync(Func<Task<List<Finding>>> find)
    {
        try
        {
            return await find().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            return [new("check", "A check has failed", $"{e.GetType().Name}: {Outcome.ReasonOf(e)}")];
        }
    }

    // A view with a problem has an entry of its own, so its effect on readiness gets no second one.
    private List<Finding> FindingsOf(ProblemReport report, bool listsView)
    {
        var obstacles = report.Problems
            .Where(problem => problem.Severity > ProblemSeverity.Degraded)
            .Where(problem => !listsView || problem.Code != OfView).ToList();
        var warnings = report.Problems
            .Where(problem => problem.Severity == ProblemSeverity.Degraded && problem.Code != OfView)
            .GroupBy(problem => problem.Code.Name)
            .Select(same => new Finding($"health/{same.Key}", $"The check '{same.Key}' warns", Join(same)));
        return obstacles.Count == 0
            ? [.. warnings]
            : [new($"not-ready/{Name}", $"The instance {Name} is not ready", Join(obstacles)), .. warnings];

        static string Join(IEnumerable<Problem> all) => string.Join(' ', all.Select(one => one.Text));
    }
}
