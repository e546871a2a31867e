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
/// Orders the stop of a node in a .NET host. After SIGTERM, the node is not ready, and serves for a delay in
/// which load balancers notice that. Then the host stops its web server, which finishes its requests, and
/// then the actor system. The <see cref="StopSteps"/> continue from there.
/// </summary>
/// <remarks>
/// A host stops its services in the reverse order of their registration. <c>WebApplication</c> registers its
/// web server last, and <c>ConfigureWebHostDefaults</c> at its call.
/// </remarks>
internal sealed class HostStop
{
    private const string HookKey = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    /// <summary>Akka's own hook would run its whole shutdown before the host learns of the signal.</summary>
    public static readonly Config Settings = $"{HookKey} = off";

    // An earlier handler of the application would run after ours, too late to keep the node running. Only the
    // first node of a process asks, because the next would find the first one's handler.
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

        // An application's setting may equal ours, so this compares the objects.
        _replacesAkkasHook = ReferenceEquals(HookIn(system.Settings.Config), HookIn(Settings));
    }

    /// <summary>
    /// Call it while the host starts. .NET calls the handlers of a signal in the reverse order of their
    /// registration, so ours then comes before the host's.
    /// </summary>
    /// <param name="system">The node.</param>
    /// <param name="delay">Tells at SIGTERM how long the node should still serve.</param>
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
    /// Lets the stop of the host, if there is one, wait longer for an actor system that is terminating. Akka
    /// gives up after 10 s by default, and the process would then exit in the middle of the last steps.
    /// After the host's <c>ShutdownTimeout</c>, it only waits for steps that run, and for no stuck actor.
    /// </summary>
    /// <remarks>
    /// If two callers stop the host at once, only one of them runs its callbacks, and so only that one waits.
    /// </remarks>
    public static void AwaitTermination(ActorSystem system, TimeSpan limit, Func<Task> runningSteps)
    {
        var setup = system.Settings.Setup.Get<DependencyResolverSetup>();
        if (!setup.HasValue || !system.Settings.CoordinatedShutdownTerminateActorSystem) return;

        // After the host's stop, the callback would block this thread, which the termination may need.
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

    // A journal needs no host, and a container may throw because it lacks the service or is disposed.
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

    // Each signal has a thread of its own, so this wait blocks no pool, and a second signal ends it.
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

    // Akka's hook also stops the node at SIGHUP, which a host leaves to kill the process.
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

    // A stop during the start makes the host throw from Main, and the process would abort.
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

    // An open stream can hold the web server for the host's whole time, and a program that waits for its
    // actor system never stops its host. After SIGTERM, the hand-over must still come before a supervisor's
    // SIGKILL. Otherwise hosted services may use the actors for as long as the host waits for them.
    private async Task StopUnlessHostDoesAsync()
    {
        var hurries = _hasSigterm && _replacesAkkasHook && _hostTimeout != Timeout.InfiniteTimeSpan;
        var time = hurries ? _hostTimeout / 2 : _hostTimeout;
        await _system.WhenTerminated.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
    }

    // With exit-clr, the shutdown's last phase is what ends the process, and never finishes.
    private void StopActorSystem() => Task.WaitAny(
        [_shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance), _system.WhenTerminated],
        _shutdown.TotalTimeout);
}
