using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// Reads any plugin through Akka, and serializes again. Only its queries have the order and the tags of
/// events, and only its replays have their writers and the manifests of event adapters. So it reads both.
/// </summary>
internal sealed class PluginRecords(ActorSystem system, string journalId, string? serializer = null)
{
    private const int PageEvents = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly PersistenceExtension _plugins = Akka.Persistence.Persistence.Instance.Apply(system);
    private readonly Payloads _payloads = new((ExtendedActorSystem)system, serializer);

    public IEnumerable<string>? MoreIds { get; init; }

    public Func<EventEnvelope, IEnumerable<string>>? TagsOf { get; init; }

    public bool Renumber { get; init; }

    /// <summary>Waits until plugins answer. Akka.Persistence.Sql has made its tables then.</summary>
    public void Start(string? snapshotId)
    {
        Replay(nameof(Start), 1, 0);
        if (snapshotId is not null) Ask(snapshotId, nameof(Start), SnapshotSelectionCriteria.Latest);
    }

    /// <summary>All records but the snapshots.</summary>
    /// <param name="queries">The read journal.</param>
    /// <param name="counter">Returns the last offset. Called if a deleted event may have had it.</param>
    public IEnumerable<RawRecord> Events(IReadJournal queries, Func<long> counter)
    {
        if (queries is not (ICurrentAllEventsQuery all and ICurrentPersistenceIdsQuery ids))
            throw new InvalidDataException($"{queries} lacks CurrentAllEvents or CurrentPersistenceIds.");

        var counts = Run(ids.CurrentPersistenceIds()).Union(MoreIds ?? []).ToDictionary(id => id, _ => 0L);
        var (offset, written, hasTags, isEmptied) = (0L, 0L, false, false);
        foreach (var page in Run(all.CurrentAllEvents(Offset.NoOffset())).Chunk(PageEvents))
        {
            var replayed = page.GroupBy(found => found.PersistenceId, found => found.SequenceNr)
                .SelectMany(id => Replay(id.Key, id.Min(), id.Max()).Events)
                .ToDictionary(stored => (stored.PersistenceId, stored.SequenceNr));
            foreach (var found in page)
            {
                var stored = replayed.GetValueOrDefault((found.PersistenceId, found.SequenceNr))
                    ?? throw Disagrees(found.PersistenceId);
                offset = Renumber ? offset + 1
                    : found.Offset is Sequence { Value: > 0 and <= Gaps.OffsetMax } number ? number.Value
                    : throw new InvalidDataException(
                        $"The source has the offset {found.Offset}, which is no Sequence from 1 to "
                        + "2^53 - 2^48. Set Renumber, and run each projection from the start afterwards.");
                counts[found.PersistenceId] = counts.GetValueOrDefault(found.PersistenceId) + 1;

                // Some plugins store and replay the wrapper of the tags, which is no part of the event.
                var (payload, tags) = (stored.Payload, (found.Tags ?? []).AsEnumerable());
                for (; payload is Tagged tagged; payload = tagged.Payload) tags = tags.Concat(tagged.Tags);
                hasTags |= tags.Any();
                var (id, manifest, bytes) = Serialize(payload);
                yield return new RawEvent(
                    offset, found.PersistenceId, found.SequenceNr, new(found.Timestamp, DateTimeKind.Utc),
                    stored.WriterGuid ?? "", [.. (TagsOf?.Invoke(found) ?? tags).Distinct()],
                    stored.Manifest ?? "", id, manifest, bytes);
            }
        }

        if (offset > 0 && !hasTags && TagsOf is null
            && queries is IEventsByTagQuery or ICurrentEventsByTagQuery)
            throw new InvalidDataException(
                "No envelope of the source has a tag, and some plugins never show tags there. Set TagsOf to "
                + "a function that returns an event's tags, or none if you use none.");

        foreach (var (id, count) in counts)
        {
            var (left, last, replay) = (count, 0L, Replay(id, 1, long.MaxValue, PageEvents));
            for (; replay.Events is [.., var end]; replay = Replay(id, last + 1, long.MaxValue, PageEvents))
                (left, last) = (left - replay.Events.Count, end.SequenceNr);
            if (left != 0) throw Disagrees(id);

            isEmptied |= replay.Highest > last;
            written += Math.Max(replay.Highest, last);
            if (Math.Max(replay.Highest, last) is > 0 and var highest) yield return new RawId(id, highest);
        }

        if (MoreIds is null && (Renumber || offset > written))
            throw new InvalidDataException(
                "The source's ids do not account for its offsets, so it may not list those whose events are "
                + "all deleted. Set MoreIds to them (its stored snapshots name them), or to an empty list.");

        var isLast = !isEmptied || Renumber || offset == written;
        yield return new RawLastOffset(isLast ? offset : Math.Max(offset, counter()));
    }

    public IEnumerable<RawRecord> Snapshots(string store, IEnumerable<string> ids)
    {
        foreach (var id in ids)
            for (var next = Load(id, new(long.MaxValue)); next is not null; next = Before(next.Metadata))
            {
                var (of, (serializerId, manifest, bytes)) = (next.Metadata, Serialize(next.Snapshot));
                yield return new RawSnapshot(id, of.SequenceNr, of.Timestamp, serializerId, manifest, bytes);
            }

        SelectedSnapshot? Before(SnapshotMetadata later)
        {
            var (id, to) = (later.PersistenceId, later.SequenceNr - 1);
            var found = to < 0 ? null : Load(id, new(to));

            // Some stores take the number 0 for no bound.
            if (found?.Metadata.SequenceNr > to) found = Load(id, new(to, later.Timestamp.AddTicks(-1)));
            return found?.Metadata.SequenceNr <= to ? found : null;
        }

        SelectedSnapshot? Load(string id, SnapshotSelectionCriteria criteria) => Ask(store, id, criteria);
    }

    private static InvalidDataException Disagrees(string id) => new(
        $"The source replays other events of \"{id}\" than its query of all events has. Stop all its "
        + "writers, let its queries catch up, and run the copy again.");

    private (int Serializer, string Manifest, byte[] Bytes) Serialize(object payload)
    {
        using var head = new Packer();
        var bytes = _payloads.Write(head, payload);
        var fields = new Unpacker(head.Written);
        return ((int)fields.SignedNumber(), fields.Text(), bytes);
    }

    private IEnumerable<T> Run<T, TValue>(Source<T, TValue> query) =>
        query.RunAsAsyncEnumerable(system.Materializer()).ToBlockingEnumerable();

    private (List<IPersistentRepresentation> Events, long Highest) Replay(
        string id, long from, long to, long max = long.MaxValue)
    {
        var (receiver, answers) = Akka.Streams.Dsl.Source
            .ActorRef<object>(int.MaxValue, OverflowStrategy.Fail)
            .TakeWhile(answer => answer is ReplayedMessage, inclusive: true).IdleTimeout(Timeout)
            .ToMaterialized(Sink.Seq<object>(), Keep.Both).Run(system.Materializer());
        _plugins.JournalFor(journalId).Tell(new ReplayMessages(from, to, max, id, receiver));
        var all = answers.GetAwaiter().GetResult();
        return all[^1] is ReplayMessagesFailure { Cause: var cause }
            ? throw Fails($"{journalId} cannot replay \"{id}\" from event {from}", cause)
            : ([.. all.OfType<ReplayedMessage>().Select(next => next.Persistent)],
                ((RecoverySuccess)all[^1]).HighestSequenceNr);
    }

    private SelectedSnapshot? Ask(string store, string id, SnapshotSelectionCriteria criteria) =>
        _plugins.SnapshotStoreFor(store).Ask(new LoadSnapshot(id, criteria, long.MaxValue), Timeout)
            .GetAwaiter().GetResult() switch
        {
            LoadSnapshotFailed failed => throw Fails($"{store} fails to load \"{id}\"", failed.Cause),
            var answer => ((LoadSnapshotResult)answer).Snapshot,
        };

    private static InvalidOperationException Fails(string what, Exception cause) =>
        new($"{what}, so the copy stops: {cause.Message}", cause);
}
