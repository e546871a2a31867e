using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Systems;

/// <summary>Tells where an application runs, from its actor system or its services.</summary>
internal static class ApplicationEnvironment
{
    /// <summary>The environment of its host; without a host, that of the process.</summary>
    public static string NameOf(object application)
    {
        try
        {
            return HostOf(application)?.EnvironmentName ?? ProcessEnvironment.Name;
        }
        catch (ObjectDisposedException)
        {
            return ProcessEnvironment.Name;   // An actor system may outlive its container.
        }
    }

    public static bool IsDevelopment(object application) =>
        ProcessEnvironment.IsDevelopment(NameOf(application));

    /// <summary>Whether it runs outside Development and the test kit.</summary>
    public static bool IsDeployed(object application) =>
        !IsDevelopment(application) && !(application is ActorSystem system && HasTestKit(system));

    // Checks the configured list, because it also contains extensions that have not started yet.
    private static bool HasTestKit(ActorSystem system) => system.Settings.Config
        .GetStringList("akka.extensions", [])
        .Any(name => name.StartsWith("RaftAkka.TestKit.", StringComparison.Ordinal));

    private static IHostEnvironment? HostOf(object application) => application switch
    {
        IServiceProvider services => services.GetService<IHostEnvironment>(),
        ActorSystem system when system.Settings.Setup.Get<DependencyResolverSetup>().HasValue =>
            DependencyResolver.For(system).Resolver.GetService<IHostEnvironment>(),
        _ => null,
    };
}
