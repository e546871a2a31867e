namespace RaftAkka.Client;

/// <summary>
/// Calls that wait to be sent, the oldest first. A call that ends while it waits stays until its turn, when it is skipped.
/// </summary>
/// <param name="sizeMax">At this size, calls that have ended are removed: without a leader their turn may never come.</param>
internal sealed class WaitingCalls(int sizeMax) : ICallQueue
{
    private readonly Queue<ClientCall> _calls = [];
    private int _leftOpen;   // By the last removal. A long queue is not searched for each new call.

    public int Count => _calls.Count;

    public IEnumerable<ClientCall> Calls => _calls;

    public void Add(ClientCall call)
    {
        if (_calls.Count >= Math.Max(sizeMax, 2 * _leftOpen)) RemoveEnded();
        _calls.Enqueue(call);
    }

    /// <summary>Puts calls that must be sent again before all others, because they have waited longest.</summary>
    public void PutBack(List<ClientCall> calls)
    {
        var later = _calls.Count;
        foreach (var call in calls) _calls.Enqueue(call);
        for (; later > 0; later--) _calls.Enqueue(_calls.Dequeue());
    }

    public bool TryPeek([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out ClientCall? call) => _calls.TryPeek(out call);

    public void RemoveFirst()
    {
        _calls.Dequeue();
        _leftOpen = Math.Min(_leftOpen, _calls.Count);
    }

    public void Clear() => _calls.Clear();

    public Queue<ClientCall>.Enumerator GetEnumerator() => _calls.GetEnumerator();

    private void RemoveEnded()
    {
        for (var left = _calls.Count; left > 0; left--)
        {
            var call = _calls.Dequeue();
            if (call.IsOpen) _calls.Enqueue(call);
        }

        _leftOpen = _calls.Count;
    }
}

/// <summary>Calls that are not sent yet, and some that have ended meanwhile.</summary>
internal interface ICallQueue
{
    IEnumerable<ClientCall> Calls { get; }

    void Clear();
}
