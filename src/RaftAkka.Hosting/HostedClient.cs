using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftAkka.Client;
using RaftAkka.Hosting.Configuration;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting;

/// <summary>
/// Runs a client in an actor system of its own, as long as the application runs. <see cref="Client"/> exists before that: calls
/// made before the start wait for it.
/// </summary>
internal sealed class HostedClient(Func<ClientPlan> readPlan, IServiceProvider services) : HostedSystem
{
    // Not here: the host reports mistakes first, unless another service asks for the client in its constructor.
    private readonly Lazy<(ClientPlan Plan, RaftClient Client)> _made = new(() =>
    {
        var plan = readPlan();
        return (plan, new RaftClient(plan.Settings.Timeout));
    });

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RaftClient Client => _made.Value.Client;

    /// <summary>Ends when the client has its last results, so that its server may leave.</summary>
    public Task Stopped => _stopped.Task;

    private ClientPlan Plan => _made.Value.Plan;

    public override void Start()
    {
        System = OwnSystem.StartClient(Plan.ListenOn, Plan.Config, services.GetRequiredService<ILoggerFactory>());
        SettingWarnings.Log(System, Plan.Warnings);
        Client.StartIn(System, Plan.Settings, "client");
    }

    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (System is not null) await Client.StopAsync(Plan.DrainTimeout).ConfigureAwait(false);
        _stopped.TrySetResult();
        await DisposeAsync().ConfigureAwait(false);
    }

    public override async ValueTask DisposeAsync()
    {
        if (_made.IsValueCreated) await Client.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }
}
