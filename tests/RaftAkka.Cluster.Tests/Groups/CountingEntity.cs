using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Coordination;

namespace RaftAkka.Cluster.Tests.Groups;

/// <summary>An entity that counts its messages. It answers -1 unless its shard has a lease.</summary>
internal sealed class CountingEntity : ReceivePersistentActor
{
    private int _count;

    public CountingEntity(string id)
    {
        PersistenceId = id;
        Recover<string>(_ => _count++);
        Command<string>(text =>
            Persist(text, _ => Sender.Tell(Context.ShardToken() is null ? -1 : ++_count)));
    }

    public override string PersistenceId { get; }

    /// <summary>Adds the region first, so that Akka's defaults are there before ours.</summary>
    public static async Task<IHost> StartAsync(
        Action<AkkaConfigurationBuilder> configure, Action<IServiceCollection>? services = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddHealthChecks();
        builder.Services.AddPatientAkka("shop", akka => configure(akka
            .AddHocon(
                """
                akka.loglevel = ERROR
                akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
                akka.cluster.sharding.retry-interval = 200 ms
                """,
                HoconAddMode.Prepend)
            .WithShardRegion<CountingEntity>(
                "tallies", id => Props.Create(() => new CountingEntity(id)),
                HashCodeMessageExtractor.Create(4, message => message as string), new ShardOptions())));
        services?.Invoke(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    public static Task<int> AddAsync(IHost host, string id) =>
        host.Services.GetRequiredService<ActorRegistry>().Get<CountingEntity>()
            .Ask<int>(id, Patience.Limit);
}
