using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;
using RaftAkka.Campaigns.Load;

namespace RaftAkka.Persistence.Benchmarks.Load;

/// <summary>
/// A journal that only counts each id's events, and replays new ones. A load on it takes the time of Akka and
/// the actors, which no plugin can save.
/// </summary>
internal sealed class CountingJournal : AsyncWriteJournal
{
    private readonly ConcurrentDictionary<string, long> _highest = new(StringComparer.Ordinal);

    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        for (var number = fromSequenceNr; number <= toSequenceNr; number++)
            recoveryCallback(new Persistent(new byte[Write.DefaultBytes], number, persistenceId));
        return Task.CompletedTask;
    }

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        Task.FromResult(_highest.GetValueOrDefault(persistenceId));

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        foreach (var write in messages) _highest[write.PersistenceId] = write.HighestSequenceNr;
        return Task.FromResult<IImmutableList<Exception?>?>(null);
    }

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}

/// <summary>The snapshot store beside a <see cref="CountingJournal"/>. It keeps the last objects.</summary>
internal sealed class LastSnapshots : SnapshotStore
{
    private readonly ConcurrentDictionary<string, SelectedSnapshot> _last = new(StringComparer.Ordinal);

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Task.FromResult(_last.GetValueOrDefault(persistenceId));

    protected override Task SaveAsync(
        SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        _last[metadata.PersistenceId] = new SelectedSnapshot(metadata, snapshot);
        return Task.CompletedTask;
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
