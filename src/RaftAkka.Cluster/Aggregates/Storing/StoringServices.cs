using System.Text;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>What the loads and the snapshots of one class of aggregates need at one instance.</summary>
internal sealed record StoringServices(
    AggregateType Type, CodeId Code, JournalClient Journal, EventCodec Codec, WorkScheduler Scheduler,
    Warnings Warnings)
{
    /// <summary>The load of a copy also gives up when its events exceed this size.</summary>
    public const int CopyReplayBytesMax = 4 << 20;

    /// <summary>The stamp of the snapshots that this release writes.</summary>
    public SnapshotStamp Stamp => new(Type.Label, Code);

    public InitialStateCheck InitialState { get; } = new(Type, Codec.Payloads.TypedValues!, Warnings);

    /// <summary>When this instance has begun to run the class.</summary>
    public DateTimeOffset Started { get; } = Scheduler.Clock.GetUtcNow();

    /// <summary>Null unless this instance has a journal server.</summary>
    public ReplicaAccess? Replica { get; set; }

    /// <summary>The most events of a short history. Only tests change it.</summary>
    public long ShortHistoryMax { get; set; } = 500;

    /// <summary>
    /// Whether replaying this many events is cheap enough for a local copy, or for a query.
    /// </summary>
    public bool IsShort(long events) => events <= ShortHistoryMax;

    /// <summary>
    /// Whether an aggregate, rather than an actor, wrote the id's event with the given number.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="number">The event's number.</param>
    /// <param name="knownOffset">
    /// The read fails if the id was erased after this offset, or if the offset was lost.
    /// </param>
    public async Task<bool> HasAggregateWrittenAsync(string id, long number, long? knownOffset = null)
    {
        if (number == 0) return false;

        var name = Encoding.UTF8.GetBytes(Type.PersistenceIdOf(id));
        var read = new ReadPage(Source.Id, name, number - 1, number) { KnownOffset = knownOffset };
        var page = await Journal.QueryAsync(read, default).ConfigureAwait(false);
        foreach (var (_, record) in page.ReadItems()) return EventCodec.IsOfAggregate(record.Span);
        return false;
    }
}
