using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Persistence;

/// <summary>The snapshot store <c>akka.persistence.snapshot-store.raft</c>. Akka creates it.</summary>
public sealed class RaftSnapshotStore : SnapshotStore
{
    private readonly JournalConnection _connection;
    private readonly SnapshotCalls _snapshots;

    /// <summary>Starts the journal's client and server, unless they run already.</summary>
    /// <param name="config">The plugin's section.</param>
    public RaftSnapshotStore(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var system = (ExtendedActorSystem)Context.System;
        _connection = JournalConnection.Of(system, JournalDefaults.WritePlugin(config)).StartOrLog();
        _snapshots =
            new SnapshotCalls(() => _connection.Client, new Payloads(system, config.GetString("serializer")));
    }

    /// <inheritdoc/>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default) => _connection.CheckHealthAsync(cancellationToken);

    /// <inheritdoc/>
    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _snapshots.LoadAsync(persistenceId, criteria, cancellationToken);

    /// <inheritdoc/>
    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) =>
        await _snapshots.SaveAsync(metadata, snapshot, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        var latest = metadata.Timestamp == DateTime.MinValue ? DateTime.MaxValue : metadata.Timestamp;
        var one = new SnapshotSelectionCriteria(metadata.SequenceNr, latest, metadata.SequenceNr);
        return DeleteAsync(metadata.PersistenceId, one, cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        await _snapshots.DeleteAsync(persistenceId, criteria, cancellationToken).ConfigureAwait(false);
}
