using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// The reminders of one named actor or shard type, in the order in which they can be claimed.
/// </summary>
internal sealed class ReminderQueue(string name)
{
    public static readonly (long Time, long Serial) Empty = (long.MaxValue, 0);

    public string Name => name;

    public long Count { get; set; }

    /// <summary>
    /// Each entry in the queue gets the next serial, which orders entries with the same time.
    /// </summary>
    public long LastSerial { get; set; }

    /// <summary>
    /// No reminder sorts before this position. The engine skips deleted keys slowly, so claims begin here.
    /// </summary>
    public (long Time, long Serial) First { get; set; } = Empty;

    public long Failing { get; set; }

    public long Parked { get; set; }

    public List<Lane> Lanes { get; } = [];

    public static ReminderQueue Decode(string name, ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        var queue = new ReminderQueue(name)
        {
            Count = fields.Number(),
            LastSerial = fields.Number(),
            First = (fields.Number(), fields.Number()),
        };
        if (fields.HasMore) (queue.Failing, queue.Parked) = (fields.Number(), fields.Number());
        while (fields.HasMore) queue.Lanes.Add(Lane.Read(ref fields));
        return queue;
    }

    /// <summary>Before feature level 7, the record ends after <see cref="First"/>.</summary>
    public Packer WriteTo(Packer fields)
    {
        fields.Number(Count).Number(LastSerial).Number(First.Time).Number(First.Serial);
        if (Failing + Parked + Lanes.Count > 0) fields.Number(Failing).Number(Parked);
        foreach (var lane in Lanes) lane.WriteTo(fields);
        return fields;
    }

    public Lane? FindLane(string lane)
    {
        foreach (var one in Lanes)
            if (one.Pace.Name == lane) return one;
        return null;
    }

    /// <summary>
    /// Moves <see cref="First"/> to an earlier time, so that the next claim happens when a lane can invite a
    /// message.
    /// </summary>
    public void CallClaimForLanes()
    {
        foreach (var lane in Lanes)
            if (lane.NeedsClaim && lane.ClaimTime < First.Time) First = (lane.ClaimTime, 0);
    }
}
