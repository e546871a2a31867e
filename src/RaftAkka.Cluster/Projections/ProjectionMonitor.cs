using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Looks after a projection on one node: registers it, keeps its workers alive, and measures its lag. All
/// nodes follow the number of workers in the journal, so an old and a new number never compete for slices.
/// </summary>
internal sealed class ProjectionMonitor(ActorSystem system, ProjectionPlan plan)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentDictionary<ProjectionMonitor, ProjectionStatus> Latest = new();
    private static readonly Meter Meter = NewMeter();

    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isRegistered;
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
            for (Action<int>? start = null; ; await plan.DelayAsync(Interval, stop).ConfigureAwait(false))
            {
                try
                {
                    await PassGateAsync(stop).ConfigureAwait(false);
                    var status = await RegisterAsync(stop).ConfigureAwait(false);

                    // Only a node that can run the projection gets workers.
                    if (Collision is null)
                        start ??= await WorkerPlacement.StartAsync(system, plan, stop).ConfigureAwait(false);
                    for (var worker = 0; worker < status.Workers; worker++) start?.Invoke(worker);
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

    /// <summary>Why this node cannot run the journal's projection of its name; null if it can.</summary>
    public string? Mismatch(ProjectionStatus stored) => stored.Tag == plan.Options.Tag ? null
        : $"The projection '{plan.Name}' has offsets for {Describe(stored.Tag)}, and this node wants "
        + $"{Describe(plan.Options.Tag)}. Give the new projection another name. Or stop the old one "
        + $"everywhere, and run 'raftakka-journal projections remove {plan.Name}'.";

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

    // Only a start sets the number of workers. Later looks register again if the projection was removed.
    private async Task<ProjectionStatus> RegisterAsync(CancellationToken stop)
    {
        while (true)
        {
            if (await plan.Client.ReadAsync(plan.Key, stop).ConfigureAwait(false) is { } progress)
            {
                var status = ProjectionClient.StatusOf(plan.Name, progress);
                if (Mismatch(status) is { } mismatch) throw new InvalidOperationException(mismatch);
                if (_isRegistered |= status.Workers == plan.Options.Workers) return status;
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
