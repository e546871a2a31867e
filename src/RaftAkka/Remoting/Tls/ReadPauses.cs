namespace RaftAkka.Tls;

/// <summary>
/// Runs an action while an <c>SslStream</c> does not decrypt. The stream locks its native session for reads
/// and writes, but not for <c>ShutdownAsync</c>, and OpenSSL allows only one thread in a session.
/// </summary>
internal sealed class ReadPauses
{
    private readonly Lock _lock = new();
    private bool _isReading;
    private Action? _postponed;

    /// <summary>Call it before a read begins or continues. It waits for an action that runs.</summary>
    public void End()
    {
        lock (_lock) _isReading = true;
    }

    /// <summary>Call it when a read has ended, or waits for its socket.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            var action = _postponed;
            _postponed = null;
            _isReading = false;
            action?.Invoke();
        }
    }

    /// <summary>Runs an action in the present pause, or else in the next. It must not block.</summary>
    public void Run(Action action)
    {
        lock (_lock)
        {
            if (_isReading) _postponed += action;
            else action();
        }
    }
}
