using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Projections;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Headers;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>Adds aggregates to an application.</summary>
public static class AggregateHosting
{
    /// <summary>
    /// Adds a class of aggregates, its <see cref="IAggregateClient{TAggregate}"/>, and the health check
    /// <c>raft-aggregates</c>. <c>AddAkka</c> must call <c>WithRaftCluster</c> and <c>WithTypedValues</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="name">A name such as <c>wallet</c>. The id prefix and the region default to it.</param>
    /// <param name="configure">Changes the options; null for the defaults.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static IServiceCollection AddAggregate<TAggregate>(
        this IServiceCollection services, string name, Action<AggregateOptions>? configure = null)
        where TAggregate : Aggregate
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(name);
        var added = new AggregateRegistration(typeof(TAggregate), name, new AggregateOptions(name));
        configure?.Invoke(added.Options);
        var earlier = services.Where(service => service.ServiceType == typeof(AggregateRegistration))
            .Select(service => (AggregateRegistration)service.ImplementationInstance!).ToList();
        added.Check(earlier);
        if (earlier is [])
            services.AddSingleton<AggregateHost>().AddSingleton<HostStart>()
                .AddSingleton<IAggregateRecipients>(provider => provider.GetRequiredService<AggregateHost>())
                .AddSingleton<IDeclaredPart, DeclaredAggregates>()
                .AddHostedService(provider => provider.GetRequiredService<HostStart>())
                .AddHealthChecks().AddCheck<AggregateHealth>(AggregateHealth.Name);

        services.AddSingleton(new AggregatePrefix(added.Class, added.Options.IdPrefix));
        return services.AddSingleton(added).AddSingleton<IAggregateClient<TAggregate>>(provider =>
            new AggregateClient<TAggregate>(
                provider.GetRequiredService<AggregateHost>(), added.Options.CallTimeout));
    }

    /// <summary>
    /// Sets the headers that each command of every aggregate gets. They are stored with its events, and
    /// propagate to messages and reminders between aggregates, and to the events that those cause. A later
    /// call replaces an earlier one.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="headers">
    /// Runs once for each command, in the caller's async context. It receives the root provider, so use
    /// <c>IHttpContextAccessor</c> to reach a request's scoped services. The names and values are limited to
    /// 1,024 bytes of UTF-8. If it throws, the command fails as <see cref="AggregateFailure.Faulted"/>.
    /// </param>
    /// <returns>The same services.</returns>
    public static IServiceCollection AddEventHeaders(
        this IServiceCollection services, Func<IServiceProvider, EventHeaders> headers)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(headers);
        return services.AddSingleton(root => new HeaderSource(() => headers(root)));
    }

    // Call this after the application has started its own shard regions, because only the first region can
    // make Akka's replicator durable.
    internal static AkkaConfigurationBuilder WithAggregates(this AkkaConfigurationBuilder builder) =>
        builder.AddStartup((system, _) =>
        {
            try
            {
                ApplicationSystem.ServicesOf(system).GetService<AggregateHost>()
                    ?.Start((ExtendedActorSystem)system);
            }
            catch (Exception) when (CoordinatedShutdown.Get(system).ShutdownReason is not null
                || Inspection.IsRunning)
            {
                // Ignore the failure. After a signal, shutdown runs concurrently with startup, and must not
                // end in a crash. A tool that only inspects the application may lack its services' settings.
            }
        });
}
