using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>One view from its start until its actor system ends.</summary>
internal sealed class RunningView(ViewPlan plan)
{
    private const string Waiting = "This instance waits for it while another one can answer.";

    // Shorter than the timeout of the journal's circuit breaker, whose error would not explain the cause.
    private static readonly TimeSpan DeleteTimeout = TimeSpan.FromSeconds(30);

    private static readonly ConcurrentDictionary<RunningView, bool> All = new();
    private static readonly Meter Meter = NewMeter();
    private static readonly ProblemCode Code = new(EventConsumer.View);

    private readonly ViewProgress _progress = new(plan);
    private readonly OtherCopies _others = new(plan.Name, plan.Limits.MaxLag, plan.Clock);
    private string? _absence;

    public ViewPlan Plan => plan;

    public ViewGate Gate { get; } = new();

    public ViewStatus Status => new(
        plan.Name, _progress.IsBuilt, _progress.Offset, _progress.LastOffset, _progress.Lag,
        _progress.Failure);

    public void Start(ActorSystem system)
    {
        if (NodeRuntime.Of(system).IsClientOnly)
            _absence = $"The view '{plan.Name}' does not run in a process with ClientOnly.";
        if (Inspection.IsRunning || _absence is not null) return;

        GC.KeepAlive(Meter);

        // Never disposed, which is safe because it has no timer.
        var stop = new CancellationTokenSource();
        var runner = new ViewRunner(plan, Gate, _progress);
        var node = NodeRuntime.Of(system).Health;
        node.Add(token => FindProblemsAsync(node, runner, token));
        node.Consumers.Enqueue(new(EventConsumer.View, plan.Name, _ => Task.FromResult(CheckHealth())));
        plan.Journal().Deletes.Add(runner.AllowsDeletes, DeleteTimeout, _progress.Describe);
        var run = Task.Run(() => runner.RunAsync(stop.Token));
        All[this] = true;
        NodeRuntime.Of(system).OnStop(StopSteps.StopViews, async () =>
        {
            All.TryRemove(this, out _);
            await stop.CancelAsync().ConfigureAwait(false);
            await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });
    }

    /// <exception cref="ViewUnavailableException">The query gets no file.</exception>
    public async ValueTask<SharedFile> WaitAsync(bool allowsStale, TimeSpan timeout, WaitMode mode)
    {
        if (_absence is not null)
            throw new ViewUnavailableException($"{_absence} Query it at an instance, or read the events.");

        try
        {
            var round = UnlessRefused(Gate.WaitAsync(allowsStale));
            var file = mode.IsAsync
                ? await round.WaitAsync(timeout, mode.Token).ConfigureAwait(false)
                : BlockedThreads.Wait(round, timeout);
            return file ?? throw new ViewUnavailableException(
                plan.Release?.Refusal ?? $"The view '{plan.Name}' has stopped with its actor system.");
        }
        catch (TimeoutException)
        {
            var cure = _progress.IsBuilt && !allowsStale
                ? "Try again, or call AllowStaleReads() on the context."
                : "Try again later.";
            throw new ViewUnavailableException(
                $"The view has not reached the journal's end within {timeout:c}, so nothing was read. "
                + $"{_progress.Describe()} {cure}");
        }
        catch (LastThreadException e)
        {
            throw new ViewUnavailableException(
                $"The view '{plan.Name}' has refused a synchronous query, so nothing was read. {e.Blocked} "
                + "threads of the pool wait in such queries, one has been slow, and the pool cannot grow in "
                + $"time: {e.Limit}. {_progress.Describe()} Use asynchronous queries, or lift that limit.");
        }
    }

    // A rebuild, as after an erasure, is only degraded. It happens on all instances at once, and must not
    // take them all out of service.
    public HealthCheckResult CheckHealth()
    {
        if (_absence is not null) return HealthCheckResult.Healthy(_absence);

        var status = Status;
        var isWell = status is { IsBuilt: true, Failure: null } && status.Lag <= plan.Limits.MaxLag;
        var health = isWell ? HealthStatus.Healthy
            : _progress.WasBuilt ? HealthStatus.Degraded
            : HealthStatus.Unhealthy;
        return new HealthCheckResult(health, _progress.Describe());
    }

    // Returns null if the catalog rejects this release. Until the catalog decides, which needs a quorum,
    // stale reads still get the file.
    private Task<SharedFile?> UnlessRefused(Task<SharedFile?> round)
    {
        return plan.Release is { Admitted.IsCompleted: false } release ? AwaitAsync(release) : round;

        async Task<SharedFile?> AwaitAsync(ReleaseGate gate)
        {
            await Task.WhenAny(round, gate.Judged).ConfigureAwait(false);
            return gate.Refusal is null ? await round.ConfigureAwait(false) : null;
        }
    }

    // A view that is being built delays this instance's readiness only if another instance can serve its
    // queries.
    private async Task<IEnumerable<Problem>> FindProblemsAsync(
        NodeHealth node, ViewRunner runner, CancellationToken stop)
    {
        var waits = !_progress.WasBuilt && !node.WasReady
            && await _others.CanAnyAnswerAsync(plan.Journal(), runner.CopyId, stop).ConfigureAwait(false);
        var text = _progress.Describe();
        return CheckHealth().Status switch
        {
            HealthStatus.Healthy => [],
            HealthStatus.Unhealthy when waits =>
                [new Problem(Code, ProblemSeverity.DelaysStart, $"{text} {Waiting}")],
            _ => [Code.Degraded(text)],
        };
    }

    private static Meter NewMeter()
    {
        var meter = new Meter(RaftTelemetry.MeterName);
        meter.CreateObservableGauge(
            "raft.view.lag",
            () => All.Keys.Select(view => view.Status).Select(status =>
                new Measurement<double>(status.Lag.TotalSeconds, [new("raft.view", status.Name)])),
            "s", "The age of the oldest event that this instance's file lacks.");
        return meter;
    }
}
