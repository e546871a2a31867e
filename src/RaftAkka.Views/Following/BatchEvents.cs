using System.Collections;
using Akka.Persistence.Query;

namespace RaftAkka.Views.Following;

/// <summary>The events of one call, which notice when the handler goes from one to another.</summary>
/// <param name="envelopes">The events.</param>
/// <param name="betweenEvents">Runs at each such step.</param>
internal sealed class BatchEvents(IReadOnlyList<EventEnvelope> envelopes, Action betweenEvents)
    : IReadOnlyList<EventEnvelope>
{
    private int _current;
    private int _loops;

    public int Count => envelopes.Count;

    public EventEnvelope this[int index]
    {
        get
        {
            if (index != _current) betweenEvents();
            _current = index;
            return envelopes[index];
        }
    }

    public IEnumerator<EventEnvelope> GetEnumerator()
    {
        // A loop within the handler's own loop begins no event.
        var isOutermost = _loops++ == 0;
        try
        {
            if (isOutermost) betweenEvents();
            for (var index = 0; index < Count; index++)
            {
                if (isOutermost) _current = index;
                yield return envelopes[index];
                if (isOutermost) betweenEvents();
            }
        }
        finally
        {
            _loops--;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
