using System.Diagnostics;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>A query that waits for a copy at its caller's instance.</summary>
internal sealed class LocalQuery(TypedBytes body, ActivityContext trace, EngineServices services)
    : Work(InputKind.Query, trace, services.Scheduler.Now)
{
    private readonly TaskCompletionSource<Outcome?> _ended = new();
    private volatile bool _isAbandoned;
    private long? _identity;

    public override string Name => body.Name;

    public override bool IsAsync => false;

    public int Bytes => body.Bytes.Length;

    /// <summary>The query's outcome; null if the caller must ask the aggregate's home.</summary>
    public Task<Outcome?> Ended => _ended.Task;

    public bool IsAbandoned => _isAbandoned;

    /// <summary>The round that confirms its read; null while the copy loads.</summary>
    public ReadRounds.Round? Round { get; set; }

    /// <summary>
    /// Whether the copy's load has confirmed this query's read, so that the query needs no read round of its
    /// own.
    /// </summary>
    public bool IsConfirmedByLoad { get; set; }

    /// <summary>Null while the query waits for its read round.</summary>
    public bool? IsConfirmed => IsConfirmedByLoad ? true : Round!.HasPassed;

    /// <summary>Call it when the caller no longer waits.</summary>
    public void Abandon() => _isAbandoned = true;

    /// <summary>Runs the caller's continuation, so call it outside any lock.</summary>
    public void End(Outcome? outcome) => _ended.SetResult(outcome);

    public override object ReadInput() => services.Instance.Values.Serializer.FromBinary(body.Bytes, Name);

    public override DecisionCause CauseWith(Outcome outcome) =>
        throw new NotSupportedException("A query makes no decision.");

    // As at the home, each call of a query gets a unique idempotency key.
    public override string KeyFor(string persistenceId, long erases) =>
        HashOf(persistenceId, fields => fields.Number(_identity ??= services.Scheduler.Random.NextInt64()));
}
