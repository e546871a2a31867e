using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Copying;

namespace RaftAkka.Persistence;

/// <summary>
/// Copies the journal of another plugin: all events in their order, with sequence numbers, tags, timestamps
/// and manifests; the highest sequence numbers; and the newest snapshot of each id. Offsets are not kept.
/// Nothing else may write to either journal meanwhile. A copy that was interrupted continues.
/// </summary>
/// <param name="queries">
/// The source's read journal, with <see cref="ICurrentAllEventsQuery"/> and <see
/// cref="ICurrentPersistenceIdsQuery"/>.
/// </param>
/// <param name="journalPluginId">The path of the source's journal. It must have no event adapters.</param>
/// <param name="snapshotPluginId">The path of the source's snapshot store; null if it has none.</param>
public sealed class JournalImport(IReadJournal queries, string journalPluginId, string? snapshotPluginId)
{
    private const int IdsAtOnce = 8;

    /// <summary>The path of the journal to copy to. Default <c>akka.persistence.journal.raft</c>.</summary>
    public string TargetPluginId { get; init; } = RaftPersistence.JournalPluginId;

    /// <summary>
    /// Ids that the source's query does not list, usually those whose events are all deleted. Without them,
    /// their snapshots are not copied. Default: none.
    /// </summary>
    public IEnumerable<string> MoreIds { get; init; } = [];

    /// <summary>Runs the copy.</summary>
    /// <param name="system">An actor system with both plugins, and the application's serializers.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <exception cref="InvalidOperationException">
    /// The source does not suit, or has changed; the message says what to do.
    /// </exception>
    public async Task<JournalImportResult> RunAsync(
        ActorSystem system, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(system);
        if (queries is not (ICurrentAllEventsQuery all and ICurrentPersistenceIdsQuery ids))
            throw new InvalidOperationException(
                $"{queries?.GetType().Name} lacks CurrentAllEvents or CurrentPersistenceIds, so it "
                + "cannot be copied.");

        var copy = Prepare(system);
        var materializer = system.Materializer();
        var events = await all.CurrentAllEvents(Offset.NoOffset()).Grouped(copy.EventsMax)
            .SelectAsync(1, next => copy.CopyEventsAsync(next, cancellationToken))
            .RunAggregate(0L, (sum, count) => sum + count, materializer).ConfigureAwait(false);
        return await ids.CurrentPersistenceIds().Concat(Source.From(MoreIds))
            .SelectAsync(IdsAtOnce, id => copy.FinishAsync(id, cancellationToken))
            .RunAggregate(
                new JournalImportResult(events, 0, 0),
                (sum, hasSnapshot) => new(events, sum.Ids + 1, sum.Snapshots + (hasSnapshot ? 1 : 0)),
                materializer)
            .ConfigureAwait(false);
    }

    private JournalCopy Prepare(ActorSystem system)
    {
        RaftPersistence.Get(system);
        var config = system.Settings.Config;
        if (config.GetValue($"{journalPluginId}.event-adapter-bindings")?.GetObject() is { Items.Count: > 0 })
            throw new InvalidOperationException(
                $"{journalPluginId} has event adapters, so the copy would store what they return instead "
                + "of the stored events. Nothing was copied. Remove them from the program that copies.");

        var plugins = Akka.Persistence.Persistence.Instance.Apply(system);
        var source = new SourceJournal(
            system, plugins.JournalFor(journalPluginId),
            snapshotPluginId is null ? null : plugins.SnapshotStoreFor(snapshotPluginId));
        var target = JournalConnection.Of(system, TargetPluginId);
        var payloads =
            new Payloads((ExtendedActorSystem)system, config.GetString($"{TargetPluginId}.serializer"));
        return new JournalCopy(source, target.Client, target.StartAndWait(), payloads);
    }
}

/// <summary>What a run of <see cref="JournalImport"/> has done.</summary>
/// <param name="Events">The number of events that it has copied; without those of an earlier run.</param>
/// <param name="Ids">The number of persistence ids that it has checked.</param>
/// <param name="Snapshots">The number of snapshots that it has copied.</param>
public sealed record JournalImportResult(long Events, long Ids, long Snapshots);
