using System.Buffers.Binary;
using System.Text;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// Maintains the index keys and the counts that are derived from each <see cref="MessageStatus"/>.
/// </summary>
/// <remarks>
/// <code>
/// Mp                  the paused deliveries                               (Pauses)
/// Mt name             nothing: that message fails, or is parked
/// Mw queue lane turn  the name of a message that waits in that lane
/// </code>
/// </remarks>
internal static class StatusIndex
{
    public static byte[] TroubledKey(ReadOnlySpan<byte> name) => [.. "Mt"u8, .. name];

    public static byte[] TurnKey(string queue, string lane, long turn)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(number, turn);
        return
        [
            .. "Mw"u8, .. Encoding.UTF8.GetBytes(queue), 0xFF, .. Encoding.UTF8.GetBytes(lane), 0xFF,
            .. number,
        ];
    }

    /// <summary>
    /// Call it when a reminder is stored or deleted. If the status names a lane, that lane must exist.
    /// </summary>
    public static void Replace(
        IStateWriter state, ReminderQueue queue, byte[] name, MessageStatus? old, MessageStatus? next)
    {
        if (old == next) return;

        (old, next) = (old ?? MessageStatus.None, next ?? MessageStatus.None);
        Count(queue, old, change: -1);
        Count(queue, next, change: 1);
        if (old.IsTroubled && !next.IsTroubled) state.Delete(TroubledKey(name));
        if (next.IsTroubled && !old.IsTroubled) state.Put(TroubledKey(name), []);
        if (old.Step == LaneStep.Waiting) state.Delete(TurnKey(queue.Name, old.Lane, old.Turn));
        if (next.Step != LaneStep.Waiting) return;

        state.Put(TurnKey(queue.Name, next.Lane, next.Turn), name);
        var lane = queue.FindLane(next.Lane)!;
        if (lane.Waiting == 1 || next.Turn < lane.FirstTurn) lane.FirstTurn = next.Turn;
    }

    private static void Count(ReminderQueue queue, MessageStatus status, int change)
    {
        if (status.IsFailing) queue.Failing += change;
        if (status.IsParked) queue.Parked += change;
        if (status.Step == LaneStep.Waiting) queue.FindLane(status.Lane)!.Waiting += change;
        if (status.Step > LaneStep.Waiting) queue.FindLane(status.Lane)!.Active += change;
    }
}
