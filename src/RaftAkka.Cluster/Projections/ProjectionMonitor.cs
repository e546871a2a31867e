using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Queries;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Manages a projection on one node: registers it, keeps its workers alive, and measures its lag.
/// </summary>
internal sealed class ProjectionMonitor(ActorSystem system, ProjectionPlan plan)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentDictionary<ProjectionMonitor, ProjectionStatus> Latest = new();
    private static readonly Meter Meter = NewMeter();

    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WorkerHost _workers = new(system, plan);
    private readonly ProjectionRegistration _registration = new(plan);

    public ProjectionPlan Plan => plan;

    /// <summary>
    /// Describes a name collision that keeps its workers from running on this node; null if there is none.
    /// </summary>
    public string? Collision { get; init; }

    /// <summary>Ends after the first attempt to register.</summary>
    public Task Tried => _tried.Task;

    /// <summary>Why the last periodic check failed; null if it succeeded.</summary>
    public Exception? Failure { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        GC.KeepAlive(Meter);
        try
        {
            for (; ; await plan.DelayAsync(Interval, stop).ConfigureAwait(false))
            {
                try
                {
                    var status = await RegisterAsync(stop).ConfigureAwait(false);
                    if (Collision is null)
                        await _workers.KeepAsync(status.Workers, stop).ConfigureAwait(false);
                    (Latest[this], Failure) = (status, null);
                }
                catch (Exception e) when (!stop.IsCancellationRequested)
                {
                    if (e.GetType() != Failure?.GetType() && e is not ReleaseRefusedException)
                        plan.Log.Error(
                            LogId.ProjectionCannotRun,
                            ProjectionText.ForLog(e), "The projection {0} cannot run, and waits: {1}",
                            plan.Name, ProjectionText.MessageOf(e));
                    Latest.TryRemove(this, out _);
                    Failure = e;
                }

                _tried.TrySetResult();
            }
        }
        finally
        {
            Latest.TryRemove(this, out _);
            _tried.TrySetResult();
        }
    }

    private static Meter NewMeter()
    {
        var meter = new Meter(RaftTelemetry.MeterName);
        Add("raft.projection.lag", "s", "The age of the oldest unhandled event.", p => p.Lag.TotalSeconds);
        Add("raft.projection.skipped", "{event}", "Events skipped since the last reset.", p => p.Skipped);
        return meter;

        void Add(string name, string unit, string description, Func<ProjectionStatus, double> read) =>
            meter.CreateObservableGauge(
                name,
                () => from p in Latest.Values
                      select new Measurement<double>(read(p), [new("raft.projection", p.Name)]),
                unit, description);
    }

    // Only a node that can run the projection gets workers.
    private async Task<ProjectionStatus> RegisterAsync(CancellationToken stop)
    {
        try
        {
            await plan.Client.Journal.PassAsync(plan.Release, stop).ConfigureAwait(false);
            return await _registration.KeepAsync(stop).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is ReleaseRefusedException or ProjectionHaltedException && Collision is null)
        {
            await _workers.LeaveAsync().ConfigureAwait(false);
            throw;
        }
    }
}
