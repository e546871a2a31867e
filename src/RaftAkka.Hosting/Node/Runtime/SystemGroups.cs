using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// The servers and clients that an application adds with <c>WithRaft</c>, <c>WithRaftClient</c> and their forms
/// for a shared actor system: at most one of each for a group. They end with that actor system.
/// </summary>
internal sealed class SystemGroups(ActorSystem application, NodeRuntime runtime)
{
    // These only grow during startup, when Akka.Hosting runs its start actions one after the other.
    private readonly ConcurrentDictionary<string, IRaftServer> _servers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RaftClient> _clients = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<HostedSystem> _beside = new();
    private bool _isChecked;

    private IServiceProvider Services => ApplicationSystem.ServicesOf(application);

    public RaftClient? FindClient(string group) => _clients.GetValueOrDefault(group);

    public IRaftServer? FindServer(string group) => _servers.GetValueOrDefault(group);

    /// <summary>
    /// Finds a server that runs in a separate actor system. An empty name means the default group's server,
    /// or else the only server.
    /// </summary>
    public HostedServer? FindHosted(string group) => FindServer(group is "" ? "raft" : group) as HostedServer
        ?? (group is "" && _beside.OfType<HostedServer>().ToArray() is [var only] ? only : null);

    /// <summary>Starts a server in the actor system.</summary>
    public HostedGroup StartInside(RaftNodeSettings settings, Func<IStateMachine> machine)
    {
        CheckSystemOnce();
        RequireFirstServer(settings.Group);
        ApplicationSystem.RequireAddressOf(application, settings);
        var config = application.Settings.Config;
        TlsCheck.Run(config, settings, application.Scheduler.Now);
        var tls = TlsRule.InSharedSystem(config);
        UnreadSecrets.Refuse(Services, own: null, config, tls.Cure);
        tls.Require($"The actor system '{application.Name}'", RemotingPorts.OpenIn(application));
        var server = new HostedGroup(RaftHost.Of(application), application, settings, machine);
        _servers[settings.Group.Value] = server;
        runtime.Add(server);
        runtime.OnStop(StopSteps.TransferLeadership, server.HandOverAsync, server.HandOverLimit);
        runtime.OnStop(
            StopSteps.FinishBackups, () => NodeShutdown.FinishInShutdownAsync(application, server.Node),
            server.BackupsLimit + NodeShutdown.FilesLimit);
        return server;
    }

    /// <summary>Starts a client in the actor system.</summary>
    public void StartInside(RaftClientSettings settings, TimeSpan drainTimeout)
    {
        CheckSystemOnce();
        RequireFirstClient(settings.Group);
        var client = _clients[settings.Group.Value] =
            Inspection.IsRunning ? new RaftClient(settings.Timeout) : RaftClient.Start(application, settings);
        runtime.OnStop(StopSteps.DrainClients, () => client.StopAsync(drainTimeout), drainTimeout);
    }

    public void StartBeside(ServerPlan plan)
    {
        RequireFirstServer(plan.Settings.Group);
        LoggedSecrets.Report(application);
        ApplicationPorts.Watch(application, plan.Config);

        var server = new HostedServer(() => plan, Services,
            () => Task.WhenAll(_beside.OfType<HostedClient>().Select(client => client.Stopped)))
        {
            Application = application,
            OnEvent = message =>
            {
                // Set the exit code: Akka's shutdown would only log an exception, and the process would exit
                // with 0.
                if (message is RaftNodeFailed && plan.StopsApplicationOnFailure) Environment.ExitCode = 1;
                application.EventStream.Publish(message);
            },
        };
        Start(server);
        if (server.Group is { } group) runtime.Add(group);
        _servers[plan.Settings.Group.Value] = server;
    }

    public void StartBeside(ClientPlan plan)
    {
        var phase = StopSteps.StopHostedGroups.Phase;
        if (CoordinatedShutdown.Get(application).Timeout(phase) < plan.DrainTimeout)
            SettingWarnings.Log(application, [
                $"DrainTimeout is {plan.DrainTimeout}, but Akka ends the shutdown phase {phase} earlier. Set DrainTimeout in "
                    + "WithRaftClient, which extends the phase.",
            ]);

        RequireFirstClient(plan.Settings.Group);
        LoggedSecrets.Report(application);
        var client = new HostedClient(() => plan, Services) { Application = application };
        Start(client);
        _clients[plan.Settings.Group.Value] = client.Client;
    }

    public void StartLeaderService<TService>(string group, TimeSpan stopTimeout)
        where TService : class, ILeaderService
    {
        var server = FindHosted(group) ?? throw new InvalidOperationException(
            $"The leader service {typeof(TService).Name} finds no server of the Raft group \"{(group is "" ? "raft" : group)}\", so "
            + "the application does not start. Call WithRaft before it; after services.AddRaft, use AddLeaderService.");
        var host = new LeaderServiceRunner<TService>(server, Services, stopTimeout);
        runtime.OnStop(StopSteps.StopLeaderServices, () => host.StopAsync(CancellationToken.None), stopTimeout);
        _ = host.StartAsync(CancellationToken.None);   // It does not wait.
    }

    private void Start(HostedSystem hosted)
    {
        hosted.Start();
        _beside.Enqueue(hosted);
        runtime.OnStop(
            StopSteps.CloseHostedGroups, () => hosted.DisposeAsync().AsTask(), hosted.BackupsLimit);

        // Allow the whole phase, because a server waits for all clients to drain, including clients added
        // later. The clients have extended the phase's timeout.
        var step = StopSteps.StopHostedGroups;
        runtime.OnStop(
            step, () => hosted.StoppedAsync(CancellationToken.None), CoordinatedShutdown.Get(application).Timeout(step.Phase));
    }

    private void RequireFirstServer(GroupName group)
    {
        if (_servers.ContainsKey(group.Value))
            throw new InvalidOperationException(
                $"The actor system {application.Name} has two servers of the Raft group \"{group}\", so the application does not start. "
                + "Remove one, or give it another Group and DataDirectory.");
    }

    private void RequireFirstClient(GroupName group)
    {
        if (_clients.ContainsKey(group.Value))
            throw new InvalidOperationException(
                $"The actor system {application.Name} has two clients of the Raft group \"{group}\", so the application does not start. "
                + "One client serves the whole process: remove the other.");
    }

    private void CheckSystemOnce()
    {
        if (_isChecked) return;

        _isChecked = true;
        ApplicationSystem.RequireTransportForTls(application);
        ApplicationSystem.WarnOfMissingSettings(application);
    }
}
