using System.Diagnostics;
using System.Security.Cryptography;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>A command, query or message that waits for its handler.</summary>
internal abstract class Work(InputKind kind, ActivityContext trace, TimeSpan arrival) : ITracedRequest
{
    public InputKind Kind => kind;

    public virtual ActivityContext Trace => trace;

    /// <summary>Null once its handler has begun for the first time.</summary>
    public TimeSpan? WaitsSince { get; set; } = arrival;

    /// <summary>The name of its type.</summary>
    public abstract string Name { get; }

    /// <summary>Whether its handler awaits.</summary>
    public abstract bool IsAsync { get; }

    /// <summary>The headers as encoded by <see cref="HeaderCodec"/>; empty without headers.</summary>
    public virtual ReadOnlySpan<byte> Headers => [];

    /// <summary>The handler's argument. A handler may mutate it, so each run gets its own object.</summary>
    public abstract object ReadInput();

    public abstract DecisionCause CauseWith(Outcome outcome);

    /// <summary>
    /// The idempotency key that the handler passes to other services. They store it, so it must be stable
    /// across releases.
    /// </summary>
    /// <param name="persistenceId">The aggregate's persistence id.</param>
    /// <param name="erases">How often that id was erased.</param>
    public abstract string KeyFor(string persistenceId, long erases);

    protected string HashOf(string persistenceId, Action<Packer> writeRest)
    {
        using var fields = new Packer();
        writeRest(fields.Text(persistenceId).Number((long)kind));
        return Convert.ToHexStringLower(SHA256.HashData(fields.Written), 0, 16);
    }
}

/// <summary>A request, with the attempts of all callers that have joined it.</summary>
internal sealed class WaitingRequest(AggregateRequest first, TypedBytes body, EngineServices services)
    : Work(first.Kind, first.Trace, services.Scheduler.Now)
{
    // If the id is erased during a run, the command runs again. Its handler must then get the same key.
    private long? _erasesAtFirstRun;

    public override string Name => body.Name;

    public override bool IsAsync { get; } =
        services.Type.IsAsync(first.Kind, services.Instance.Values.Serializer.Names.Find(body.Name));

    public override ReadOnlySpan<byte> Headers => (body as CommandWithHeaders)?.Headers;

    public CommandKey Key => first.Key;

    public HashedKey HashedKey { get; } = HashedKey.Of(first.Key);

    public byte[] Fingerprint => first.Fingerprint;

    /// <summary>The caller hashes of the first attempt, whose headers the handler gets.</summary>
    public CallerHashes CallerHashes { get; } = CallerHashes.Of(first.Key, body);

    /// <summary>The latest deadline of its callers.</summary>
    public TimeSpan Deadline { get; set; } = first.Deadline;

    /// <summary>Whether it is part of the running round.</summary>
    public bool IsTaken { get; set; }

    public List<Caller> Callers { get; } = new(1);

    public override object ReadInput() => services.Instance.Values.Serializer.FromBinary(body.Bytes, Name);

    public override DecisionCause CauseWith(Outcome outcome) => new DecidedCommand(
        Key, Values.Fingerprint.FirstHash(Fingerprint),
        outcome.Encode(new OutcomeTail([.. Values.Fingerprint.SecondHash(Fingerprint)], CallerHashes)));

    // Hash only whether the key has an expiry, because a call can restart with a later expiry after its
    // handler has run. Without an erase, the hash is the same as in release 0.8.0, so a retry gets the same
    // key across an upgrade.
    public override string KeyFor(string persistenceId, long erases) => HashOf(persistenceId, fields =>
    {
        fields.Text(Key.Text).Number(Key.Expiry is null ? 0 : 1);
        if ((_erasesAtFirstRun ??= erases) is > 0 and var count) fields.Number(count);
    });
}

/// <summary>One call that waits for a request's outcome.</summary>
/// <param name="CallId">The call's id.</param>
/// <param name="Reply">Sends the reply, without blocking.</param>
/// <param name="Bytes">The bytes charged to the <see cref="RequestBudget"/> for this call.</param>
/// <param name="Deadline">When it stops waiting.</param>
/// <param name="Attempts">How many of its attempts have arrived.</param>
internal readonly record struct Caller(
    long CallId, Action<AggregateReply> Reply, int Bytes, TimeSpan Deadline, int Attempts);
