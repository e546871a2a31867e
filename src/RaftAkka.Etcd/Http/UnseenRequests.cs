namespace RaftAkka.Etcd.Http;

/// <summary>
/// A connection's requests that have not reached the endpoint. Those that Kestrel refuses itself never do, so
/// they expire: a proxy's connection would otherwise collect them for weeks. Not thread-safe.
/// </summary>
internal sealed class UnseenRequests
{
    // The streams since the last expiry, and those before it.
    private readonly HashSet<int> _recent = [];
    private readonly HashSet<int> _older = [];
    private int _lastStream;
    private bool _hasSentAnswer;

    public long Count => _recent.Count + _older.Count;

    /// <returns>False for trailers, which are further headers of an earlier request.</returns>
    public bool TryAdd(int stream)
    {
        if (stream <= _lastStream) return false;

        _lastStream = stream;
        return _recent.Add(stream);
    }

    public void OnSeen(int stream)
    {
        if (!_recent.Remove(stream)) _older.Remove(stream);
    }

    public void OnAnswerSent() => _hasSentAnswer = true;

    /// <summary>Call at an interval that is longer than Kestrel keeps an answered stream.</summary>
    /// <returns>The streams that no longer count.</returns>
    public int[] Expire()
    {
        // Kestrel keeps a refused stream until its refusal is sent, which only a later answer proves.
        int[] expired = _hasSentAnswer ? [.. _older] : [];
        _older.ExceptWith(expired);
        _older.UnionWith(_recent);
        _recent.Clear();
        _hasSentAnswer = false;
        return expired;
    }
}
