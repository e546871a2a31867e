using Akka.Actor;
using Akka.Configuration;
using RaftAkka;
using RaftAkka.Actors;
using RaftAkka.Settings;
using Theater;

namespace Manual;

/// <summary>The README's two programs, which need only an actor system.</summary>
public static class PlainTheater
{
    public static async Task<int> RunNodeAsync(string[] args)
    {
        Config config = File.ReadAllText("cluster.conf");
        var node = RaftConfiguration.NodeSettings(config, "cluster.conf", new(args[0]), $"data/{args[0]}");
        using var system = ActorSystem.Create("raftakka", config.WithFallback(ReferenceConfig.ForNode(node)));
        return await RaftNode.RunAsync(system, node, () => new Seats());
    }

    public static async Task RunClientAsync()
    {
        using var system = ActorSystem.Create("box-office", File.ReadAllText("cluster.conf"));
        var seats = system.ActorOf(StateMachineClientActor.Props<SeatCommand, Outcome>(system));
        Console.WriteLine(await seats.Ask<Outcome>(new Reserve(7, "ann")));   // Outcome { Reserved = True }
        Console.WriteLine(await seats.Ask<int>(new SeatsOf("ann")));          // 1
    }
}
