using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Projections;

/// <summary>Starts projections, and reads and administers those of one journal.</summary>
public sealed class RaftProjections : ProjectionClient, IExtension
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(2);

    private readonly ExtendedActorSystem _system;

    // The started projections, shared by this class's objects for all journals of an actor system.
    private readonly ConcurrentDictionary<string, ProjectionMonitor> _started;

    internal RaftProjections(
        ExtendedActorSystem system, string plugin, ConcurrentDictionary<string, ProjectionMonitor> started)
        : base(() => JournalConnection.Of(system, plugin).Client) => (_system, _started) = (system, started);

    /// <summary>The first call starts the projections in the section <c>akka.raft-projections</c>.</summary>
    /// <param name="system">The application's actor system.</param>
    /// <param name="journalPluginId">The path of the journal's section.</param>
    /// <exception cref="RaftConfigurationException">The settings have mistakes.</exception>
    public static RaftProjections Get(
        ActorSystem system, string journalPluginId = RaftPersistence.JournalPluginId)
    {
        var usual = system.WithExtension<RaftProjections, RaftProjectionsProvider>();
        return journalPluginId == RaftPersistence.JournalPluginId ? usual : usual.Of(journalPluginId);
    }

    /// <summary>
    /// Starts a projection in the background, until the actor system ends. With Akka.Cluster, start it on
    /// every node of its role, and sharding places its workers. Otherwise they run in this process.
    /// </summary>
    /// <param name="name">
    /// 1 to 64 letters, digits, dots, dashes or underscores. Offsets are stored under this name.
    /// </param>
    /// <param name="handler">
    /// The handler. All workers of this process share it, and it is not replaced after a failure.
    /// </param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <exception cref="RaftConfigurationException">The options have mistakes.</exception>
    /// <exception cref="ArgumentException">The name is invalid, or was started already.</exception>
    public void Start(string name, IProjectionHandler handler, ProjectionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        Start(name, handler.GetType().ToString(), () => (handler, null), options ?? new());
    }

    /// <inheritdoc cref="Start(string, IProjectionHandler, ProjectionOptions?)"/>
    public void Start(
        string name, Func<EventEnvelope, ProjectionContext, Task> handler, ProjectionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        Start(name, FunctionName.Of(handler), () => (new FunctionHandler(handler), null), options ?? new());
    }

    /// <summary>
    /// Waits until a projection has handled all events that the journal has now, and has stored its effects.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="timeout">The longest wait, in real time. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">
    /// The message gives the projection's progress and failures.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The projection is paused, or cannot run on this node.
    /// </exception>
    public async Task<ProjectionStatus> WaitForEndAsync(
        string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout ?? TimeSpan.FromSeconds(30));
        ProjectionStatus? status = null;

        // Let the workers start now. They wait for the end of the host's startup, and the caller may be part
        // of it.
        ApplicationRegions.StopWaiting(_system);
        try
        {
            status = await RunnableStatusAsync(name, limit.Token).ConfigureAwait(false);
            if (Inspection.IsRunning) return status;   // No worker runs.

            for (var (end, wait) = (status.LastOffset, 2); status.Offset < Math.Min(end, status.LastOffset);)
            {
                if (status.IsPaused) throw new InvalidOperationException($"{Describe(status)} Resume it.");

                await Task.Delay(wait = Math.Min(2 * wait, 100), limit.Token).ConfigureAwait(false);
                status = await RunnableStatusAsync(name, limit.Token).ConfigureAwait(false);
            }

            return status;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                status is null ? "The journal has not answered." : Describe(status), e);
        }
    }

    /// <summary>
    /// Degraded if a projection is paused, is stuck at an event, waits for a rollout, lags more than its <see
    /// cref="ProjectionOptions.MaxLag"/>, or has no answer from the journal within 2 s. Unhealthy only if
    /// this node could never run it, or its embedded server has failed: with a lag, it can still serve.
    /// </summary>
    public async Task<HealthCheckResult> CheckHealthAsync(
        string name, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(HealthTimeout);
        var monitor = _started.GetValueOrDefault(name);
        if (monitor?.Collision is { } collision) return HealthCheckResult.Degraded(collision);

        try
        {
            var status = await RunnableStatusAsync(name, limit.Token).ConfigureAwait(false);
            var rollout = _system.Settings.HasCluster
                ? await WaitingParts.Of(_system).FindRolloutAsync(name, limit.Token).ConfigureAwait(false)
                : null;
            if (rollout is not null) return HealthCheckResult.Degraded($"{rollout} {Describe(status)}");

            var restore = await FindRestoreAsync(status, monitor?.Plan, limit.Token).ConfigureAwait(false);
            if (restore is not null) return HealthCheckResult.Degraded($"{Describe(status)} {restore}");

            var isLate = status.Lag > (monitor?.Plan.Options ?? new()).MaxLag;
            return isLate || status.IsPaused || status.Failures.Count > 0
                ? HealthCheckResult.Degraded(Describe(status))
                : HealthCheckResult.Healthy(Describe(status));
        }
        catch (ProjectionHaltedException e) when (!e.StopsRollout)
        {
            return HealthCheckResult.Degraded(e.Message);
        }
        catch (InvalidOperationException e)
        {
            return HealthCheckResult.Unhealthy(ProjectionText.MessageOf(e), ProjectionText.ForLog(e));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested
            && e is RaftClientException or KeyNotFoundException or OperationCanceledException)
        {
            var cause = e is OperationCanceledException
                ? $"The journal has not answered within {HealthTimeout.TotalSeconds} s."
                : ProjectionText.MessageOf(e);
            return HealthCheckResult.Degraded(
                $"The projection '{name}' has no status: {cause}", ProjectionText.ForLog(e));
        }
    }

    internal void Start(
        string name, string? handlerName, Func<(IProjectionHandler, IAsyncDisposable?)> handler,
        ProjectionOptions options)
    {
        var (plugin, config) = (options.JournalPluginId, _system.Settings.Config);
        List<string> mistakes = [.. options.Mistakes(), .. options.Ids.MissingIn(_system)];
        if (string.IsNullOrEmpty(plugin) || !JournalConnection.Of(_system, plugin).IsConfigured)
            mistakes.Add(
                $"Its journal '{plugin}' is not configured. Call WithRaftPersistence, or set that section.");
        if (mistakes.Count > 0) throw new RaftConfigurationException($"The projection '{name}'", mistakes);
        if (NodeRuntime.Of(_system).IsClientOnly) return;

        var reminders =
            new Lazy<RaftReminders>(() => RemindersIn(plugin), LazyThreadSafetyMode.PublicationOnly);
        var plan = new ProjectionPlan(
            name, options with { EventTypes = [.. options.EventTypes], IdPrefixes = [.. options.IdPrefixes] },
            handler, Of(plugin),
            JournalConnection.Of(_system, plugin).NewPayloads(config.GetConfig(plugin)),
            Akka.Persistence.Persistence.Instance.Apply(_system).AdaptersFor(plugin),
            Logging.GetLogger(_system, typeof(RaftProjections)))
        {
            EncodeReminder = change => reminders.Value.Encode([change]),
            Aggregates = UnreadSecrets.ServicesOf(_system)?.GetService<IAggregateRecipients>(),
            Clock = new EventClock(_system),
        };
        var running = _started.Values.Where(other => other.Collision is null).Select(other => other.Plan);
        var monitor = new ProjectionMonitor(_system, plan)
        {
            Collision = WorkerPlacement.FindCollision(_system, plan, running),
        };
        if (!_started.TryAdd(name, monitor))
            throw new ArgumentException($"This actor system has started the projection '{name}' already.");
        if (monitor.Collision is { } collision) plan.Log.Warning(LogId.NamesCollide, "{0}", collision);

        plan.Release = JournalConnection.Of(_system, plugin).Release
            .GateOf(plan.Options.Declare(name, handlerName), holdsCommands: true);
        OwnInterests.Of(_system).Add(plan);
        NodeRuntime.Of(_system).Health.Consumers.Enqueue(
            new(EventConsumer.Projection, name, token => Of(plugin).CheckHealthAsync(name, token)));
        var stop = new CancellationTokenSource();
        NodeRuntime.Of(_system).OnStop(StopSteps.StopProjections, stop.CancelAsync);
        _ = Task.Run(() => monitor.RunAsync(stop.Token), CancellationToken.None);
    }

    internal override async Task RegisteredAsync(string name)
    {
        if (_started.TryGetValue(name, out var monitor)) await monitor.Tried.ConfigureAwait(false);
    }

    internal override bool RunsHandlerOf(string name) =>
        _started.TryGetValue(name, out var monitor) && monitor.Plan.Handlers.IsAnyRunning;

    // Starting the reminders would start their journal, so the settings are checked first.
    private RaftReminders RemindersIn(string plugin)
    {
        var theirs = ReminderSettings.Read(_system.Settings.Config).Journal;
        return theirs == plugin ? RaftReminders.Get(_system) : throw new InvalidOperationException(
            $"The projection uses the journal {plugin}, but the reminders are in {theirs}, so one command "
            + "cannot hold both. Nothing was stored. Set the projection's JournalPluginId or "
            + $"{ReminderSettings.Section}.journal-plugin-id.");
    }

    private string Describe(ProjectionStatus status) =>
        $"The projection '{status.Name}' is {(status.IsPaused ? "paused " : "")}at offset {status.Offset} of "
        + $"{status.LastOffset}, with a lag of {status.Lag.TotalSeconds:0} s."
        + string.Concat(
            MessageText.Lines(status.Failures).Select(failure => $" {ProjectionText.AsSentence(failure)}"))
        + (status.Offset < status.LastOffset && _started.GetValueOrDefault(status.Name) is { } own
            && (own.Failure?.Message ?? own.Plan.WorkerError) is { } error
                ? $" The last error on this node: {MessageText.Line(error)}"
                : "");

    // Do not advise resuming a paused projection, because this cluster may be a copy of production.
    private async Task<string?> FindRestoreAsync(
        ProjectionStatus status, ProjectionPlan? plan, CancellationToken token)
    {
        if (status.IsPaused)
            return await Journal.QueryIfKnownAsync(new ReadDeliveries(), token).ConfigureAwait(false)
                is { Pauses.IsAll: true } all
                ? DeliveryFindings.TextOf(new(all.Pauses with { Classes = [] }, []))
                : null;
        if (plan is not { Options.HasExternalEffects: true } || !(status.HasLoss || plan.HasTakenLoss))
            return null;

        return "The journal was restored or recovered, so what the projection has written elsewhere may "
            + "include lost events. To rebuild that, run "
            + $"'raftakka-journal projections reset {status.Name}'. "
            + (plan.HasTakenLoss
                ? "Either way, a restart of this instance ends this warning."
                : $"To keep it, run 'raftakka-journal projections resume {status.Name}'.");
    }

    private RaftProjections Of(string plugin) => new(_system, plugin, _started);

    private async Task<ProjectionStatus> RunnableStatusAsync(string name, CancellationToken token)
    {
        var monitor = _started.GetValueOrDefault(name);
        if ((monitor?.Collision ?? monitor?.Plan.Release?.Refusal) is { } obstacle)
            throw new InvalidOperationException(obstacle);

        try
        {
            var status = await GetStatusAsync(name, token).ConfigureAwait(false);
            if (monitor?.Plan.Release?.Refusal is { } refusal) throw new InvalidOperationException(refusal);
            if (monitor?.Failure is ProjectionHaltedException halted)
                throw new ProjectionHaltedException(halted.Message) { StopsRollout = halted.StopsRollout };

            return status;
        }
        catch (KeyNotFoundException e) when (monitor?.Failure is { } cause)
        {
            throw new KeyNotFoundException(
                $"The projection '{name}' is not registered: {ProjectionText.MessageOf(cause)}", e);
        }
    }

    private sealed class FunctionHandler(Func<EventEnvelope, ProjectionContext, Task> handle)
        : IProjectionHandler
    {
        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context) =>
            handle(envelope, context);
    }
}
