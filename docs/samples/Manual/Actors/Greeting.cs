using Akka.Actor;
using RaftAkka.KeyValue.Actors;

namespace Manual;

public static class Greeting
{
    public static async Task RunAsync()
    {
        using var system = ActorSystem.Create("shop", """
            raft { cluster-id = demo, client.seeds = ["127.0.0.1:4051", "127.0.0.1:4052"] }
            """);
        var store = system.ActorOf(KeyValueClientActor.Props(system));
        await store.Ask(new Put("greeting", "hello"));
        Console.WriteLine((await store.Ask<GetResult>(new Get("greeting"))).Value);
    }
}

/// <summary>Greets each name with the greeting in the store.</summary>
public sealed class Greeter : ReceiveActor
{
    public Greeter(IActorRef store) => ReceiveAsync<string>(async name =>
    {
        var greeting = await store.Ask<GetResult>(new Get("greeting"));
        Sender.Tell($"{greeting.Value}, {name}");
    });
}
