using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RaftAkka.Client;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Hosting;

/// <summary>Adds services to a group that <c>AddRaft</c> or <c>AddRaftClient</c> has registered.</summary>
public sealed class RaftBuilder
{
    internal RaftBuilder(IServiceCollection services, string name) => (Services, Name) = (services, name);

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>The group's name, and the key of its services; empty if it has none.</summary>
    public string Name { get; }

    /// <summary>
    /// Adds a typed client over the group's <see cref="IRaftClient"/>, which its constructor takes:
    /// <c>AddTypedClient&lt;IKeyValueClient, KeyValueClient&gt;()</c>. In a named group, it is a keyed service.
    /// </summary>
    /// <typeparam name="TClient">The type that other services ask for.</typeparam>
    /// <typeparam name="TImplementation">The type of the client.</typeparam>
    /// <returns>The same builder.</returns>
    public RaftBuilder AddTypedClient<TClient, TImplementation>()
        where TClient : class
        where TImplementation : class, TClient =>
        Add<TClient>(provider => ActivatorUtilities.CreateInstance<TImplementation>(
            provider, provider.GetRequiredKeyedService<IRaftClient>(Name)));

    /// <inheritdoc cref="AddTypedClient{TClient, TImplementation}"/>
    public RaftBuilder AddTypedClient<TClient>()
        where TClient : class =>
        AddTypedClient<TClient, TClient>();

    /// <summary>
    /// Runs a service on one server at a time: the leader. See <see cref="ILeaderService"/>. A new leader starts it after the
    /// time that the service of the leader before may still run: 1.1 times the sum of the stop timeout and twice the maximum
    /// election timeout, with the defaults 3.3 s.
    /// </summary>
    /// <typeparam name="TService">The type of the service, which is added to the services as scoped.</typeparam>
    /// <param name="stopTimeout">
    /// How long the service may take to stop after its token. All servers need the same value. Default 2 s.
    /// </param>
    /// <returns>The same builder.</returns>
    /// <exception cref="InvalidOperationException">The group has only a client in this application.</exception>
    public RaftBuilder AddLeaderService<TService>(TimeSpan? stopTimeout = null)
        where TService : class, ILeaderService
    {
        var timeout = LeaderTimes.StopTimeoutOf(stopTimeout);
        if (!Services.Any(known => known.IsKeyedService && known.ServiceType == typeof(HostedServer) && Name.Equals(known.ServiceKey)))
            throw new InvalidOperationException("A leader service runs beside a server, and AddRaftClient adds none. Use AddRaft.");

        Services.TryAddScoped<TService>();
        Services.AddSingleton<IHostedService>(provider =>
            new LeaderServiceRunner<TService>(provider.GetRequiredKeyedService<HostedServer>(Name), provider, timeout));
        return this;
    }

    /// <summary>Adds a singleton of this group: with the group's name as key, or without a key if it has no name.</summary>
    internal RaftBuilder Add<TService>(Func<IServiceProvider, TService> create)
        where TService : class
    {
        Services.AddKeyedSingleton(Name, (provider, _) => create(provider));
        if (Name == Options.DefaultName) Services.AddSingleton(provider => provider.GetRequiredKeyedService<TService>(Name));
        return this;
    }
}
