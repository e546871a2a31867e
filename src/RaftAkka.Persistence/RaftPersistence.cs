using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Inspecting;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;

namespace RaftAkka.Persistence;

/// <summary>The Akka extension for an actor system that configures the plugins with plain HOCON.</summary>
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
        HoconCycles.Refuse(system.Settings.Config);
        system.Settings.InjectTopLevelFallback(DefaultConfiguration());
        if (GroupPlan.IsSet(system.Settings.Config.GetConfig(JournalPluginId))) GetClient();
    }

    internal ActorSystem System => _system;

    /// <summary>The defaults of the journal, the snapshot store and the read journal.</summary>
    public static Config DefaultConfiguration() => Inspection.IsRunning
        ? JournalDefaults.Plugins.WithFallback(IsolatedTransport.Settings)
        : JournalDefaults.Plugins;

    /// <summary>
    /// Adds the defaults to an actor system, and starts the journal <see cref="JournalPluginId"/> if its
    /// section is set. Without this call, a journal starts on first use, which is too late for a server that
    /// other nodes need.
    /// </summary>
    /// <exception cref="RaftConfigurationException">
    /// The section has mistakes; the message lists them.
    /// </exception>
    /// <exception cref="InvalidOperationException">The embedded server has failed.</exception>
    public static RaftPersistence Get(ActorSystem system) =>
        system.WithExtension<RaftPersistence, RaftPersistenceProvider>();

    /// <summary>
    /// Starts a journal if necessary, and returns its client, for use with the status, backups and a
    /// <see cref="RaftAdminClient"/>. The plugins share the client, so do not dispose it.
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

    /// <summary>
    /// Starts the journal if necessary, and returns the operator's client for its pending messages.
    /// </summary>
    /// <param name="journalPluginId">The path of the journal's section.</param>
    public MessageClient GetMessages(string journalPluginId = JournalPluginId)
    {
        GetClient(journalPluginId);
        var connection = JournalConnection.Of(_system, journalPluginId);
        return new MessageClient(() => connection.Client);
    }

    /// <summary>
    /// Starts a journal if necessary, and returns its server in this process, which you can stop and start.
    /// </summary>
    /// <param name="journalPluginId">The path of the journal's section.</param>
    /// <exception cref="InvalidOperationException">This process has only a client of the journal.</exception>
    public IRaftServer GetServer(string journalPluginId = JournalPluginId)
    {
        ArgumentException.ThrowIfNullOrEmpty(journalPluginId);
        return JournalConnection.Of(_system, journalPluginId).Server ?? throw new InvalidOperationException(
            $"The journal {journalPluginId} has no data-directory, and so no server in this process.");
    }

    /// <summary>
    /// Removes a persistence id with its events, tags, snapshots and reminders. A running actor with that id
    /// restarts without them. The bytes are removed from the disks within a week, or when you call
    /// <see cref="PurgeAsync"/>.
    /// </summary>
    /// <remarks>
    /// The messages that the id has sent still arrive. While a message to it is pending, the erase waits, and
    /// then fails. For a sharded entity with reminders, use the overload that takes its recipient.
    /// </remarks>
    /// <returns>Whether the id existed.</returns>
    /// <exception cref="OutcomeUnknownException">The erase may be unfinished. Call again.</exception>
    /// <exception cref="RaftClientException">
    /// For any other client error: the erase has removed nothing.
    /// </exception>
    public Task<bool> EraseAsync(
        string persistenceId, string journalPluginId = JournalPluginId,
        CancellationToken cancellationToken = default) =>
        EraseAsync(persistenceId, named: null, journalPluginId, cancellationToken);

    /// <summary>
    /// Removes everything that was deleted or erased before the call from the files of every server and view,
    /// but not from backups. Each server rewrites its whole state in turn, and keeps serving meanwhile. Safe
    /// to repeat. After an erase, the journal does this automatically, within its setting
    /// <c>purge-within</c>.
    /// </summary>
    /// <exception cref="PurgeFailedException">The message names what still has the data.</exception>
    /// <exception cref="RaftClientException">No majority answers, or the call is not permitted.</exception>
    public Task PurgeAsync(
        string journalPluginId = JournalPluginId, CancellationToken cancellationToken = default)
    {
        var client = GetClient(journalPluginId);
        var connection = JournalConnection.Of(_system, journalPluginId);
        var purge = new JournalPurge(client, connection.Client);
        return connection.Erases.RunForCallerAsync(erasedId: null, async () =>
        {
            await purge.RunAsync(_ => { }, cancellationToken).ConfigureAwait(false);
            return true;
        });
    }

    /// <summary>
    /// For tests: compares this application's release with the catalog in a backup, as its startup in
    /// production will. Start the application on an empty temporary directory first. This call restores the
    /// backup into another temporary directory, on which no handler, view or delivery ever runs.
    /// </summary>
    /// <param name="backup">
    /// A backup file, or a backup target: a folder, or <c>s3://bucket/prefix</c>. It is only read.
    /// </param>
    /// <param name="journalPluginId">
    /// The path of the section of the journal from which the backup was taken.
    /// </param>
    /// <param name="cancellationToken">Ends the comparison.</param>
    /// <exception cref="InvalidOperationException">
    /// The release would be refused, and the message says why. Or the backup has no catalog.
    /// </exception>
    /// <exception cref="FileNotFoundException">There is no such file or folder.</exception>
    public Task CheckReleaseAsync(
        string backup, string journalPluginId = JournalPluginId,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(backup);
        GetClient(journalPluginId);
        return BackupJournal.UseAsync(backup, CompareAsync, cancellationToken);

        async Task CompareAsync(JournalClient copy)
        {
            var catalog = await copy.ReadCatalogAsync(cancellationToken).ConfigureAwait(false)
                ?? throw new InvalidOperationException(
                    "The backup has no catalog, so nothing was compared. A journal has one once all its "
                    + "servers and instances run RaftAkka 0.9.0 or later. Use a backup from after that.");
            await JournalConnection.Of(_system, journalPluginId).Release
                .RequireAdmissibleAsync(copy, catalog, cancellationToken).ConfigureAwait(false);
        }
    }

    internal Task<bool> EraseAsync(
        string persistenceId, NamedRecipient? named, string journalPluginId, CancellationToken token)
    {
        var connection = JournalConnection.Of(_system, journalPluginId);
        return connection.Erases.RunForCallerAsync(
            persistenceId, () => EraseAndRestartAsync(connection, persistenceId, named, token));
    }

    private static async Task<bool> EraseAndRestartAsync(
        JournalConnection connection, string persistenceId, NamedRecipient? named, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        var id = Packer.Name(persistenceId, "persistence id", JournalLimits.IdBytesMax);
        var options = connection.AggregateErases.Select(optionsOf => optionsOf(persistenceId))
            .FirstOrDefault(own => own is not null)
            ?? new() { Timeout = ((IOrderingClient)connection.Raft).Timeout };
        var first = await connection.Client.EraseAsync(id, token, options with { Named = named })
            .ConfigureAwait(false);
        try
        {
            await connection.Erases.RestartEverywhereAsync(persistenceId, token).ConfigureAwait(false);
            return first is { HasRemovedId: true };
        }
        catch (RaftClientException e)
        {
            throw new OutcomeUnknownException(
                $"The id is erased, but its actor may still run. Erase it again. {e.Message}", e);
        }
    }
}

/// <summary>
/// List this class in <c>akka.extensions</c> instead of calling <see cref="RaftPersistence.Get"/>.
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
