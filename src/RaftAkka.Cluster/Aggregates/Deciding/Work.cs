using System.Diagnostics;
using System.Security.Cryptography;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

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

/// <summary>A message or a reminder, as the journal has listed it for one round.</summary>
internal sealed class PendingMessage : Work
{
    private readonly Lazy<object> _input;
    private readonly Lazy<ActivityContext>? _ownTrace;

    public PendingMessage(string id, StoredReminder stored, DueSender sender, EngineServices services)
        : base(InputKind.Message, Spans.Decode(stored.Trace), sender.Since)
    {
        Stored = stored;
        if (Traces.IsListening && !MessageKeys.IsMessage(stored.Key))
            _ownTrace = new(() =>
                Spans.BeginReminder(services.Type.Name, base.Trace, services.Scheduler.Now - sender.Since));
        var payloads = services.Instance.Events.Payloads;
        _input = new(() => StoredMessage.Read(stored.Message, services.Type.PersistenceIdOf(id), payloads));

        // A converter or the upcaster can end the process, too. So a message whose run is recorded is only
        // deserialized in that run, unless nothing else can tell whether it has a limit.
        var paces = services.Type.Options.Paces;
        var mayHaveRun = stored.Status?.OpenRuns > 0 || sender.MayHaveRun(stored);
        var named = mayHaveRun || paces.Count > 0 ? StoredMessage.FindClass(stored.Message, payloads) : null;
        var isReadInRun =
            named is null ? mayHaveRun && paces.Count == 0 : mayHaveRun || paces.ContainsKey(named);
        var type = isReadInRun ? named : TryReadClass();
        Name = type?.Display() ?? "message";
        IsAsync =
            isReadInRun && type is null ? services.Type.HasAsyncMessages : services.Type.IsAsync(Kind, type);
        Pace = type is null ? null : services.Instance.PaceOf(services.Type, type);

        // Every run of a throttled message is recorded, so an earlier claim alone does not mean that it has
        // run.
        OpenRuns = stored.Status?.OpenRuns is > 0 and var open ? Math.Min(open + 1, MessageStatus.RunAlone)
            : Pace is not null ? MessageStatus.FirstRun
            : mayHaveRun ? MessageStatus.RepeatedRun
            : 0;
    }

    public StoredReminder Stored { get; }

    public MessageId Id => MessageId.Of(Stored);

    /// <summary>Null unless its type has a limit.</summary>
    public Pace? Pace { get; }

    /// <summary>Its <see cref="MessageStatus.OpenRuns"/> in this run; 0 if it needs no record.</summary>
    public int OpenRuns { get; }

    /// <summary>
    /// Whether a recorded run of this message ended without an outcome, so that it must run alone.
    /// </summary>
    public bool IsSuspect => OpenRuns == MessageStatus.RunAlone;

    public bool SharesRound => !IsAsync && Pace is null && !IsSuspect;

    /// <summary>Whether its handler has begun in this round, and has not returned a decision.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>The number of failures before this run. It is set when the handler starts.</summary>
    public int Failures { get; private set; }

    public override ActivityContext Trace => _ownTrace?.Value ?? base.Trace;

    /// <summary>The key prefix, which is shared by messages that must stay in order.</summary>
    public string Sender => field ??= MessageKeys.PrefixOf(Stored.Key);

    public override string Name { get; }

    /// <summary>Also true if its class is not known yet, and its handler could be asynchronous.</summary>
    public override bool IsAsync { get; }

    public override ReadOnlySpan<byte> Headers
    {
        get
        {
            MessageHeaders.Split(Stored.Message, out var headers);
            return headers;
        }
    }

    /// <summary>
    /// The due time, if a claim has confirmed that it has passed; otherwise null. A message can also run
    /// unclaimed, after an earlier one from its sender, and its due time may then still be in the future.
    /// </summary>
    public DateTimeOffset? PassedDue => Stored.Attempts > 0 || !MessageKeys.IsMessage(Stored.Key)
        ? new DateTimeOffset(Stored.Due, TimeSpan.Zero)
        : null;

    /// <returns>The number of its attempt.</returns>
    public int OnRun(MessageAttempts attempts)
    {
        IsUndecided = true;
        Failures = (Stored.Status?.Failures ?? 0) + (attempts.FindUnrecorded(Id) ?? 0);
        return Failures + 1;
    }

    public void OnDecided() => IsUndecided = false;

    public override object ReadInput() => _input.Value;

    public override DecisionCause CauseWith(Outcome outcome) =>
        new HandledMessage(new(Stored.Recipient, Stored.Key) { Token = Stored.Token, Due = Stored.Due });

    // Ignores the erase count, because a message can survive an erase of its recipient and must keep its key.
    public override string KeyFor(string persistenceId, long erases) =>
        Stored.Identity?.ToString("x32", null)
        ?? HashOf(persistenceId, fields => fields.Number(Stored.Token).Number(Stored.Due));

    private Type? TryReadClass()
    {
        try
        {
            return _input.Value.GetType();
        }
        catch (Exception)
        {
            return null;   // ReadInput throws the same again, which fails only this message.
        }
    }
}
