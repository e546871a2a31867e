using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Runs a client in a host of RaftAkka's, as long as the application runs. <see cref="Client"/> exists before that: calls
/// made before the start wait for it.
/// </summary>
internal sealed class HostedClient(Func<ClientPlan> readPlan, IServiceProvider services) : HostedSystem(services)
{
    // Not here: the host reports mistakes first, unless another service asks for the client in its constructor.
    private readonly Lazy<(ClientPlan Plan, RaftClient Client)> _made = new(() =>
    {
        var plan = readPlan();
        return (plan, new RaftClient(plan.Settings.Timeout));
    });

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private OwnClient? _started;

    /// <summary>The client's actor system; null before its start.</summary>
    public ActorSystem? System => _started?.System;

    public RaftClient Client => _made.Value.Client;

    /// <summary>Ends when the client has its last results, so that its server may leave.</summary>
    public Task Stopped => _stopped.Task;

    private ClientPlan Plan => _made.Value.Plan;

    protected override void StartInHost()
    {
        var share = OwnClient.HostFor(Plan.Settings, Plan.Config, Plan.ListenOn, HostLogger.OwnerOf(Application, Loggers));
        _started = new OwnClient(Client, Plan.Settings, share);
        SettingWarnings.Log(_started.System, Plan.Warnings);
    }

    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (System is not null) await Client.StopAsync(Plan.DrainTimeout).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        _stopped.TrySetResult();
    }

    public override async ValueTask DisposeAsync()
    {
        if (_made.IsValueCreated) await Client.DisposeAsync().ConfigureAwait(false);
        if (_started is not null) await _started.Ended.ConfigureAwait(false);
    }
}
