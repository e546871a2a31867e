using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>A node that has started later has changed the projection's tag.</summary>
internal sealed class TagReplacedException(string message) : InvalidOperationException(message);

/// <summary>
/// Looks after a projection on one node: registers it, keeps its workers alive, and measures its lag. All
/// nodes follow the tag and the number of workers in the journal, so an old and a new one never compete.
/// </summary>
internal sealed class ProjectionMonitor(ActorSystem system, ProjectionPlan plan)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentDictionary<ProjectionMonitor, ProjectionStatus> Latest = new();
    private static readonly Meter Meter = NewMeter();

    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WorkerHost _workers = new(system, plan);
    private volatile bool _isRegistered;
    private bool _hasCoordinator;

    public ProjectionPlan Plan => plan;

    /// <summary>Why it has no workers at this node; null if its name is free.</summary>
    public string? Collision { get; init; }

    /// <summary>Ends after the first attempt to register.</summary>
    public Task Tried => _tried.Task;

    /// <summary>Why the last look has failed; null if it has not.</summary>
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
                    await PassGateAsync(stop).ConfigureAwait(false);
                    var status = await RegisterAsync(stop).ConfigureAwait(false);

                    // Only a node that can run the projection gets workers.
                    if (status.Tag != plan.Options.Tag) _workers.Leave();
                    RequireTag(status);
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

    /// <exception cref="InvalidOperationException">The journal's projection has another tag.</exception>
    public void RequireTag(ProjectionStatus stored)
    {
        if (stored.Tag == plan.Options.Tag) return;

        var facts = $"The projection '{plan.Name}' has offsets for {Describe(stored.Tag)}, and this node "
            + $"wants {Describe(plan.Options.Tag)}, so it runs no workers.";
        throw _isRegistered
            ? new TagReplacedException(
                $"{facts} The node that starts last decides. Finish the rollout, or restart this node.")
            : new InvalidOperationException(
                $"{facts} A tag can only change once the journal has adopted feature level 7. Keep the old "
                + "tag until 'raftakka-journal status' shows that level.");
    }

    private static string Describe(string? tag) =>
        tag is null ? "all events" : $"the tag '{MessageText.Line(tag)}'";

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

    private async Task PassGateAsync(CancellationToken stop)
    {
        try
        {
            await plan.Client.Journal.PassAsync(plan.Release, stop).ConfigureAwait(false);
        }
        catch (ReleaseRefusedException) when (Collision is null && !_hasCoordinator)
        {
            _hasCoordinator =
                await WorkerPlacement.TryStartCoordinatorAsync(system, plan).ConfigureAwait(false);
            throw;
        }
    }

    // Only a start sets the tag and the workers. Later looks register again if the projection was removed.
    private async Task<ProjectionStatus> RegisterAsync(CancellationToken stop)
    {
        while (true)
        {
            if (await plan.Client.ReadAsync(plan.Key, stop).ConfigureAwait(false) is { } progress)
            {
                var status = ProjectionClient.StatusOf(plan.Name, progress);
                var hasTag = status.Tag == plan.Options.Tag;
                if (_isRegistered |= hasTag && status.Workers == plan.Options.Workers) return status;

                // Below feature level 7, the journal keeps a projection's first tag.
                if (!hasTag
                    && await plan.Client.Journal.ReadRevisionAsync(stop).ConfigureAwait(false) is null)
                    return status;
            }

            var command = new RegisterProjection(plan.Key, plan.Tag, plan.Options.Workers);
            var reply = await plan.Client.Journal.ExecuteAsync(command, stop).ConfigureAwait(false);
            _isRegistered = reply is TooManyProjections
                ? throw new ArgumentException(
                    $"The journal has its limit of {JournalLimits.ProjectionsMax} projections. Remove one.")
                : true;
        }
    }
}
