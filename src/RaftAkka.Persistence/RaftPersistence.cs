using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence;

/// <summary>The extension of an actor system that uses the plugins with plain HOCON.</summary>
public sealed class RaftPersistence : IExtension
{
    /// <summary>The path of the journal's section.</summary>
    public const string JournalPluginId = JournalDefaults.Journal;

    /// <summary>The path of the snapshot store's section.</summary>
    public const string SnapshotPluginId = JournalDefaults.SnapshotStore;

    private readonly ActorSystem _system;

    internal RaftPersistence(ExtendedActorSystem system)
    {
        _system = system;
        system.Settings.InjectTopLevelFallback(DefaultConfiguration());
        if (JournalPlan.IsSet(system.Settings.Config.GetConfig(JournalPluginId))) GetClient();
    }

    /// <summary>The defaults of the journal, the snapshot store and the read journal.</summary>
    public static Config DefaultConfiguration() => JournalDefaults.Plugins;

    /// <summary>
    /// Adds the defaults to an actor system, and starts the journal <see cref="JournalPluginId"/> if its
    /// section is set. Otherwise a journal starts with its first use, which is too late for a server that
    /// others need.
    /// </summary>
    /// <exception cref="RaftConfigurationException">
    /// The section has mistakes; the message lists them.
    /// </exception>
    /// <exception cref="InvalidOperationException">The embedded server has failed.</exception>
    public static RaftPersistence Get(ActorSystem system) =>
        system.WithExtension<RaftPersistence, RaftPersistenceProvider>();

    /// <summary>
    /// Starts a journal unless it runs, and returns its client: for the status, for backups, and for a <see
    /// cref="RaftAdminClient"/>. The plugins share it, so do not dispose it.
    /// </summary>
    /// <param name="journalPluginId">The path of the journal's section.</param>
    /// <exception cref="RaftConfigurationException">
    /// The section has mistakes; the message lists them.
    /// </exception>
    /// <exception cref="InvalidOperationException">The embedded server has failed.</exception>
    public RaftClient GetClient(string journalPluginId = JournalPluginId)
    {
        ArgumentException.ThrowIfNullOrEmpty(journalPluginId);
        return JournalConnection.Of(_system, journalPluginId).StartAndWait();
    }
}

/// <summary>
/// Name it in <c>akka.extensions</c> in place of a call of <see cref="RaftPersistence.Get"/>.
/// </summary>
public sealed class RaftPersistenceProvider : ExtensionIdProvider<RaftPersistence>
{
    /// <inheritdoc/>
    public override RaftPersistence CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new RaftPersistence(system);
    }
}
