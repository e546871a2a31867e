using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tcp;

namespace RaftAkka.Hosting.Runtime;

/// <summary>Runs a server in one of RaftAkka's own actor systems while the application runs.</summary>
/// <param name="readPlan">Reads the settings.</param>
/// <param name="services">The application's services.</param>
/// <param name="clientStopped">Waits until the client that is hosted with the server has its last results.</param>
internal sealed class HostedServer(Func<ServerPlan> readPlan, IServiceProvider services, Func<Task> clientStopped)
    : HostedSystem(services), IRaftServer
{
    private static readonly Action<ILogger, string, string, string, Exception?> FailedLine =
        LoggerMessage.Define<string, string, string>(
            LogLevel.Critical, new EventId(1, nameof(RaftNodeFailed)),
            "Raft server {Server} has failed, and stays down until this application starts again. {Consequence}. Reason: {Reason}");

    private readonly Lazy<ServerPlan> _plan = new(readPlan);   // Not here: the host reports mistakes first.

    /// <summary>Receives the node's events.</summary>
    public Action<object>? OnEvent { get; init; }

    /// <summary>The call of <c>AddRaft</c>; null if the plan already lists the node's other
    /// servers.</summary>
    public DeclaredGroups? Call { get; init; }

    public ServerPlan Plan => _plan.Value;

    public RaftNodeSettings Settings => Plan.Settings;

    /// <summary>The changes of leader that the server learns of.</summary>
    public LeaderFeed Leaders { get; } = new();

    /// <summary>The server in its host; null before its start.</summary>
    public HostedGroup? Group { get; private set; }

    /// <summary>Sends requests to the server; null before its start.</summary>
    public LocalServer? Local { get; private set; }

    /// <summary>Why the server has failed; null if it has not.</summary>
    public Exception? Failure => Group?.Failure;

    public override TimeSpan BackupsLimit => Group?.BackupsLimit ?? TimeSpan.Zero;

    private HostedGroup Started => Group ?? throw new InvalidOperationException(
        $"Raft server {Settings.Server} starts with the application, which has not started yet.");

    protected override void StartInHost()
    {
        var owner = HostLogger.OwnerOf(Application, Loggers);
        var settings =
            Call is null ? Settings : NodePlan.OfService(Call, Settings, Services).WithSiblings(Settings);
        var tls = Plan.Section is { } path
            ? TlsRule.InSection(Plan.Config, path)
            : TlsRule.InHocon(Plan.Config);
        UnreadSecrets.Refuse(Services, Plan.Section, Plan.Config, tls.Cure);
        Group = new ServerStarter(settings, Plan.Config, () => Plan.Machine(Services), owner)
        {
            Tls = tls,
            Warnings = Plan.Warnings,
            OnEvent = (_, message) => OnNodeEvent(message),
        }.Run();
        Local = new LocalServer(Group.System.ActorSelection($"/user/{Settings.Group}/server"));
    }

    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        // Wait for the client, because the host stops its services in parallel with ServicesStopConcurrently.
        await clientStopped().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Group is not null) await Group.LeaveAsync(handsOver: true).ConfigureAwait(false);

        // The host rethrows this exception, so that the process exits with an error and is restarted.
        if (Plan.StopsApplicationOnFailure && Failure is { } failure)
            throw new InvalidOperationException(
                $"The application stopped because Raft server {Settings.Server} failed: {failure.Message}", failure);
    }

    public override ValueTask DisposeAsync() => new(Group?.LeaveAsync(handsOver: false) ?? Task.CompletedTask);

    Task IRaftServer.StopAsync(CancellationToken cancellationToken) => Started.StopAsync(cancellationToken);

    Task IRaftServer.StartAsync(CancellationToken cancellationToken) => Started.StartAsync(cancellationToken);

    private void OnNodeEvent(object message)
    {
        OnEvent?.Invoke(message);   // First, because a failure can stop the application.
        if (message is RaftNodeFailed failed) OnFailed(failed);
        if (message is RaftLeaderChanged changed) Leaders.Add(changed);
    }

    private void OnFailed(RaftNodeFailed failed)
    {
        Leaders.Add(Leaders.Current with { Leader = null });   // A node that has stopped publishes nothing more.
        FailedLine(
            Loggers.CreateLogger<HostedServer>(), failed.Server.Value,
            Plan.StopsApplicationOnFailure ? "The application stops" : "The application continues without it",
            failed.Cause.Message, null);
        if (Plan.StopsApplicationOnFailure) Services.GetService<IHostApplicationLifetime>()?.StopApplication();
    }
}
