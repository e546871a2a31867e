using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// Reads the waiting messages of a queue for one claim, with one scan for each lane. Meanwhile, no message
/// may enter a lane, and each message that it returns must leave its lane.
/// </summary>
internal sealed class WaitingMessages(IStateReader state, string queue) : IDisposable
{
    private readonly Dictionary<Lane, IStateCursor> _scans = [];

    public ReminderRow Next(Lane lane)
    {
        if (!_scans.TryGetValue(lane, out var scan))
            _scans[lane] = scan = state.Scan(
                StatusIndex.TurnKey(queue, lane.Pace.Name, lane.FirstTurn),
                StatusIndex.TurnKey(queue, lane.Pace.Name, long.MaxValue));
        return scan.MoveNext()
            ? ReminderTable.Find(state, scan.Value)!
            : throw new InvalidOperationException($"A lane of {queue} counts messages that it lacks.");
    }

    public void Dispose()
    {
        foreach (var scan in _scans.Values) scan.Dispose();
    }
}
