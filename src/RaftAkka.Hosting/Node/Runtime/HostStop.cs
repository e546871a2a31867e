using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Systems;
using RaftAkka.Platform;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Sequences the shutdown of a node in a .NET host. After SIGTERM, the node reports that it is not ready, but
/// keeps serving until load balancers have had time to notice. Then the host stops its web server, which
/// finishes its requests, and then the actor system. The <see cref="StopSteps"/> continue from there.
/// </summary>
/// <remarks>
/// A host stops its services in the reverse order of their registration. <c>WebApplication</c> registers its
/// web server last, and <c>ConfigureWebHostDefaults</c> at its call.
/// </remarks>
internal sealed class HostStop
{
    private const string HookKey = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    /// <summary>Disables Akka's hook, which would run the whole shutdown before the host sees the
    /// signal.</summary>
    public static readonly Config Settings = $"{HookKey} = off";

    // Leave SIGHUP to a handler that the application registered earlier: it would run after ours, too late to
    // keep the node running. Checked once per process, or a second node would find the first node's handler.
    private static readonly Lazy<bool> WasHangUpTaken = new(() => UnixSignals.IsTaken(UnixSignals.HangUp));

    private readonly ActorSystem _system;
    private readonly IHostApplicationLifetime? _host;
    private readonly TimeSpan _hostTimeout;
    private readonly Func<TimeSpan> _delay;
    private readonly NodeRuntime _runtime;
    private readonly CoordinatedShutdown _shutdown;
    private readonly UnfinishedStart _start;
    private readonly bool _replacesAkkasHook;
    private volatile bool _hasSigterm;

    private HostStop(
        ActorSystem system, IServiceProvider services, HostSettings settings, Func<TimeSpan> delay)
    {
        (_system, _delay) = (system, delay);
        _host = services.GetService<IHostApplicationLifetime>();
        (_hostTimeout, _start) = (settings.ShutdownTimeout, new UnfinishedStart(services, settings));
        (_runtime, _shutdown) = (NodeRuntime.Of(system), CoordinatedShutdown.Get(system));

        // Compare by reference, because the application may have set the same value itself.
        _replacesAkkasHook = ReferenceEquals(HookIn(system.Settings.Config), HookIn(Settings));
    }

    /// <summary>
    /// Call it while the host starts. .NET calls the handlers of a signal in the reverse order of their
    /// registration, so our handler then runs before the host's.
    /// </summary>
    /// <param name="system">The node.</param>
    /// <param name="delay">Called at SIGTERM; returns how long the node should keep serving.</param>
    public static void Order(ActorSystem system, Func<TimeSpan> delay)
    {
        var services = ApplicationSystem.ServicesOf(system);
        var settings = new HostSettings(services.GetService);
        if (settings.ServicesStopConcurrently)
            Logging.GetLogger(system, typeof(HostStop)).Warning(
                LogId.SettingDoubtful,
                "HostOptions.ServicesStopConcurrently is on, so the actor system stops while the web server "
                + "and other hosted services may still use it. Their open calls then fail, some with an "
                + "unknown outcome. Turn the option off.");

        var stop = new HostStop(system, services, settings, delay);
        var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => stop.OnSignal());
        var hangUp = stop._replacesAkkasHook && !WasHangUpTaken.Value
            ? PosixSignalRegistration.Create(PosixSignal.SIGHUP, stop.OnHangUp)
            : null;
        AppDomain.CurrentDomain.ProcessExit += stop.OnProcessExit;
        stop._host?.ApplicationStopping.Register(stop.OnHostStopping);
        system.WhenTerminated.ContinueWith(
            _ =>
            {
                signal.Dispose();
                hangUp?.Dispose();
                AppDomain.CurrentDomain.ProcessExit -= stop.OnProcessExit;
            },
            TaskScheduler.Default);
    }

    /// <summary>
    /// Makes the host, if there is one, wait longer for an actor system that is terminating. Akka stops
    /// waiting after 10 s by default, and the process would then exit in the middle of the last stop steps.
    /// After the host's <c>ShutdownTimeout</c>, the wait covers only running steps, not stuck actors.
    /// </summary>
    /// <remarks>
    /// If two callers stop the host at once, only one of them runs its callbacks, and so only that one waits.
    /// </remarks>
    public static void AwaitTermination(ActorSystem system, TimeSpan limit, Func<Task> runningSteps)
    {
        var setup = system.Settings.Setup.Get<DependencyResolverSetup>();
        if (!setup.HasValue || !system.Settings.CoordinatedShutdownTerminateActorSystem) return;

        // If the host has already stopped, the callback would run at once and block this thread, which the
        // termination may need.
        var host = FindHost(setup.Value.DependencyResolver);
        if (host is not { ApplicationStopped.IsCancellationRequested: false }) return;

        var shutdown = CoordinatedShutdown.Get(system);
        var hostTimeout = new HostSettings(setup.Value.DependencyResolver.GetService).ShutdownTimeout;
        var (ended, overdue) = (system.WhenTerminated, new Lazy<Task>(() => Task.Delay(hostTimeout)));
        host.ApplicationStopping.Register(() => _ = overdue.Value);
        host.ApplicationStopped.Register(() =>
        {
            if (shutdown.ShutdownReason is null) return;

            var passed = Task.Delay(limit);
            Task.WaitAny(ended, passed, overdue.Value);
            Task.WaitAny(ended, passed, runningSteps());
        });
    }

    // Returns null without a host, which a journal does not need. A container may throw because it lacks the
    // service or is disposed.
    public static IHostApplicationLifetime? FindHost(IDependencyResolver container)
    {
        try
        {
            return container.GetService<IHostApplicationLifetime>();
        }
        catch (Exception)
        {
            return null;
        }
    }

    private static object? HookIn(Config config) =>
        HoconTree.Find(config.Root, HookKey)?.Values.FirstOrDefault();

    // Each signal gets its own thread, so this wait blocks no pool thread, and a second signal ends it.
    private void OnSignal()
    {
        _hasSigterm = true;
        if (_host is null)
            StopActorSystem();
        else if (_runtime.BeginStop() && _delay() is { Ticks: > 0 } delay)
        {
            Logging.GetLogger(_system, typeof(HostStop)).Info(
                "This node has received SIGTERM. It is not ready from now on, and stops in {0} s.",
                delay.TotalSeconds);
            _host.ApplicationStopping.WaitHandle.WaitOne(delay);
        }
    }

    // Stops the node at SIGHUP, as Akka's hook does. A host ignores SIGHUP, so it would kill the process.
    private void OnHangUp(PosixSignalContext signal)
    {
        if (signal.Cancel) return;   // A later handler of the application has taken it.

        signal.Cancel = _host is not null;
        if (_host is null) StopActorSystem();
        else _host.StopApplication();
    }

    private void OnProcessExit(object? sender, EventArgs exit) => StopActorSystem();

    private void OnHostStopping()
    {
        _runtime.BeginStop();
        if (!_host!.ApplicationStarted.IsCancellationRequested) ExitIfStartIsCanceled(_host);
        _ = StopUnlessHostDoesAsync();
    }

    // Exits cleanly if the host is stopped during startup. The host then throws from Main, which would abort
    // the process.
    private void ExitIfStartIsCanceled(IHostApplicationLifetime host)
    {
        var isFailure = _hasSigterm ? _ => false : _start.Examine();
        AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
        host.ApplicationStopped.Register(() => AppDomain.CurrentDomain.UnhandledException -= OnUnhandled);

        void OnUnhandled(object sender, UnhandledExceptionEventArgs unhandled)
        {
            if (unhandled.ExceptionObject is not OperationCanceledException thrown || isFailure(thrown))
                return;

            StopActorSystem();
            Environment.Exit(Environment.ExitCode);
        }
    }

    // Starts Akka's shutdown if the host has not done so in time: an open stream can hold up the web server
    // for the whole ShutdownTimeout, and a program that waits for its actor system never stops its host.
    // After SIGTERM, wait only half as long, so that the hand-over comes before a supervisor's SIGKILL.
    // Otherwise hosted services may use the actors for as long as the host waits for them.
    private async Task StopUnlessHostDoesAsync()
    {
        var hurries = _hasSigterm && _replacesAkkasHook && _hostTimeout != Timeout.InfiniteTimeSpan;
        var time = hurries ? _hostTimeout / 2 : _hostTimeout;
        await _system.WhenTerminated.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
    }

    // Also waits for termination: with exit-clr, the shutdown's last phase ends the process and never
    // completes.
    private void StopActorSystem() => Task.WaitAny(
        [_shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance), _system.WhenTerminated],
        _shutdown.TotalTimeout);
}
