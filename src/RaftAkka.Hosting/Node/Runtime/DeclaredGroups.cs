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
/// The groups of one call, such as <c>AddRaft</c> or <c>WithRaftCluster</c>. Calls start one after the other,
/// but the first must already know the servers of the later ones, so that a restore takes all groups or none.
/// </summary>
/// <param name="foresee">
/// Plans the call's servers from the application's services, HOCON and files, and logs nothing. A group of
/// which this node is only a client has null.
/// </param>
internal sealed class DeclaredGroups(Func<IServiceProvider, Config, ConfigFiles, RaftNodeSettings?[]> foresee)
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredGroups>> OfBuilder =
        [];

    // Several hosts can be built from one collection of services.
    private readonly ConditionalWeakTable<IServiceProvider, RaftNodeSettings[]> _started = [];

    /// <summary>The journal with which the groups start; null if the call starts them itself.</summary>
    public string? JournalPluginId { get; init; }

    /// <summary>The calls on an application's services, and on the builder of its actor system.</summary>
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

        // Akka logs its settings before any of these groups starts, so only the builder can prevent that.
        var copies = LoggedSecrets.HiddenCopiesOf(builder.Configuration.GetOrElse(Config.Empty));
        if (!copies.IsEmpty) builder.AddHocon(copies, HoconAddMode.Prepend);
        LoggedSecrets.Prevent(builder.Configuration.GetOrElse(Config.Empty));
        OfBuilder.GetOrCreateValue(builder).Add(this);
        builder.AddSetup(new HasCalls());
    }

    public void OnStarting(IServiceProvider services, RaftNodeSettings[] servers) =>
        _started.AddOrUpdate(services, servers);

    /// <summary>The servers as they have started, or else as they would start now.</summary>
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

    /// <summary>Marks the actor system of a builder with such calls.</summary>
    private sealed class HasCalls : Setup;
}
