using System.Text;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.AkkaInternals;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Inspecting;
using RaftAkka.Persistence.Mending;
using RaftAkka.Settings;

namespace RaftAkka.Persistence;

/// <summary>
/// Adds the journal, the snapshot store and the read journal in <c>AddAkka</c>. Their client and server start
/// with the application's actor system. Mistakes make that start fail with a <see
/// cref="RaftConfigurationException"/> that lists them.
/// </summary>
public static partial class RaftPersistenceHosting
{
    /// <summary>Stores events and snapshots in a directory, with one embedded server.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="dataDirectory">The directory. It is created if it is missing.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder builder, string dataDirectory)
    {
        ArgumentException.ThrowIfNullOrEmpty(dataDirectory);
        return builder.WithRaftPersistence(options => options.DataDirectory = dataDirectory);
    }

    /// <summary>Stores events and snapshots in an embedded server or in a cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configuration">
    /// The root configuration, which is needed for the order of its sources.
    /// </param>
    /// <param name="sectionName">
    /// The path of the section, such as <c>Journal</c>. It has the same keys as in the overload that takes a
    /// section.
    /// </param>
    /// <param name="configure">Changes the options afterwards; null to leave them.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">The configuration is no <c>IConfigurationRoot</c>.</exception>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder builder, IConfiguration configuration, string sectionName,
        Action<RaftPersistenceOptions>? configure = null)
    {
        var section = WholeConfiguration.SectionOf(configuration, sectionName);
        return builder.WithRaftPersistence(options =>
        {
            var check = options.Read(section, configuration);
            builder.WithStart((system, _) => check.CheckSources(system, options.PluginId));
            configure?.Invoke(options);
        });
    }

    /// <summary>Stores events and snapshots in an embedded server or in a cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="section">
    /// Its keys are named like the properties of <see cref="RaftPersistenceOptions"/> and
    /// <see cref="RaftNodeSettings"/>, and below <c>Client</c> like those of
    /// <see cref="RaftClientSettings"/>. It also takes <c>Tls</c>. Only code sets <c>Identifier</c> and
    /// <c>IsDefaultPlugin</c>.
    /// </param>
    /// <param name="configure">Changes the options afterwards; null to leave them.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder builder, IConfigurationSection section,
        Action<RaftPersistenceOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(section);
        return builder.WithRaftPersistence(options =>
        {
            var check = options.Read(section);
            builder.WithStart((system, _) => check.CheckSources(system, options.PluginId));
            configure?.Invoke(options);
        });
    }

    /// <summary>Stores events and snapshots in an embedded server or in a cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configure">Sets the options; null if all come from HOCON.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftPersistence(
        this AkkaConfigurationBuilder builder, Action<RaftPersistenceOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new RaftPersistenceOptions();
        configure?.Invoke(options);
        if (!Word().IsMatch(options.Identifier))
            throw new RaftConfigurationException(nameof(RaftPersistenceOptions), [
                $"Identifier is \"{options.Identifier}\"; expected letters, digits, dashes and underscores.",
            ]);

        var journal = new Journal(options.IsDefaultPlugin) { Identifier = options.Identifier };
        var snapshots = new Snapshots(options.IsDefaultPlugin) { Identifier = options.Identifier };
        var ofSnapshots = options.Values.Without(key => key != "serializer");
        var queries = $"akka.persistence.query.journal.{options.Identifier}";
        var defaults =
            HoconTree.FromPaths([(queries, JournalDefaults.Plugins.GetValue(JournalDefaults.ReadJournal))]);
        var plugin = journal.PluginId;
        new DeclaredGroups((_, hocon, files) => [GroupPlan.Read(hocon, plugin, files).Server?.Settings])
        {
            JournalPluginId = plugin,
        }.AddTo(builder);
        if (Inspection.IsRunning) builder.AddHocon(IsolatedTransport.Settings, HoconAddMode.Prepend);
        return builder
            .WithJournalAndSnapshot(journal, snapshots, options.Journal, options.SnapshotStore)
            .AddHocon(options.Values.At(journal.PluginId), HoconAddMode.Prepend)
            .AddHocon(ofSnapshots.At(snapshots.PluginId), HoconAddMode.Prepend)
            .AddHocon(
                $"""
                {snapshots.PluginId}.write-plugin = "{journal.PluginId}"
                {queries}.write-plugin = "{journal.PluginId}"
                """,
                HoconAddMode.Prepend)
            .AddHocon(defaults.ToConfig(), HoconAddMode.Append)
            .WithStart((system, _) => RaftPersistence.Get(system).GetClient(journal.PluginId));
    }

    /// <summary>
    /// Registers an upcaster, which replaces or drops stored events that cannot be deserialized. It applies
    /// to actors, queries, projections and views alike.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="mend">
    /// Returns the replacement event, which then goes through the event adapters, or null to drop the event.
    /// For an event that it does not know, it should throw <see cref="UnreadableEvent.Error"/>. The stored
    /// bytes do not change, so it must return the same result each time, on any thread.
    /// </param>
    /// <returns>The same builder.</returns>
    /// <exception cref="InvalidOperationException">The builder has an event mender already.</exception>
    public static AkkaConfigurationBuilder WithEventMender(
        this AkkaConfigurationBuilder builder, Func<UnreadableEvent, object?> mend)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (BuilderSetups.Find<EventMenderSetup>(builder).Any())
            throw new InvalidOperationException(
                "WithEventMender was called twice, but an actor system has one event mender. Let one "
                + "function handle all events.");

        return builder.AddSetup(new EventMenderSetup(mend));
    }

    [GeneratedRegex(@"\A[A-Za-z0-9_-]+\z")]
    private static partial Regex Word();

    private sealed class Journal(bool isDefault) : JournalOptions(isDefault)
    {
        public override string Identifier { get; set; } = "";

        protected override Config InternalDefaultConfig =>
            JournalDefaults.Plugins.GetConfig(JournalDefaults.Journal);

        // The base class would overwrite the application's serializer and auto-initialize.
        protected override StringBuilder Build(StringBuilder sb) =>
            IsDefaultPlugin ? sb.AppendLine("akka.persistence.journal.plugin = " + PluginId) : sb;
    }

    private sealed class Snapshots(bool isDefault) : SnapshotOptions(isDefault)
    {
        public override string Identifier { get; set; } = "";

        protected override Config InternalDefaultConfig =>
            JournalDefaults.Plugins.GetConfig(JournalDefaults.SnapshotStore);

        protected override StringBuilder Build(StringBuilder sb) =>
            IsDefaultPlugin ? sb.AppendLine("akka.persistence.snapshot-store.plugin = " + PluginId) : sb;
    }
}
