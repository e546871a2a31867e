using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// A server that an application has added to its services, or to the builder of its actor system. The servers
/// start one after the other, but the first must already know the later ones, so that a restore takes all
/// groups or none.
/// </summary>
/// <param name="read">
/// Reads the server's settings from the application's services and HOCON, and logs nothing. It returns null
/// if they ask for no server.
/// </param>
internal sealed class DeclaredServer(Func<IServiceProvider, Config, RaftNodeSettings?> read)
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredServer>> OfBuilder =
        [];

    /// <summary>A server's settings, with its siblings among the servers of an application.</summary>
    public static RaftNodeSettings WithSiblings(RaftNodeSettings own, IServiceProvider services) =>
        SiblingGroup.AddTo(own, AllOf(services, application: null));

    /// <inheritdoc cref="WithSiblings(RaftNodeSettings, IServiceProvider)"/>
    public static RaftNodeSettings WithSiblings(RaftNodeSettings own, ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? SiblingGroup.AddTo(own, AllOf(ApplicationSystem.ServicesOf(system), system.Settings.Config))
            : own;

    public void AddTo(AkkaConfigurationBuilder builder) => OfBuilder.GetOrCreateValue(builder).Add(this);

    // A server of AddRaft may start before the actor system exists, and then reads the builder's HOCON.
    private static IEnumerable<RaftNodeSettings> AllOf(IServiceProvider services, Config? application)
    {
        var builder = services.GetService<AkkaConfigurationBuilder>();
        application ??= (builder?.Configuration.GetOrElse(Config.Empty) ?? Config.Empty)
            .WithFallback(ConfigurationFactory.Default());
        var ofBuilder = builder is null ? [] : OfBuilder.GetOrCreateValue(builder);
        foreach (var server in (services.GetService<IEnumerable<DeclaredServer>>() ?? []).Concat(ofBuilder))
            if (server.Read(services, application) is { } settings)
                yield return settings;
    }

    private RaftNodeSettings? Read(IServiceProvider services, Config application)
    {
        try
        {
            return read(services, application);
        }
        catch (RaftConfigurationException)
        {
            return null;   // Its own start reports the mistakes.
        }
    }
}
