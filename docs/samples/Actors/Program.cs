using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Hosting;
using Theater;

await using var servers = new Servers();
await servers.StartAsync();
var config = RaftConfigFile.Load(Path.Combine(AppContext.BaseDirectory, "hocon", "client.conf")).Config;

using var system = ActorSystem.Create("theater", config);
var seats = system.ActorOf(StateMachineClientActor.Props<SeatCommand, Outcome>(system), "seats");
var outcome = await seats.Ask<Outcome>(new Reserve(0, "cid"));
Console.WriteLine($"cid asks for seat 0: {outcome}");

// Ann asks for each seat just before Bea. The clerk is one sender, so Ann gets them all, whoever leads.
var clerk = system.ActorOf(Props.Create(() => new Clerk(seats)), "clerk");
var leader = await servers.FindLeaderAsync();
List<Task<string>> ann = [], bea = [];
for (var seat = 1; seat <= 1000; seat++)
{
    ann.Add(clerk.Ask<string>(new Reserve(seat, "ann")));
    bea.Add(clerk.Ask<string>(new Reserve(seat, "bea")));
    if (seat == 500) await servers.StopAsync(leader);
}

var yours = (await Task.WhenAll(ann)).Count(answer => answer == "yours");
var taken = (await Task.WhenAll(bea)).Count(answer => answer == "taken");
var stored = await seats.Ask<int>(new SeatsOf("ann"));
Console.WriteLine($"the leader {leader} was stopped, and {await servers.FindLeaderAsync()} leads now");
Console.WriteLine($"ann got {yours} seats, bea found {taken} taken, and the cluster has {stored} for ann");

await system.Terminate();
return outcome.Reserved && (yours, taken, stored) == (1000, 1000, 1000) ? 0 : 1;
