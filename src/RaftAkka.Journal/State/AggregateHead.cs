using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.State;

/// <summary>What the journal records about an aggregate's writes. Any other id has the default.</summary>
/// <param name="Revision">The number of its decisions.</param>
/// <param name="DecidedThrough">
/// All events up to this sequence number come from decisions, so no entity has stored a command id for them.
/// </param>
internal readonly record struct AggregateHead(long Revision, long DecidedThrough = 0)
{
    public const long DefaultRetention = TimeSpan.TicksPerDay;

    /// <summary>
    /// How long the last write kept its outcomes, in ticks. An erase keeps the hashes of the id's keys for
    /// the same time. Null for the default, before feature level 7, and after an import.
    /// </summary>
    public long? Retention { get; init => field = value == DefaultRetention ? null : value; }

    public static AggregateHead Decode(ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        return new(fields.Number(), fields.Number()) { Retention = fields.HasMore ? fields.Number() : null };
    }

    public Packer WriteTo(Packer fields)
    {
        fields.Number(Revision).Number(DecidedThrough);
        return Retention is { } retention ? fields.Number(retention) : fields;
    }
}
