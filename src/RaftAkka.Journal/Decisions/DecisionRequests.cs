using System.Diagnostics.CodeAnalysis;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Decisions;

/// <summary>Stores decisions of one aggregate atomically. Each advances its revision by 1.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Revision">The number of decisions that the id must have.</param>
/// <param name="Highest">The id's expected highest sequence number. Actors may write to the id, too.</param>
/// <param name="Decisions">One or more <see cref="StoredDecision"/>s.</param>
internal record StoreDecisions(
    ReadOnlyMemory<byte> Id, long Revision, long Highest, ReadOnlyMemory<byte> Decisions) : ActorCommand(Id)
{
    /// <summary>How long the outcomes for callers' keys are kept, in ticks.</summary>
    public required long Retention { get; init; }

    /// <summary>
    /// The <see cref="Numbering.Floor"/> if the events skip to it, which needs feature level 7; otherwise 0.
    /// </summary>
    public long Floor { get; init; }

    /// <summary>Whether the write may put messages into lanes, which also needs feature level 7.</summary>
    public bool HasLanes { get; init; }

    public bool NeedsLevelOfCatalog => Floor > 0 || HasLanes;

    /// <summary>The sequence number that precedes this write's first event.</summary>
    public long Follows => Math.Max(Highest, Floor);
}

/// <summary>
/// A write in which an event or a message has headers. Servers apply it like any other, but it needs feature
/// level 6. So it waits until all servers support that level, and then marks the state as unusable for older
/// releases.
/// </summary>
internal sealed record StoreDecisionsWithHeaders : StoreDecisions
{
    [SetsRequiredMembers]
    public StoreDecisionsWithHeaders(StoreDecisions write)
        : base(write)
    {
    }
}

/// <summary>
/// A write that exceeds <see cref="JournalLimits.WriteBytesMax"/> only because of the copies of its headers.
/// Servers apply it like any other write, but it is encoded as <see cref="RepeatedHeaders"/>, which needs
/// feature level 7.
/// </summary>
internal sealed record StoreLargeDecision : StoreDecisions
{
    [SetsRequiredMembers]
    public StoreLargeDecision(StoreDecisions write, byte[] headers)
        : base(write) => Headers = headers;

    public byte[] Headers { get; }
}

/// <summary>Raises the state to feature level 6, before an import stores headers.</summary>
internal sealed record AdoptHeaders : JournalCommand;

/// <summary>
/// Asks whether the state has feature level 6, which the first use of headers adopts. An instance of 0.8.0
/// with headers needs the answer to become ready.
/// </summary>
internal sealed record ReadUseOfHeaders : JournalQuery<bool>;

/// <summary>Reads what a <see cref="StoreDecisions"/> requires, and looks up keys.</summary>
internal sealed record ReadOutcomes(ReadOnlyMemory<byte> Id, IReadOnlyList<CommandKey> Keys)
    : JournalQuery<DecisionStatus>
{
    /// <summary>Asks for <see cref="DecisionStatus.Numbering"/>. A server of 0.8.0 ignores it.</summary>
    public bool WithNumbering { get; init; }

    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>The answer to <see cref="ReadOutcomes"/>.</summary>
/// <param name="Revision">The id's number of decisions, including those before any erase.</param>
/// <param name="Highest">Its highest sequence number.</param>
/// <param name="ExpiredThrough">Generated keys that expire up to this time are rejected.</param>
/// <param name="Keys">The first keys of the query, as many as fit; null for an unused one.</param>
/// <param name="Gaps">The journal's gaps, with the id's last erase.</param>
internal sealed record DecisionStatus(
    long Revision, long Highest, long ExpiredThrough, IReadOnlyList<UsedKey?> Keys, Gaps Gaps)
{
    /// <summary>
    /// Whether the id has a snapshot, but no event. It is only set for a query without keys.
    /// </summary>
    public bool HasOnlySnapshots { get; init; }

    public Numbering Numbering { get; init; } = Numbering.Plain;
}

/// <summary>What the journal stores about a used idempotency key.</summary>
/// <param name="Fingerprint">Null if an entity has used the key.</param>
/// <param name="Outcome">Null if it has expired, or an entity has used the key.</param>
internal sealed record UsedKey(byte[]? Fingerprint, byte[]? Outcome)
{
    public static readonly UsedKey DoneBeforeErase = new(null, null) { IsErased = true };
    public static readonly UsedKey RefusedBeforeErase = DoneBeforeErase with { WasRefused = true };

    /// <summary>Whether an erase has removed its fingerprint and its outcome.</summary>
    public bool IsErased { get; private init; }

    /// <summary>Whether that outcome was a refusal.</summary>
    public bool WasRefused { get; private init; }
}

/// <summary>Reads the first reminders whose names have a prefix, with their traces.</summary>
internal sealed record ReadMessages(ReadOnlyMemory<byte> Prefix, long CountMax)
    : JournalQuery<IReadOnlyList<StoredReminder>>
{
    public override ReadOnlyMemory<byte> Scope => Prefix;
}
