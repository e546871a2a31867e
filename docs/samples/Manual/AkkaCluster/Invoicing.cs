using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Coordination;

namespace Manual;

public static class Invoicing
{
    public static void Add(IServiceCollection services, RemoteOptions remoting, string[] seeds)
    {
        services.AddAkka("shop", (akka, provider) =>
        {
            var lease = new RaftLeaseOption { Client = provider.GetRequiredService<IRaftClient>() };
            var resolver = new KeepMajorityOption();
            akka.WithRaftLease(lease)
                .WithRemoting(remoting)
                .WithClustering(new ClusterOptions { SeedNodes = seeds, SplitBrainResolver = resolver })
                .WithSingleton<Invoicer>("invoicer", Props.Create<Invoicer>(), new ClusterSingletonOptions { LeaseImplementation = lease });
        });
    }
}

public sealed record Invoice(string Order, long FencingToken);

public sealed class Invoicer : ReceiveActor
{
    public Invoicer() => Receive<string>(order =>
    {
        // Null once the lease is lost, also before Akka has stopped this actor.
        if (Context.SingletonToken() is { } token) Sender.Tell(new Invoice(order, token));
    });
}
