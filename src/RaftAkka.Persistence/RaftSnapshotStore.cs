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
    private readonly bool _isOptional;
    private SnapshotMetadata? _failedSave;

    /// <summary>Starts the journal's client and server, unless they run already.</summary>
    /// <param name="config">The plugin's section.</param>
    public RaftSnapshotStore(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var system = (ExtendedActorSystem)Context.System;
        var journal = JournalDefaults.WritePlugin(config);
        _connection = JournalConnection.Of(system, journal).StartOrLog();
        var payloads = Payloads.Of(system, Self.Path.Name, config, _connection.ReadsBack);
        _snapshots = new SnapshotCalls(() => _connection.Client, payloads);
        _isOptional = config.GetBoolean("snapshot-is-optional");
    }

    /// <inheritdoc/>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default) => _connection.CheckHealthAsync(cancellationToken);

    /// <inheritdoc/>
    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        try
        {
            // Wait for the previous replay to end. If the actor restarted during that replay, it would
            // mistake the remaining messages for its new replay.
            if (ActorHistory.Current is { } actor)
                await actor.Replay.WaitAsync(cancellationToken).ConfigureAwait(false);

            var found =
                await _snapshots.LoadAsync(persistenceId, criteria, cancellationToken).ConfigureAwait(false);
            _connection.Skipped.Remove(persistenceId);
            return found;
        }
        catch (Exception e) when (_isOptional)
        {
            _connection.Skipped.Add(persistenceId, e);
            throw;
        }
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is LoadSnapshot && _connection.HeldRecoveries?.TryHold(Self, message, Sender) == true)
            return true;

        return ActorHistory.Receive(message, Sender, () => base.AroundReceive(receive, message));
    }

    /// <inheritdoc/>
    protected override bool ReceivePluginInternal(object message)
    {
        _failedSave = (message as SaveSnapshotFailure)?.Metadata;
        return false;
    }

    /// <inheritdoc/>
    protected override async Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) =>
        await _snapshots.SaveAsync(metadata, snapshot, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(metadata);

        // Ignore the delete that Akka issues after a failed save to remove a partial write. Saves are atomic
        // here, and an earlier, acknowledged snapshot may have the same sequence number.
        if (ReferenceEquals(Interlocked.Exchange(ref _failedSave, null), metadata)) return Task.CompletedTask;

        var latest = metadata.Timestamp == DateTime.MinValue ? DateTime.MaxValue : metadata.Timestamp;
        var one = new SnapshotSelectionCriteria(metadata.SequenceNr, latest, metadata.SequenceNr);
        return DeleteAsync(metadata.PersistenceId, one, cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        await _snapshots.DeleteAsync(persistenceId, criteria, cancellationToken).ConfigureAwait(false);
}
