using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// The groups that one call, such as <c>AddRaft</c> or <c>WithRaftCluster</c>, declares. Calls start in
/// sequence, but the first must already know the servers of the later ones, so that all groups are restored
/// or none.
/// </summary>
/// <param name="foresee">
/// Resolves the settings of the call's servers from the application's services, HOCON and files, and logs
/// nothing. Returns null for a group of which this node is only a client.
/// </param>
internal sealed class DeclaredGroups(Func<IServiceProvider, Config, ConfigFiles, RaftNodeSettings?[]> foresee)
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredGroups>> OfBuilder =
        [];

    // Keyed by provider, because several hosts can be built from one service collection.
    private readonly ConditionalWeakTable<IServiceProvider, RaftNodeSettings[]> _started = [];

    /// <summary>The journal with which the groups start; null if the call starts them itself.</summary>
    public string? JournalPluginId { get; init; }

    /// <summary>All calls that were made on an application's services or on its actor system's
    /// builder.</summary>
    public static IEnumerable<DeclaredGroups> AllOf(IServiceProvider services)
    {
        var builder = services.GetService<AkkaConfigurationBuilder>();
        var ofBuilder = builder is null ? [] : OfBuilder.GetOrCreateValue(builder);
        return (services.GetService<IEnumerable<DeclaredGroups>>() ?? []).Concat(ofBuilder);
    }

    /// <summary>False for a second actor system that only shares the host's services.</summary>
    public static bool AreFor(ActorSystem system) => system.Settings.Setup.Get<HasCalls>().HasValue;

    public void AddTo(AkkaConfigurationBuilder builder)
    {
        HoconCycles.Refuse(builder.Configuration.GetOrElse(Config.Empty));

        // Hide secrets now: Akka logs its settings before any group starts, so only the builder can do it.
        var copies = LoggedSecrets.HiddenCopiesOf(builder.Configuration.GetOrElse(Config.Empty));
        if (!copies.IsEmpty) builder.AddHocon(copies, HoconAddMode.Prepend);
        LoggedSecrets.Prevent(builder.Configuration.GetOrElse(Config.Empty));
        OfBuilder.GetOrCreateValue(builder).Add(this);
        builder.AddSetup(new HasCalls());
    }

    public void OnStarting(IServiceProvider services, RaftNodeSettings[] servers) =>
        _started.AddOrUpdate(services, servers);

    /// <summary>The settings with which the servers started, or else with which they would start
    /// now.</summary>
    public IEnumerable<RaftNodeSettings> Servers(IServiceProvider services, Config hocon, ConfigFiles files)
    {
        if (_started.TryGetValue(services, out var started)) return started;
        try
        {
            return foresee(services, hocon, files).OfType<RaftNodeSettings>();
        }
        catch (RaftConfigurationException)
        {
            return [];   // Its own start reports the mistakes.
        }
    }

    /// <summary>Marks an actor system whose builder has declared groups.</summary>
    private sealed class HasCalls : Setup;
}
