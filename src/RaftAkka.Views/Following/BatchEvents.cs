using System.Collections;
using Akka.Persistence.Query;

namespace RaftAkka.Views.Following;

/// <summary>The events of one call, which notice when the handler goes from one to another.</summary>
/// <param name="envelopes">The events.</param>
/// <param name="afterOne">Runs after each pass of a loop over them, which has handled just one event.</param>
/// <param name="afterAny">Runs before any other access, when the handler may have handled several.</param>
internal sealed class BatchEvents(IReadOnlyList<EventEnvelope> envelopes, Action afterOne, Action afterAny)
    : IReadOnlyList<EventEnvelope>
{
    private int _current;
    private int _loops;

    public int Count => envelopes.Count;

    public EventEnvelope this[int index]
    {
        get
        {
            if (index != _current) afterAny();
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
            if (isOutermost) afterAny();
            for (var index = 0; index < Count; index++)
            {
                if (isOutermost) _current = index;
                yield return envelopes[index];
                if (isOutermost) afterOne();
            }
        }
        finally
        {
            _loops--;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
