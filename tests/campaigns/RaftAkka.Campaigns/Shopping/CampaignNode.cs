using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Testing;
using Shop;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>
/// A copy of the sample's shop, with a customer that pays every second order. It places each order twice:
/// at the shop's aggregate, and at an <see cref="OrderActor"/>.
/// </summary>
internal sealed class CampaignNode(
    ActorSystem system, IAggregateClient<Order> aggregates, IActorRef actors, string stopFile)
{
    /// <summary>The fourth node is not in the list, so it is a client.</summary>
    public const string Servers = "192.0.2.{1..3}:4051";

    public const string Acknowledged = "acknowledged: ";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(3);

    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);

    public static string StopFileIn(string folder) => Path.Combine(folder, "stop");

    public static async Task RunAsync(string directory)
    {
        // The input closes when the campaign dies.
        new Thread(() => Environment.Exit(Console.In.ReadToEnd().Length)) { IsBackground = true }.Start();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        ShopSetup.Add(builder.Services, directory, Servers, address: null);
        using var host = builder.Build();
        host.Services.GetRequiredService<AkkaConfigurationBuilder>()
            .AddHocon($"akka.raft-cluster {{ require-tls = off, {Permit.Hocon} }}", HoconAddMode.Prepend);
        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        var node = new CampaignNode(
            system, host.Services.GetRequiredService<IAggregateClient<Order>>(),
            await OrderActor.StartRegionAsync(system), StopFileIn(Path.GetDirectoryName(directory)!));
        _ = node.RunCustomerAsync();
        await host.WaitForShutdownAsync();
    }

    private async Task RunCustomerAsync()
    {
        var run = Guid.NewGuid().ToString("N")[..8];
        var (beats, writer) = (Task.CompletedTask, ActorRefs.Nobody as IActorRef);
        for (var number = 1; !File.Exists(stopFile); number++)
        {
            await Task.Delay(Interval);
            if (_cluster.SelfMember.Status != MemberStatus.Up) continue;

            var id = $"{run}-{number}";
            _ = OrderAsync(Order.IdPrefix + id, number, command => aggregates.ExecuteAsync(id, command));
            _ = OrderAsync(
                OrderActor.PersistenceIdOf(id), number,
                command => actors.Ask<OrderState>(new ShardingEnvelope(id, command), AskTimeout));
            if (!beats.IsCompleted) continue;

            // A write that fails stops its actor.
            if (writer.IsNobody() || beats.IsFaulted)
                writer = system.ActorOf(Props.Create(() => new BeatWriter($"beats-{run}-{number}")));
            beats = writer.Ask(NewBeat(), AskTimeout);
        }
    }

    private Beat NewBeat() => new(
        $"{_cluster.SelfUniqueAddress}",
        [
            .. _cluster.State.Members.Where(member => member.Status != MemberStatus.Down)
                .Select(member => $"{member.UniqueAddress}"),
        ],
        (long)Stopwatch.GetElapsedTime(0).TotalMilliseconds);

    // Some payments race with the deadline. A request that times out has no acknowledgement to check.
    private static async Task OrderAsync(
        string persistenceId, int number, Func<ICommand<OrderState>, Task<OrderState>> execute)
    {
        var payWithin = TimeSpan.FromSeconds(1 + (number % 7));
        await execute(new Place(number, payWithin));
        Console.WriteLine($"{Acknowledged}{persistenceId} placed");
        if (number % 2 == 1) return;

        if (number % 6 == 0) await Task.Delay(payWithin);
        var state = await execute(new Pay());
        Console.WriteLine($"{Acknowledged}{persistenceId} {state.Status}");
    }

    private sealed class BeatWriter(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message) => Persist(message, _ => Sender.Tell(true));

        protected override void OnRecover(object message)
        {
        }
    }
}
