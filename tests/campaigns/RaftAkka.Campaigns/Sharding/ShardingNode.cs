using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Persistence;
using RaftAkka.Testing.Network;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>
/// The program of one Akka node with a server of the journal. The coordinator, the remembered entities and
/// their events are all in that journal. It reports on standard output, and ends when it is downed.
/// </summary>
/// <param name="Number">Its place in the lists of ports.</param>
/// <param name="AkkaPorts">The ports of Akka's cluster.</param>
/// <param name="RaftPorts">The ports of the journal.</param>
/// <param name="Seeds">The nodes whose cluster it joins.</param>
/// <param name="Data">Its data directory.</param>
/// <param name="Writes">Whether it sends words to the entities.</param>
internal sealed record ShardingNode(
    int Number, ProxiedPort[] AkkaPorts, ProxiedPort[] RaftPorts, int[] Seeds, string Data, bool Writes)
{
    public const string Whole = "!whole";
    public const string Acknowledged = "!acknowledged";
    public const string Recovered = "!recovered";
    public const string State = "!state";

    private const int Senders = 10;

    // Without a margin after a removal, an old entity may still write while its successor does.
    private const string Settings = """
        akka.log-dead-letters = off
        akka.remote.retry-gate-closed-for = 500ms
        akka.cluster {
          seed-node-timeout = 1s
          gossip-interval = 300ms
          leader-actions-interval = 300ms
          down-removal-margin = 1ms
          split-brain-resolver { stable-after = 4s, down-all-when-unstable = off }
          sharding {
            retry-interval = 500ms
            shard-failure-backoff = 1s
            entity-restart-backoff = 1s
            coordinator-failure-backoff = 1s
            snapshot-after = 20
          }
        }
        """;

    public async Task RunAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddSimpleConsole(
            log => (log.SingleLine, log.TimestampFormat) = (true, "HH:mm:ss.fff "));
        builder.Services.AddAkka("app", Configure);
        var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var region = host.Services.GetRequiredService<ActorRegistry>().Get<Entity>();

        _ = ReportMembersAsync(Akka.Cluster.Cluster.Get(system));
        for (var sender = 0; Writes && sender < Senders; sender++) _ = SendAsync(region);
        await await Task.WhenAny(
            system.WhenTerminated,
            Task.Factory.StartNew(() => Serve(region), TaskCreationOptions.LongRunning));
    }

    // Each line asks for the states. Standard input ends with the campaign's process, even if that is killed.
    private static void Serve(IActorRef region)
    {
        while (Console.ReadLine() is not null)
        {
            foreach (var name in Entity.Names)
                Console.WriteLine(
                    $"{State} {name} {region.Ask<string>(name, TimeSpan.FromMinutes(1)).Result}");
        }
    }

    // Each word is sent only once, so it may be stored only once.
    private static async Task SendAsync(IActorRef region)
    {
        var sender = $"{Guid.NewGuid():N}"[..8];
        for (var number = 0; ; number++)
        {
            var message = $"{Entity.Names[Random.Shared.Next(Entity.Names.Count)]} {sender}.{number}";
            try
            {
                var position = await region.Ask<int>(message, TimeSpan.FromSeconds(1));
                Console.WriteLine($"{Acknowledged} {message} {position}");
            }
            catch (AskTimeoutException)
            {
                // The outcome is unknown.
            }

            await Task.Delay(200);
        }
    }

    private async Task ReportMembersAsync(Akka.Cluster.Cluster cluster)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        while (await timer.WaitForNextTickAsync())
        {
            var (members, unreachable) = (cluster.State.Members, cluster.State.Unreachable);
            var up = members.Count(node => node.Status == MemberStatus.Up);
            if (up == AkkaPorts.Length && unreachable.IsEmpty) Console.WriteLine(Whole);
        }
    }

    private void Configure(AkkaConfigurationBuilder akka) => akka
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
        .WithRaftPersistence(journal =>
        {
            (journal.Server, journal.Listen, journal.DataDirectory) =
                ($"n{Number}", RaftPorts[Number].Listen, Data);
            foreach (var (at, port) in RaftPorts.Index()) journal.Members[$"n{at}"] = port.Address;
        })

        // Frequent checkpoints and a short log, so that returning nodes need a transfer.
        .AddHocon(
            "akka.persistence.journal.raft.snapshots { every-entries = 500, keep-entries = 100 }",
            HoconAddMode.Prepend)
        .WithRemoting(new RemoteOptions
        {
            HostName = AkkaPorts[Number].Host,
            Port = AkkaPorts[Number].Private,
            PublicHostName = AkkaPorts[Number].Host,
            PublicPort = AkkaPorts[Number].Public,
        })
        .WithClustering(new ClusterOptions
        {
            SeedNodes = [.. Seeds.Select(seed => $"akka.tcp://app@{AkkaPorts[seed].Address}")],
            SplitBrainResolver = new KeepMajorityOption(),
        })
        .WithShardRegion<Entity>(
            "entities",
            name => Props.Create<Entity>(name),
            HashCodeMessageExtractor.Create(12, message => (message as string)?.Split(' ')[0]),
            new ShardOptions
            {
                StateStoreMode = StateStoreMode.Persistence,
                RememberEntities = true,
                RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
            })
        .AddHocon(Settings, HoconAddMode.Prepend);
}
