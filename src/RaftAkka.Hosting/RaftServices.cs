using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RaftAkka.Client;
using RaftAkka.Hosting.Leadership;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Protocol;

namespace RaftAkka.Hosting;

/// <summary>
/// Adds Raft servers and clients to an application. They run in an actor system of their own, so the application needs no
/// Akka.NET, and if it has an actor system, nothing changes there.
/// </summary>
/// <remarks>
/// Options come from code and from the section <c>Raft</c> of the application's configuration, see <see cref="RaftOptions"/>.
/// If they have mistakes, the host does not start, and throws <see cref="OptionsValidationException"/> with all of them, or an
/// <see cref="AggregateException"/> of these exceptions if several registrations have some.
/// Servers and clients start before the application's other hosted services, and stop after them. Other services can take
/// the clients in their constructors: calls made before the start wait for it, at most for their timeouts.
/// </remarks>
public static class RaftServices
{
    /// <summary>
    /// Hosts a server and a client of its cluster: <see cref="IRaftClient"/>, <see cref="RaftClient"/> and <see
    /// cref="RaftAdminClient"/>. <see cref="ILeadership"/> tells which server leads, and <see cref="IRaftServer"/> stops and
    /// starts this one.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the options; null if all come from the configuration.</param>
    public static RaftBuilder AddRaft(this IServiceCollection services, Action<RaftOptions>? configure = null) =>
        services.AddRaft(Options.DefaultName, configure);

    /// <summary>
    /// Hosts a server of a named group, and a client. Their services have the name as key, so an application can host several
    /// groups. Servers with the same address share one port. The configuration's section is
    /// <c>Raft:Groups:NAME</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The name, which is also the default of <see cref="RaftOptions.Group"/>.</param>
    /// <param name="configure">Sets the options; null if all come from the configuration.</param>
    public static RaftBuilder AddRaft(this IServiceCollection services, string name, Action<RaftOptions>? configure = null)
    {
        var builder = Register(services, new RaftRegistration(name, HasServer: true));
        if (configure is not null) services.Configure(name, configure);
        services.AddOptions<RaftOptions>(name).ValidateOnStart();

        var call = new DeclaredGroups(
            (provider, _, files) => [provider.GetRequiredService<RaftPlans>().Foresee(name, files).Settings]);
        services.AddSingleton(call);

        // The host stops the last service first: the client ends its calls before the server leaves.
        return AddHosted(builder, (provider, plans) => new HostedServer(
                () => plans.Server(name), provider,
                () => provider.GetRequiredKeyedService<HostedClient>(name).Stopped) { Call = call })
            .Add<ILeadership>(provider => provider.GetRequiredKeyedService<HostedServer>(name).Leaders)
            .Add<IRaftServer>(provider => provider.GetRequiredKeyedService<HostedServer>(name))
            .AddClient();
    }

    /// <summary>
    /// Adds a client of a cluster whose servers run elsewhere: <see cref="IRaftClient"/>, <see cref="RaftClient"/> and <see
    /// cref="RaftAdminClient"/>. <see cref="AddRaft(IServiceCollection, Action{RaftOptions}?)"/> includes one.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the options; null if all come from the configuration.</param>
    public static RaftBuilder AddRaftClient(this IServiceCollection services, Action<RaftClientOptions>? configure = null) =>
        services.AddRaftClient(Options.DefaultName, configure);

    /// <summary>
    /// Adds a client of a named group. Its services have the name as key. The configuration's section is
    /// <c>Raft:Groups:NAME:Client</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The name, which is also the default of <see cref="RaftClientOptions.Group"/>.</param>
    /// <param name="configure">Sets the options; null if all come from the configuration.</param>
    public static RaftBuilder AddRaftClient(
        this IServiceCollection services, string name, Action<RaftClientOptions>? configure = null)
    {
        var builder = Register(services, new RaftRegistration(name, HasServer: false));
        if (configure is not null) services.Configure(name, configure);
        return builder.AddClient();
    }

    private static RaftBuilder Register(IServiceCollection services, RaftRegistration registration)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(registration.Name);
        _ = new GroupName(registration.Group);   // Throws if the name is invalid.
        if (services.Any(known => !known.IsKeyedService
            && known.ImplementationInstance is RaftRegistration other && other.Name == registration.Name))
            throw new InvalidOperationException(registration.Name.Length > 0
                ? $"The group \"{registration.Name}\" is registered twice. AddRaft includes a client; give other groups other names."
                : "AddRaft or AddRaftClient was called twice without a name. AddRaft includes a client; give other groups names: "
                    + "AddRaft(\"orders\", …).");

        services.AddSingleton(registration);
        services.AddOptions();
        services.TryAddSingleton<RaftPlans>();
        if (services.All(known => known.IsKeyedService || known.ImplementationType != typeof(ServerValidation)))
        {
            services.AddSingleton<IValidateOptions<RaftOptions>, ServerValidation>();
            services.AddSingleton<IValidateOptions<RaftClientOptions>, ClientValidation>();

            // First, so that the application's code has the last word.
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<RaftOptions>, ConfiguredOptions>());
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<RaftClientOptions>, ConfiguredOptions>());
        }

        return new RaftBuilder(services, registration.Name);
    }

    private static RaftBuilder AddClient(this RaftBuilder builder)
    {
        var name = builder.Name;
        builder.Services.AddOptions<RaftClientOptions>(name).ValidateOnStart();
        return AddHosted(builder, (provider, plans) => new HostedClient(() => plans.Client(name), provider))
            .Add(provider => provider.GetRequiredKeyedService<HostedClient>(name).Client)
            .Add<IRaftClient>(provider => provider.GetRequiredKeyedService<RaftClient>(name))
            .Add(provider => new RaftAdminClient(provider.GetRequiredKeyedService<RaftClient>(name)));
    }

    private static RaftBuilder AddHosted<TService>(RaftBuilder builder, Func<IServiceProvider, RaftPlans, TService> create)
        where TService : class, IHostedService
    {
        var name = builder.Name;
        builder.Services.AddKeyedSingleton(name, (provider, _) => create(provider, provider.GetRequiredService<RaftPlans>()));
        builder.Services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<TService>(name));
        return builder;
    }
}
