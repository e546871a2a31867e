using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Client;

/// <summary>
/// The calls of one kind that queue. Only a limited number is admitted at a time, so a burst delays neither
/// the other kinds nor the calls that do not queue. Each round admits one call of each <see cref="Lane"/>,
/// and all calls without one, in the order of their arrival.
/// </summary>
/// <param name="callsMax">The client's limit. Half as many calls are admitted, beside the others.</param>
internal sealed class Backlog(int callsMax) : ICallQueue
{
    private PriorityQueue<ClientCall, (long Round, long Arrival)> _calls = new();
    private long _round, _arrivals;
    private int _admitted, _leftOpen;

    public IEnumerable<ClientCall> Calls => _calls.UnorderedItems.Select(item => item.Element);

    public void Add(ClientCall call)
    {
        // Without a leader, the turn of calls that have ended may never come.
        if (_calls.Count >= Math.Max(callsMax, 2 * _leftOpen))
        {
            _calls = new(_calls.UnorderedItems.Where(item => item.Element.IsOpen));
            _leftOpen = _calls.Count;
        }

        var round = _round + 1;
        if (call.Queueing!.Lane is { } lane)
        {
            if (lane.Last.Backlog == this) round = Math.Max(round, lane.Last.Round + 1);
            lane.Last = (this, round);
        }

        _calls.Enqueue(call, (round, _arrivals++));
    }

    /// <summary>Takes the next open call, unless too many are admitted.</summary>
    public bool TryAdmit([NotNullWhen(true)] out ClientCall? call)
    {
        while (_calls.TryPeek(out call, out _) && !call.IsOpen) _calls.Dequeue();
        if (_admitted >= Math.Max(1, callsMax / 2) || !_calls.TryDequeue(out call, out var place))
            return false;

        (_round, _leftOpen, call.IsInBacklog) = (place.Round, Math.Min(_leftOpen, _calls.Count), false);
        _admitted++;
        return true;
    }

    public void OnClosed(ClientCall call)
    {
        if (!call.IsInBacklog) _admitted--;
    }

    public void Clear() => _calls.Clear();

    /// <summary>One sender's calls. They keep their order, and take turns with those of others.</summary>
    internal sealed class Lane
    {
        public (Backlog? Backlog, long Round) Last { get; set; }
    }
}
