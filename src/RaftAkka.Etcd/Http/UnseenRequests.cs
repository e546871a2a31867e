namespace RaftAkka.Etcd.Http;

/// <summary>
/// Counts a connection's requests that have not reached the endpoint. Those that Kestrel refuses itself never
/// do, so they expire: a proxy's connection would otherwise collect them for weeks. Not thread-safe.
/// </summary>
internal sealed class UnseenRequests
{
    private int _lastStream;

    // So many have stayed unseen since the last expiry.
    private long _staying;
    private bool _hasSentAnswer;

    public long Count { get; private set; }

    /// <returns>False for trailers, which are further headers of an earlier request.</returns>
    public bool TryAdd(int stream)
    {
        if (stream <= _lastStream) return false;

        _lastStream = stream;
        Count++;
        return true;
    }

    public void OnSeen()
    {
        Count = Math.Max(0, Count - 1);
        _staying = Math.Min(_staying, Count);
    }

    public void OnAnswerSent() => _hasSentAnswer = true;

    /// <summary>Call at an interval that is longer than Kestrel keeps an answered stream.</summary>
    public void Expire()
    {
        // Kestrel keeps a refused stream until its refusal is sent, which only a later answer proves.
        if (_hasSentAnswer) Count -= _staying;
        (_staying, _hasSentAnswer) = (Count, false);
    }
}
