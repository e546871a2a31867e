using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using RaftAkka.Hosting.Configuration;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting;

/// <summary>The servers and clients that run beside an application's actor system, and end with it.</summary>
internal sealed class CompanionSystems : IExtension
{
    /// <summary>Singletons and shards have stopped before this phase, so they can call the cluster until their end.</summary>
    public const string Phase = CoordinatedShutdown.PhaseBeforeActorSystemTerminate;

    private readonly ActorSystem _application;
    private readonly IServiceProvider _services;
    private readonly CompanionOptions _options;
    private readonly ConcurrentQueue<HostedServer> _servers = new();
    private readonly ConcurrentQueue<HostedClient> _clients = new();
    private readonly ConcurrentQueue<IDisposable> _leaderServices = new();

    private CompanionSystems(ActorSystem application)
    {
        (_application, _services, _options) = (application, ApplicationSystem.ServicesOf(application), new CompanionOptions(application));
        CoordinatedShutdown.Get(application).AddTask(Phase, "stop-raft", StopAsync);

        // The application can turn the coordinated shutdown off.
        application.RegisterOnTermination(() =>
        {
            foreach (var hosted in _leaderServices.Concat(_clients).Concat(_servers)) hosted.Dispose();
        });
    }

    public static CompanionSystems Of(ActorSystem application) => (CompanionSystems)application.RegisterExtension(new Provider());

    /// <summary>The server of a group; for an empty name, that of the default group or else the only one.</summary>
    public HostedServer? FindServer(string group) =>
        _servers.FirstOrDefault(server => server.Settings.Group.Value == (group is "" ? "raft" : group))
        ?? (group is "" && _servers.ToArray() is [var only] ? only : null);

    public void StartServer(RaftOptions options)
    {
        var plan = _options.Server(options);
        SystemGroups.In(_application).AddServer(plan.Settings.Group);

        var server = new HostedServer(() => plan, _services, () => Task.WhenAll(_clients.Select(client => client.Stopped)))
        {
            Application = _application,
            OnEvent = message =>
            {
                // Akka's shutdown would only log an exception, and the process would end with 0.
                if (message is RaftNodeFailed && plan.StopsApplicationOnFailure) Environment.ExitCode = 1;
                _application.EventStream.Publish(message);
            },
        };
        _servers.Enqueue(server);
        server.Start();
    }

    public void StartClient(RaftClientOptions options)
    {
        var plan = _options.Client(options, group => FindServer(group)?.Plan);
        if (CoordinatedShutdown.Get(_application).Timeout(Phase) < plan.DrainTimeout)
            SettingWarnings.Log(_application, [
                $"DrainTimeout is {plan.DrainTimeout}, but Akka ends the shutdown phase {Phase} earlier. Set DrainTimeout in "
                    + "WithRaftClient, which extends the phase.",
            ]);

        SystemGroups.In(_application).AddClient(plan.Settings.Group, () =>
        {
            var client = new HostedClient(() => plan, _services) { Application = _application };
            _clients.Enqueue(client);
            client.Start();
            return client.Client;
        });
    }

    public Task StartLeaderServiceAsync<TService>(string group, TimeSpan stopTimeout)
        where TService : class, ILeaderService
    {
        var server = FindServer(group) ?? throw new InvalidOperationException(
            $"The leader service {typeof(TService).Name} finds no server of the Raft group \"{(group is "" ? "raft" : group)}\", so "
            + "the application does not start. Call WithRaft before it; after services.AddRaft, use AddLeaderService.");
        var host = new LeaderServiceHost<TService>(server, _services, stopTimeout);
        _leaderServices.Enqueue(host);

        // In the first phase, the application's actors and the client still work.
        CoordinatedShutdown.Get(_application).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "stop-leader-service", async () =>
        {
            await host.StopAsync(CancellationToken.None).ConfigureAwait(false);
            return Done.Instance;
        });
        return host.StartAsync(CancellationToken.None);
    }

    private async Task<Done> StopAsync()
    {
        await Task.WhenAll(_clients.Concat<HostedSystem>(_servers).Select(hosted => hosted.StoppedAsync(CancellationToken.None)))
            .ConfigureAwait(false);
        return Done.Instance;
    }

    private sealed class Provider : ExtensionIdProvider<CompanionSystems>
    {
        public override CompanionSystems CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
