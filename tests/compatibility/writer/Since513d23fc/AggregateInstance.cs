using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.Typed;

namespace RaftAkka.Compatibility;

/// <summary>
/// An application of one instance, with aggregates. It embeds a server on a journal's data directory, which
/// it borrows until it is disposed.
/// </summary>
internal sealed class AggregateInstance(IHost host, string data, string journal) : IAsyncDisposable
{
    private static readonly string Hocon = $$"""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.raft-cluster.client.timeout = {{JournalApplication.WaitMax.TotalSeconds}} s
        """;

    public IServiceProvider Services => host.Services;

    public ActorSystem System => Services.GetRequiredService<ActorSystem>();

    /// <param name="journal">The directory of the stopped server n1 of the cluster "released".</param>
    /// <param name="values">The application's typed values.</param>
    /// <param name="add">Adds its aggregates.</param>
    /// <param name="configure">Adds to its actor system.</param>
    public static async Task<AggregateInstance> StartAsync(
        string journal, TypedValueOptions values, Action<IServiceCollection> add,
        Action<AkkaConfigurationBuilder>? configure = null)
    {
        var data = Directory.CreateDirectory($"{journal}-application").FullName;
        Directory.Move(journal, Path.Combine(data, "journal"));
        var host = new HostBuilder().UseEnvironment(Environments.Development).ConfigureServices(services =>
        {
            add(services);
            services.AddAkka("released", akka =>
            {
                configure?.Invoke(akka);
                akka.AddHocon(Hocon, HoconAddMode.Prepend).WithTypedValues(values).WithRaftCluster(data);
            });
        }).Build();
        await host.StartAsync();
        return new AggregateInstance(host, data, journal);
    }

    public IAggregateClient<TAggregate> ClientOf<TAggregate>()
        where TAggregate : Aggregate => Services.GetRequiredService<IAggregateClient<TAggregate>>();

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
        Directory.Move(Path.Combine(data, "journal"), journal);
        Directory.Delete(data, recursive: true);
    }
}
