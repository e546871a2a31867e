using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text;
using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Decider = Akka.Streams.Supervision.Decider;
using Of = RaftAkka.Persistence.Formats.Source;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Queries;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence;

/// <summary>
/// The queries of a journal: <c>system.ReadJournalFor&lt;RaftReadJournal&gt;(RaftReadJournal.Identifier)</c>.
/// All events have one order. An offset is a <see cref="Sequence"/>: the event's position in that order.
/// Servers push the events of live queries, which outlast outages and never skip or repeat an event.
/// </summary>
/// <remarks>
/// An envelope has the event's tags, and the writer's timestamp in UTC ticks. A slow consumer buffers one
/// page, which is 64 KiB or one event. A query fails if it starts beyond the journal's end, or has already
/// seen events that the journal has lost. No supervision strategy can resume it after such a failure.
/// </remarks>
public sealed class RaftReadJournal :
    IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery,
    ICurrentEventsByPersistenceIdQuery, IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery,
    ICurrentAllEventsQuery
{
    /// <summary>The path of the read journal's section.</summary>
    public const string Identifier = JournalDefaults.ReadJournal;

    private readonly JournalConnection _connection;
    private readonly Payloads _payloads;
    private readonly EventAdapters _adapters;
    private readonly ILoggingAdapter _log;

    internal RaftReadJournal(ExtendedActorSystem system, Config config)
    {
        var plugin = JournalDefaults.WritePlugin(config);
        _adapters = Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(plugin);
        _connection = JournalConnection.Of(system, plugin).StartOrLog(waits: true);
        _payloads = new Payloads(system, null);
        _log = Logging.GetLogger(system, typeof(RaftReadJournal));
    }

    /// <inheritdoc cref="RaftPersistence.DefaultConfiguration"/>
    public static Config DefaultConfiguration() => RaftPersistence.DefaultConfiguration();

    /// <summary>
    /// All ids with events or snapshots, also deleted ones, in the order of their first write.
    /// </summary>
    public Source<string, NotUsed> PersistenceIds() => From((_, token) => IdsAsync(isLive: true, token));

    /// <summary>
    /// Like <see cref="PersistenceIds"/>, but only the ids that exist when the stream starts.
    /// </summary>
    public Source<string, NotUsed> CurrentPersistenceIds() =>
        From((_, token) => IdsAsync(isLive: false, token));

    /// <summary>
    /// The events of one id. The stream completes after the upper bound. It fails if an erase or a restore
    /// has made the number before the lower bound ambiguous.
    /// </summary>
    /// <param name="persistenceId">The id.</param>
    /// <param name="fromSequenceNr">The lowest sequence number, inclusive.</param>
    /// <param name="toSequenceNr">The highest sequence number, inclusive.</param>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        OfId(persistenceId, fromSequenceNr, toSequenceNr, last: null, isLive: true);

    /// <summary>The events of one id, for a reader that resumes after its last event.</summary>
    /// <param name="persistenceId">The id.</param>
    /// <param name="fromSequenceNr">The number of that event, plus 1.</param>
    /// <param name="toSequenceNr">The highest sequence number, inclusive.</param>
    /// <param name="lastOffset">
    /// The offset of that event; the stream fails if an erase or a restore has removed it. Pass
    /// <see cref="NoOffset"/> if the number is known to be newer than any erase or restore.
    /// </param>
    /// <exception cref="ArgumentException">The offset is of another type.</exception>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr, Offset lastOffset) =>
        OfId(persistenceId, fromSequenceNr, toSequenceNr, ValueOf(lastOffset), isLive: true);

    /// <summary>The events of one id that exist when the stream starts.</summary>
    /// <inheritdoc cref="EventsByPersistenceId(string, long, long)" path="/param"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        OfId(persistenceId, fromSequenceNr, toSequenceNr, last: null, isLive: false);

    /// <summary>The events of one id that exist when the stream starts, for a reader that resumes.</summary>
    /// <inheritdoc cref="EventsByPersistenceId(string, long, long, Offset)" path="/param|/exception"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr, Offset lastOffset) =>
        OfId(persistenceId, fromSequenceNr, toSequenceNr, ValueOf(lastOffset), isLive: false);

    /// <summary>The events with a tag.</summary>
    /// <param name="tag">The tag.</param>
    /// <param name="offset">
    /// The <see cref="Sequence"/> of the last event that the caller has; <see cref="NoOffset"/> or null for
    /// all events; or <see cref="FromEnd"/>.
    /// </param>
    /// <exception cref="ArgumentException">The offset has another type.</exception>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset? offset = null) =>
        After(offset, Of.Tag, TagOf(tag), isLive: true);

    /// <summary>The events with a tag that exist when the stream starts.</summary>
    /// <inheritdoc cref="EventsByTag" path="/param|/exception"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset? offset = null) =>
        After(offset, Of.Tag, TagOf(tag), isLive: false);

    /// <summary>All events.</summary>
    /// <param name="offset">As in <see cref="EventsByTag"/>.</param>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset? offset = null) =>
        After(offset, Of.All, [], isLive: true);

    /// <summary>All events that exist when the stream starts.</summary>
    /// <param name="offset">As in <see cref="EventsByTag"/>.</param>
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset? offset = null) =>
        After(offset, Of.All, [], isLive: false);

    private static Source<T, NotUsed> From<T>(Func<Decider, CancellationToken, IAsyncEnumerable<T>> start) =>
        Akka.Streams.Dsl.Source.FromGraph(new AsyncSource<T>(start));

    private static byte[] TagOf(string tag)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return Packer.Name(tag, "tag", JournalLimits.TagBytesMax);
    }

    private static long ValueOf(Offset lastOffset) => lastOffset switch
    {
        Sequence sequence => Math.Max(sequence.Value, 0),
        NoOffset => 0,
        _ => throw new ArgumentException("Pass an event's offset, or NoOffset.", nameof(lastOffset)),
    };

    private Source<EventEnvelope, NotUsed> OfId(
        string persistenceId, long from, long to, long? last, bool isLive)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        var name = Packer.Name(persistenceId, "persistence id", JournalLimits.IdBytesMax);
        var start = new Sequence(Math.Max(from, 1) - 1);
        return From((decider, token) => EventsAsync(Of.Id, name, start, to, last, isLive, decider, token));
    }

    private Source<EventEnvelope, NotUsed> After(Offset? offset, Of source, byte[] name, bool isLive) =>
        offset is null or NoOffset or Sequence or FromEnd
            ? From((decider, token) =>
                EventsAsync(source, name, offset, long.MaxValue, lastOffset: 0, isLive, decider, token))
            : throw new ArgumentException(
                $"The journal has no offsets of the type {offset.GetType().Name}. Use Sequence, NoOffset "
                + "or FromEnd.",
                nameof(offset));

    private async IAsyncEnumerable<string> IdsAsync(
        bool isLive, [EnumeratorCancellation] CancellationToken token)
    {
        var feed = new Feed(_connection.Client, Of.Ids, [], isLive);
        await foreach (var (_, id) in feed.ReadAsync(0, long.MaxValue, token).ConfigureAwait(false))
            yield return Encoding.UTF8.GetString(id.Span);
    }

    private async IAsyncEnumerable<EventEnvelope> EventsAsync(
        Of source, byte[] name, Offset? start, long to, long? lastOffset, bool isLive, Decider decider,
        [EnumeratorCancellation] CancellationToken token)
    {
        var after = start is Sequence sequence ? Math.Max(sequence.Value, 0) : 0;
        var feed = new Feed(_connection.Client, source, name, isLive) { LastOffset = lastOffset };
        if (start is FromEnd last)
        {
            (after, var head) = await feed.RewindAsync(last.Count, token).ConfigureAwait(false);
            if (!isLive) to = head;
        }

        var decoder = new EventDecoder(_payloads);
        await foreach (var (offset, record) in feed.ReadAsync(after, to, token).ConfigureAwait(false))
            foreach (var envelope in Open(offset, record.Span, decoder, decider)) yield return envelope;
    }

    private EventEnvelope[] Open(
        long offset, ReadOnlySpan<byte> record, EventDecoder decoder, Decider decider)
    {
        var decoded = decoder.Decode(record);
        if (decoded.Failure is { } failure) return SkipOrFail(offset, failure, decider);
        if (decoded.Event is not { } stored) return [];

        var tags = EventDecoder.TagsOf(record);
        try
        {
            var adapted =
                _adapters.Get(stored.Payload.GetType()).FromJournal(stored.Payload, stored.Manifest);
            EventEnvelope[] parts = [.. adapted.Events.Select(payload => new EventEnvelope(
                new Sequence(offset), stored.PersistenceId, stored.SequenceNr, payload, stored.Timestamp,
                tags))];
            foreach (var part in parts) part.Attach(EventDecoder.HeadersOf(record));
            return parts;
        }
        catch (Exception e)
        {
            var cause = e is SerializationException { InnerException: { } inner } ? inner : e;
            var reason = $"{cause.Message.TrimEnd('.')}. Correct its event adapter.";
            return SkipOrFail(offset, new(stored.PersistenceId, stored.SequenceNr, reason, cause), decider);
        }
    }

    private EventEnvelope[] SkipOrFail(long offset, DecodeFailure failure, Decider decider)
    {
        var unreadable = new UnreadableEventException(offset, failure);
        if (decider(unreadable) == Akka.Streams.Supervision.Directive.Stop) throw unreadable;

        _log.Warning(
            LogId.QuerySkipsEvent,
            failure.Cause, "A query skips the unreadable event at offset {0}, number {1} of \"{2}\".",
            offset, failure.SequenceNr, failure.PersistenceId);
        return [];
    }
}

/// <summary>Creates the <see cref="RaftReadJournal"/>. Akka creates it.</summary>
/// <param name="system">The application's actor system.</param>
/// <param name="config">The read journal's section.</param>
public sealed class RaftReadJournalProvider(ExtendedActorSystem system, Config config) : IReadJournalProvider
{
    /// <inheritdoc/>
    public IReadJournal GetReadJournal() => new RaftReadJournal(system, config);
}
