using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Views;
using RaftAkka.Settings;
using RaftAkka.Views.Checking;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>
/// Starts the views of an actor system. Except for <see cref="SkipAsync"/>, a method that takes the name of a
/// view that this system has not started throws a <see cref="KeyNotFoundException"/>.
/// </summary>
public sealed class RaftViews : IExtension
{
    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, RunningView> _started = new(StringComparer.Ordinal);
    private readonly QuerySlots _querySlots = new();

    private RaftViews(ExtendedActorSystem system)
    {
        _system = system;
        NodeRuntime.Of(system).Register<IViewWork>(new Work(this));
    }

    /// <summary>The views of an actor system.</summary>
    public static RaftViews Get(ActorSystem system) => system.WithExtension<RaftViews, Provider>();

    /// <summary>
    /// Starts a view in the background, until the actor system ends. With a .NET host, call
    /// <see cref="RaftViewsHosting.AddView"/> instead.
    /// </summary>
    /// <typeparam name="TContext">
    /// The view's tables. Its constructor takes <c>DbContextOptions</c>.
    /// </typeparam>
    /// <typeparam name="THandler">
    /// Its handler. It is created in a scope of its own, and again after each failure.
    /// </typeparam>
    /// <param name="name">
    /// 1 to 64 letters, digits, dots, dashes or underscores; the same on all instances.
    /// </param>
    /// <param name="directory">A local directory of this process. Each view gets a folder in it.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <returns>Creates contexts for queries.</returns>
    /// <exception cref="RaftConfigurationException">An argument or a class has mistakes.</exception>
    /// <exception cref="ArgumentException">The name was started already.</exception>
    public IDbContextFactory<TContext> Start<TContext, THandler>(
        string name, string directory, ViewOptions? options = null)
        where TContext : DbContext
        where THandler : class, IViewHandler<TContext>
    {
        ArgumentNullException.ThrowIfNull(name);
        options ??= new ViewOptions();
        RaftPersistence.Get(_system);
        var services = HandlerScope.ServicesOf(_system);
        var ids = options.Ids.Mistakes().Any() ? null : options.Ids.Resolve(_system);
        if (ids is not null) options = options.With(ids);
        var contexts = new ViewContexts<TContext>(services);
        List<string> mistakes = [.. Mistakes(name, directory, options), .. contexts.Mistakes()];
        mistakes.AddRange(VaryingHandler.MistakesOf(typeof(THandler), typeof(TContext), _system));
        SettingRules.Require($"The view '{MessageText.Line(name)}'", mistakes);
        contexts.CompleteModel();

        var plugin = options.JournalPluginId;
        var connection = JournalConnection.Of(_system, plugin);
        var log = Logging.GetLogger(_system, typeof(RaftViews));
        var section = _system.Settings.Config.GetConfig(plugin);
        var payloads = Payloads.Of(_system, plugin, section);
        var code = contexts.CodeOf(
            typeof(THandler), options, new ReadingCode(payloads, section, Assembly.GetEntryAssembly()));
        var types = new EventTypeFilter(
            [.. options.EventTypes], payloads,
            Akka.Persistence.Persistence.Instance.Apply(_system).AdaptersFor(plugin), log)
        {
            Manifests = [.. options.EventManifests],
            Ids = ids is { Foreign: [_, ..] } ? ids : null,
        };
        var ofTest = NodeRuntime.Of(_system).Find<ITestEnvironment>()?.Directory;
        var folder = Path.Combine(ofTest ?? directory, $"view-{name}");
        var hasBatchHandler = typeof(THandler).IsAssignableTo(typeof(IBatchViewHandler<TContext>));
        var view = new RunningView(new ViewPlan(name, options.Limits, types, log)
        {
            DecodingCulture = CultureInfo.CurrentCulture,
            Key = Encoding.UTF8.GetBytes(name),
            Selection = options.Selection,
            Version = options.Version,
            AcceptsGaps = options.AcceptsGaps,
            Folder = Path.GetFullPath(folder),
            Disk = new ViewDisk(Path.GetFullPath(folder), () => connection.Server),
            Layout = contexts.LayoutOf(options, code),
            Journal = () => connection.Client,
            CopyIdNow = stored => CopyOwner.IdFor(stored, connection.Server),
            Contexts = contexts.NewWriter,
            Interceptors = new InterceptorFailures(contexts.Interceptors),
            NewHandler = () => NewHandler<TContext>(services, typeof(THandler)),
            CanErase = typeof(THandler).IsAssignableTo(typeof(IErasingViewHandler<TContext>)),
            TakesBatches = hasBatchHandler && contexts.BatchObstacle is null,
            BatchTimeMax = options.BatchTimeMax,
            DelayAsync = ViewThreads.DelayAsync,
        });
        if (!_started.TryAdd(name, view))
            throw new ArgumentException($"This actor system has started the view '{name}' already.");

        if (hasBatchHandler && contexts.BatchObstacle is { } obstacle)
            log.Info("The view {0} handles one event at a time, because its model has {1}.", name, obstacle);
        if (code.WholeBuildReason is { } reason)
            log.Info("Each new build of the application rebuilds the view {0}, because {1}.", name, reason);
        view.Plan.Release = options.EventTypes.Count > 0 || options.Tag is not null
            ? connection.Release.GateOf(options.Declare(name))
            : connection.Release.Gate;
        view.Start(_system);
        var timeout = options.QueryTimeout;
        var source = new QuerySource(
            name, (stale, mode) => view.WaitAsync(stale, timeout, mode), _querySlots, timeout,
            message => new ViewUnavailableException(message));
        return contexts.ForQueries(source, view.Gate);
    }

    /// <summary>Waits until this instance's file has all events that the journal has now.</summary>
    /// <param name="name">The view's name.</param>
    /// <param name="timeout">The longest wait, in real time. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ViewUnavailableException">
    /// The view did not catch up. The message gives its progress and the reason.
    /// </exception>
    public Task WaitForEndAsync(
        string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var view = Find(name);
        if (Inspection.IsRunning) return Task.CompletedTask;   // The view does not run.

        return view.WaitAsync(
            allowsStale: false, timeout ?? TimeSpan.FromSeconds(30), new(IsAsync: true, cancellationToken))
            .AsTask();
    }

    /// <summary>
    /// Makes a view skip the event at which it is stuck, on all instances. A later version of the view's code
    /// tries the event again, and skips it if it still fails. The call is idempotent.
    /// <see cref="WaitForEndAsync"/> waits for its effect.
    /// </summary>
    /// <param name="name">A view that this system has started, or one of the default journal.</param>
    /// <param name="offset">
    /// The event's offset, as the status, the log and the health check report it.
    /// </param>
    /// <param name="laterEvents">Whether to skip all later events of that event's id, too.</param>
    /// <param name="cancellationToken">Cancels the call, unless it has already been sent.</param>
    /// <exception cref="KeyNotFoundException">The journal has no such view.</exception>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The offset does not belong to an event, belongs to an erase, or every instance has passed it.
    /// </exception>
    /// <exception cref="InvalidOperationException">An import runs, or the views have 1,000 skips.</exception>
    public Task SkipAsync(
        string name, long offset, bool laterEvents = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(offset);
        var key = Encoding.UTF8.GetBytes(name);
        if (!ProjectionRecord.IsName(key))
            throw new KeyNotFoundException($"The journal has no view '{MessageText.Line(name)}'.");

        RaftPersistence.Get(_system);
        var journal = _started.GetValueOrDefault(name)?.Plan.Journal()
            ?? JournalConnection.Of(_system, RaftPersistence.JournalPluginId).Client;
        return journal.SkipViewEventAsync(new SkipViewEvent(key, offset, laterEvents), cancellationToken);
    }

    /// <summary>How far this instance's file has got. It does not ask the journal.</summary>
    public ViewStatus GetStatus(string name) => Find(name).Status;

    /// <summary>
    /// Reports unhealthy until the view first reaches the journal's end. After that, reports degraded while
    /// the view is being rebuilt, is stuck, lags more than its <see cref="ViewOptions.MaxLag"/>, or has had
    /// no answer from the journal for 2 s. A built file that is stuck at an event is still only degraded
    /// after a restart.
    /// </summary>
    public HealthCheckResult CheckHealth(string name) => Find(name).CheckHealth();

    private static HandlerCalls NewHandler<TContext>(IServiceProvider services, Type type)
        where TContext : DbContext
    {
        var (handler, scope) = HandlerScope.Create<IViewHandler<TContext>>(services, type);
        return new HandlerCalls(
            (envelope, rows, token) => handler.HandleAsync(envelope, (TContext)rows, token),
            handler is IErasingViewHandler<TContext> erasing
                ? (id, rows, token) => erasing.EraseAsync(id, (TContext)rows, token)
                : null,
            scope)
        {
            HandleBatchAsync = handler is IBatchViewHandler<TContext> batching
                ? (envelopes, rows, token) => batching.HandleBatchAsync(envelopes, (TContext)rows, token)
                : null,
        };
    }

    private IEnumerable<string> Mistakes(string name, string directory, ViewOptions options)
    {
        if (!ProjectionRecord.IsName(Encoding.UTF8.GetBytes(name)))
            yield return $"Its name is invalid. Expected 1 to {JournalLimits.ProjectionNameMax} letters, "
                + "digits, dots, dashes or underscores.";
        if (string.IsNullOrWhiteSpace(directory)) yield return "Its directory is missing.";
        foreach (var mistake in options.Mistakes().Concat(options.Ids.MissingIn(_system)))
            yield return mistake;

        var plugin = options.JournalPluginId;
        if (string.IsNullOrEmpty(plugin) || !JournalConnection.Of(_system, plugin).IsConfigured)
            yield return $"Its journal '{plugin}' is not configured. Call WithRaftCluster or "
                + "WithRaftPersistence, or set that section.";
    }

    private RunningView Find(string name) => _started.GetValueOrDefault(name)
        ?? throw new KeyNotFoundException($"This actor system has not started a view '{name}'.");

    private sealed class Work(RaftViews views) : IViewWork
    {
        public Task WaitForEndAsync(string name, CancellationToken token) =>
            views.WaitForEndAsync(name, timeout: null, token);

        public Task<string?> FindProblemAsync(
            string name, IReadOnlyList<GivenEvent> events, DateTimeOffset start, CancellationToken token)
        {
            var plan = views.Find(name).Plan;
            return new DivisionCheck(plan, new GivenEvents(plan, events, start)).FindProblemAsync(token);
        }
    }

    private sealed class Provider : ExtensionIdProvider<RaftViews>
    {
        public override RaftViews CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
