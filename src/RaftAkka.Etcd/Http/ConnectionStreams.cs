namespace RaftAkka.Etcd.Http;

/// <summary>
/// Counts the memory of a connection's HTTP/2 streams that have no running call. Kestrel keeps a stream until
/// its answer is sent, then for some seconds if its request is unfinished, and then in a pool. It does not
/// tell of that, so this is an estimate from the client's frames and from the answers. It misses the
/// trailers of requests, and a reset stream that Kestrel keeps in its queue for the connection's window.
/// Thread-safe.
/// </summary>
/// <param name="changed">Gets each change of the bytes.</param>
internal sealed class ConnectionStreams(Action<long> changed)
{
    public const int HeaderBytesMax = 32 * 1024;

    // Kestrel's objects for one stream, without the texts of its request.
    private const int StreamBytes = 6 * 1024;

    // Kestrel reads up to twice its limit before it refuses headers, and keeps them in UTF-16.
    private const int UnseenBytes = StreamBytes + (4 * HeaderBytesMax);

    private const int PooledMax = 100;

    // Kestrel keeps an unfinished or a pooled stream for 5 s, and looks at its streams once a second.
    private const int LingerSeconds = 7;

    private readonly Lock _gate = new();
    private readonly UnseenRequests _unseen = new();
    private readonly HashSet<int> _unfinished = [];

    // The unfinished streams whose answers are sent, each with the second at which it ends.
    private readonly Dictionary<int, long> _draining = [];

    private long _seconds;
    private long _bytes;
    private long _headBytesMax;
    private int _unanswered;
    private int _calls;

    // Streams that are answered and finished, until Kestrel looks at them.
    private int _ended;
    private int _pooled;

    // The pool reuses its newest streams first, so this many have stayed in it since the last expiry.
    private int _pooledMin;

    /// <summary>Whether Kestrel waits for input. While a write blocks it, no stream expires.</summary>
    public bool IsReading { get; set; }

    /// <summary>Kestrel gets input, and first pools or drops the streams that have ended.</summary>
    public void OnInput()
    {
        using (Change()) PoolEnded();
    }

    /// <summary>The client sends headers, which Kestrel may refuse without the endpoint.</summary>
    public void OnHeaders(int stream)
    {
        using (Change())
        {
            if (!_unseen.TryAdd(stream)) return;

            _unfinished.Add(stream);
            _pooled = Math.Max(0, _pooled - 1);
            _pooledMin = Math.Min(_pooledMin, _pooled);
        }
    }

    /// <summary>The client finishes or resets its request.</summary>
    public void OnFinished(int stream)
    {
        using (Change())
        {
            _unfinished.Remove(stream);
            if (_draining.Remove(stream)) _ended++;
        }
    }

    /// <summary>The endpoint gets a request, whose path and headers take so many bytes.</summary>
    public void OnRequest(int stream, long headBytes)
    {
        using (Change())
        {
            _unseen.OnSeen(stream);
            _unanswered++;
            _headBytesMax = Math.Max(_headBytesMax, headBytes);
        }
    }

    /// <summary>A call begins to count its own stream.</summary>
    public void OnCallBegun()
    {
        using (Change()) _calls++;
    }

    public void OnCallEnded()
    {
        using (Change()) _calls--;
    }

    /// <summary>Kestrel has sent the answer, or has dropped it after a reset.</summary>
    public void OnAnswered(int stream)
    {
        using (Change())
        {
            _unanswered--;
            _unseen.OnAnswerSent();
            if (_unfinished.Remove(stream)) _draining[stream] = _seconds + LingerSeconds;
            else _ended++;
        }
    }

    /// <summary>A second has passed.</summary>
    public void OnHeartbeat()
    {
        if (!IsReading) return;

        using (Change())
        {
            _seconds++;
            foreach (var (stream, end) in _draining)
                if (end <= _seconds && _draining.Remove(stream)) _ended++;
            PoolEnded();
            if (_seconds % LingerSeconds != 0) return;

            _unfinished.ExceptWith(_unseen.Expire());
            _pooled -= _pooledMin;
            _pooledMin = _pooled;
        }
    }

    private void PoolEnded()
    {
        _pooled = Math.Min(PooledMax, _pooled + _ended);
        _ended = 0;
    }

    private Changing Change()
    {
        _gate.Enter();
        return new Changing(this);
    }

    private void EndChange()
    {
        // Nothing tells which requests these streams had, so the connection's largest one counts.
        var withoutCall = _unanswered - _calls + _draining.Count + _ended + _pooled;
        var bytes = (withoutCall * (StreamBytes + _headBytesMax)) + (_unseen.Count * UnseenBytes);
        var change = bytes - _bytes;
        _bytes = bytes;
        _gate.Exit();
        if (change != 0) changed(change);
    }

    // Holds the lock, and reports the new count after it.
    private readonly struct Changing(ConnectionStreams streams) : IDisposable
    {
        public void Dispose() => streams.EndChange();
    }
}
