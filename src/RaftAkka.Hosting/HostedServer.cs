using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Configuration;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>Runs a server in an actor system of its own, as long as the application runs.</summary>
/// <param name="readPlan">Reads the settings.</param>
/// <param name="services">The application's services.</param>
/// <param name="clientStopped">Waits until the client that is hosted with the server has its last results.</param>
internal sealed class HostedServer(Func<ServerPlan> readPlan, IServiceProvider services, Func<Task> clientStopped) : HostedSystem
{
    private static readonly Action<ILogger, string, string, string, Exception?> FailedLine =
        LoggerMessage.Define<string, string, string>(
            LogLevel.Critical, new EventId(1, nameof(RaftNodeFailed)),
            "Raft server {Server} has failed, and stays down until this application starts again. {Consequence}. Reason: {Reason}");

    private readonly Lazy<ServerPlan> _plan = new(readPlan);   // Not here: the host reports mistakes first.
    private readonly ILoggerFactory _loggers = services.GetRequiredService<ILoggerFactory>();
    private IActorRef _node = ActorRefs.Nobody;
    private volatile Exception? _failure;

    /// <summary>Gets the events of the node.</summary>
    public Action<object>? OnEvent { get; init; }

    public ServerPlan Plan => _plan.Value;

    public RaftNodeSettings Settings => Plan.Settings;

    /// <summary>The changes of leader that the server learns of.</summary>
    public LeaderFeed Leaders { get; } = new();

    /// <summary>The server; null before its start.</summary>
    public LocalServer? Local { get; private set; }

    /// <summary>Why the server has failed; null if it has not.</summary>
    public Exception? Failure => _failure;

    public override void Start()
    {
        TlsCheck.Run(Plan.Config, Settings, DateTimeOffset.UtcNow);
        System = OwnSystem.StartServer(Settings, Plan.Config, _loggers);
        SettingWarnings.Log(System, Plan.Warnings);
        NodeEvents.Subscribe(System, OnNodeEvent);
        _node = System.ActorOf(RaftNode.Props(Settings, () => Plan.Machine(services)), Settings.Group.Value);
        Local = new LocalServer(System.ActorSelection(_node.Path / "server"));
    }

    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        // The host stops its services at once if ServicesStopConcurrently is set.
        await clientStopped().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_node.IsNobody() && _failure is null) await NodeShutdown.PrepareAsync(_node, Settings).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);

        // The host passes this on to the program, so that the process ends with an error and is started again.
        if (Plan.StopsApplicationOnFailure && _failure is { } failure)
            throw new InvalidOperationException(
                $"The application stopped because Raft server {Settings.Server} failed: {failure.Message}", failure);
    }

    private void OnNodeEvent(object message)
    {
        OnEvent?.Invoke(message);   // First, because a failure can stop the application.
        if (message is RaftNodeFailed failed) OnFailed(failed);
        if (message is RaftLeaderChanged changed) Leaders.Add(changed);
    }

    private void OnFailed(RaftNodeFailed failed)
    {
        _failure = failed.Cause;
        Leaders.Add(Leaders.Current with { Leader = null });   // A node that has stopped publishes nothing more.
        FailedLine(
            _loggers.CreateLogger<HostedServer>(), failed.Server.Value,
            Plan.StopsApplicationOnFailure ? "The application stops" : "The application continues without it",
            failed.Cause.Message, null);
        if (Plan.StopsApplicationOnFailure) services.GetService<IHostApplicationLifetime>()?.StopApplication();
    }
}
