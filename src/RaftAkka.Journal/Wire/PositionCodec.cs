using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>The bytes of the positions of claimed reminders: for each, its time and its serial.</summary>
internal static class PositionCodec
{
    public static byte[] Encode(IReadOnlyList<QueuePosition> positions)
    {
        using var fields = new Packer();
        foreach (var position in positions) fields.Number(position.Time).Number(position.Serial);
        return fields.ToArray();
    }

    /// <summary>Reads as many as one claim can have, and ignores the rest.</summary>
    public static List<QueuePosition> Decode(ReadOnlySpan<byte> bytes)
    {
        var positions = new List<QueuePosition>();
        var fields = new Unpacker(bytes);
        while (fields.HasMore && positions.Count < JournalLimits.ReminderEditsMax)
            positions.Add(new QueuePosition(fields.Number(), fields.Number()));
        return positions;
    }
}
