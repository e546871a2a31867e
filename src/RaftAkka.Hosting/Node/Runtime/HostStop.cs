using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RaftAkka.Hosting.Systems;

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
    /// <summary>Akka's own hook would run its whole shutdown before the host learns of the signal.</summary>
    public const string Settings = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";

    private readonly ActorSystem _system;
    private readonly IHostApplicationLifetime? _host;
    private readonly TimeSpan _requestTime;
    private readonly Func<TimeSpan> _delay;
    private readonly NodeRuntime _runtime;
    private readonly CoordinatedShutdown _shutdown;

    private HostStop(ActorSystem system, IServiceProvider services, Func<TimeSpan> delay)
    {
        (_system, _delay) = (system, delay);
        _host = services.GetService<IHostApplicationLifetime>();
        _requestTime = HalfOfShutdownTimeout(services);
        (_runtime, _shutdown) = (NodeRuntime.Of(system), CoordinatedShutdown.Get(system));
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
        var stop = new HostStop(system, services, delay);
        var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => stop.OnSignal());
        AppDomain.CurrentDomain.ProcessExit += stop.OnProcessExit;
        stop._host?.ApplicationStopping.Register(stop.OnHostStopping);
        system.WhenTerminated.ContinueWith(
            _ =>
            {
                signal.Dispose();
                AppDomain.CurrentDomain.ProcessExit -= stop.OnProcessExit;
            },
            TaskScheduler.Default);
    }

    // HostOptions is in the host's own assembly, which Akka.Hosting and this package do not depend on.
    private static TimeSpan HalfOfShutdownTimeout(IServiceProvider services)
    {
        var type = Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting");
        var options = type is null ? null : services.GetService(typeof(IOptions<>).MakeGenericType(type));
        return options is IOptions<object> { Value: var host }
            && type?.GetProperty("ShutdownTimeout")?.GetValue(host) is TimeSpan { Ticks: >= 0 } timeout
                ? timeout / 2
                : Timeout.InfiniteTimeSpan;
    }

    // Each signal has a thread of its own, so this wait blocks no pool, and a second signal ends it.
    private void OnSignal()
    {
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

    private void OnProcessExit(object? sender, EventArgs exit) => StopActorSystem();

    private void OnHostStopping()
    {
        _runtime.BeginStop();
        if (!_host!.ApplicationStarted.IsCancellationRequested)
        {
            AppDomain.CurrentDomain.UnhandledException += OnStartCanceled;
            _host.ApplicationStopped.Register(
                () => AppDomain.CurrentDomain.UnhandledException -= OnStartCanceled);
        }

        _ = StopUnlessHostDoesAsync();
    }

    // A stop during the start makes the host throw from Main, and the process would abort.
    private void OnStartCanceled(object sender, UnhandledExceptionEventArgs unhandled)
    {
        if (unhandled.ExceptionObject is not OperationCanceledException) return;

        StopActorSystem();
        Environment.Exit(Environment.ExitCode);
    }

    // An open stream can hold the web server for the host's whole time, and a program that waits for its
    // actor system never stops its host. The hand-over must still come before a supervisor's SIGKILL.
    private async Task StopUnlessHostDoesAsync()
    {
        await Task.WhenAny(_system.WhenTerminated, Task.Delay(_requestTime)).ConfigureAwait(false);
        await _shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
    }

    // With exit-clr, the shutdown's last phase is what ends the process, and never finishes.
    private void StopActorSystem() => Task.WaitAny(
        [_shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance), _system.WhenTerminated],
        _shutdown.TotalTimeout);
}
