using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Leadership;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Actors;

namespace Manual;

public static class ShopWithAkka
{
    public static void Add(IServiceCollection services)
    {
        services.AddHealthChecks().AddRaft();
        services.AddAkka("shop", akka => akka
            .WithRaft(raft => raft.UseStateMachine<KeyValueMachine>())
            .WithRaftClient()
            .WithRaftClientActor<KeyValueMachine>(KeyValueClientActor.Props)
            .WithRaftLeaderService<Opening>());
    }
}

public sealed class Opening(IRequiredActor<KeyValueMachine> store) : ILeaderService
{
    public Task RunAsync(long fencingToken, CancellationToken stoppingToken) =>
        store.ActorRef.Ask(new Put("opened", $"{fencingToken}"), stoppingToken);
}
