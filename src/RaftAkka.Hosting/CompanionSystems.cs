using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>The servers and clients that run beside an application's actor system, each in its own, and end with it.</summary>
internal sealed class CompanionSystems : IExtension
{
    /// <summary>Singletons and shards have stopped before this phase, so they can call the cluster until their end.</summary>
    public const string Phase = CoordinatedShutdown.PhaseBeforeActorSystemTerminate;

    private readonly ActorSystem _application;
    private readonly IDependencyResolver _services;
    private readonly Config _raftSection;
    private readonly ConcurrentQueue<HostedServer> _servers = new();
    private readonly ConcurrentQueue<HostedClient> _clients = new();

    private CompanionSystems(ActorSystem application)
    {
        var config = application.Settings.Config;
        (_application, _services) = (application, DependencyResolver.For(application).Resolver);
        _raftSection = ConfigSections.Raft(config);
        CoordinatedShutdown.Get(application).AddTask(Phase, "stop-raft", StopAsync);

        // The application can turn the coordinated shutdown off.
        application.RegisterOnTermination(() =>
        {
            foreach (var hosted in _clients.Concat<HostedSystem>(_servers)) hosted.Dispose();
        });
    }

    public static CompanionSystems Of(ActorSystem application) => (CompanionSystems)application.RegisterExtension(new Provider());

    public void StartServer(RaftOptions options)
    {
        var mistakes = ServerPlan.MistakesWithoutHost(options);
        var plan = ServerPlan.ForOwnSystem(options, "raft", mistakes, _raftSection);
        SettingRules.Require(nameof(RaftOptions), mistakes);
        SystemGroups.In(_application).AddServer(plan!.Settings.Group);

        var server = new HostedServer(
            () => plan, _services.GetService<ILoggerFactory>(), _services.GetService<IHostApplicationLifetime>(),
            clientStopped: () => Task.WhenAll(_clients.Select(client => client.Stopped)))
        {
            OnEvent = _application.EventStream.Publish,
        };
        _servers.Enqueue(server);
        server.Start();
    }

    public void StartClient(RaftClientOptions options)
    {
        var group = ClientPlan.GroupOf(options, _raftSection);
        var server = _servers.FirstOrDefault(known => known.Settings.Group.Value == group);
        var mistakes = new List<string>();
        var plan = ClientPlan.ForOwnSystem(options, group, server?.Plan, mistakes, _raftSection);
        SettingRules.Require(nameof(RaftClientOptions), mistakes);

        SystemGroups.In(_application).AddClient(plan!.Settings.Group, () =>
        {
            var client = new HostedClient(() => plan, _services.GetService<ILoggerFactory>());
            _clients.Enqueue(client);
            client.Start();
            return client.Client;
        });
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
