using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Actors;
using RaftAkka.Hosting;
using Theater;

namespace Manual;

public static class HostedTheater
{
    public static void AddTheater(this IServiceCollection services)
    {
        services.AddAkka("theater", akka => akka
            .WithRaftClient(client => client.ConfigFile = "client.conf")
            .WithRaftClientActor<Seats>(StateMachineClientActor.Props<SeatCommand, Outcome>)
            .WithActors((system, registry) => system.ActorOf(Props.Create<Clerk>(registry.Get<Seats>()))));
    }
}
