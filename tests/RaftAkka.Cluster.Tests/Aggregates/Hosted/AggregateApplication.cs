using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>An application of one instance, with real sharding and the test kit's time.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class AggregateApplication(IHost host) : IAsyncDisposable
{
    public IServiceProvider Services => host.Services;

    public ActorSystem System => Services.GetRequiredService<ActorSystem>();

    public JournalTestKit Kit => JournalTestKit.Get(System);

    public RaftReadJournal Queries => System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    public static async Task<AggregateApplication> StartAsync(
        Action<RaftClusterOptions> locate, Action<IServiceCollection> add,
        Action<AkkaConfigurationBuilder>? configure = null, bool hasTestKit = true)
    {
        var host = Build(locate, add, configure, hasTestKit);
        await host.StartAsync();
        return new AggregateApplication(host);
    }

    public static IHost Build(
        Action<RaftClusterOptions> locate, Action<IServiceCollection> add,
        Action<AkkaConfigurationBuilder>? configure = null, bool hasTestKit = true)
    {
        var typed = new TypedValueOptions(typeof(Course).Assembly)
        {
            Includes = type => type.Namespace == typeof(Course).Namespace || type.Namespace == "Wallets",
        };

        // In production, only the test kit lets a new cluster found itself.
        var environment = hasTestKit ? Environments.Production : Environments.Development;
        return new HostBuilder().UseEnvironment(environment).ConfigureServices(services =>
        {
            add(services);
            services.AddPatientAkka("studio", akka =>
            {
                if (hasTestKit) akka.WithExtension<JournalTestKitProvider>();
                akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
                    .WithTypedValues(typed)
                    .WithRaftCluster(locate + (options => options.Journal = Tag));
                configure?.Invoke(akka);
            });
        }).Build();

        static void Tag(AkkaPersistenceJournalBuilder journal) =>
            journal.AddWriteEventAdapter<SeatTagger>("seats", [typeof(SeatBooked)]);
    }

    public IAggregateClient<TAggregate> ClientOf<TAggregate>()
        where TAggregate : Aggregate => Services.GetRequiredService<IAggregateClient<TAggregate>>();

    public async Task<IReadOnlyList<object>> ReadAsync(Source<EventEnvelope, Akka.NotUsed> events) =>
        await events.Select(one => one.Event).RunWith(Sink.Seq<object>(), System.Materializer());

    public Task<IReadOnlyList<object>> EventsAsync(string persistenceId) =>
        ReadAsync(Queries.CurrentEventsByPersistenceId(persistenceId, 0, long.MaxValue));

    public async Task<HealthReportEntry> HealthAsync() =>
        (await Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == "raft-aggregates")).Entries.Single().Value;

    public Task StopAsync() => host.StopAsync();

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}
