namespace RaftAkka.Tool.Live;

/// <summary>
/// Gives all viewers one answer while it is fresh, so that their number does not multiply the work. It asks
/// only when a viewer does, and never twice at a time. Thread-safe.
/// </summary>
internal sealed class SharedAnswer(Func<Task<byte[]>> ask, TimeProvider clock)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<byte[]>? _last;
    private long _askedAt;

    public Task<byte[]> GetAsync()
    {
        lock (_lock)
        {
            if (_last is null || (_last.IsCompleted && clock.GetElapsedTime(_askedAt) >= Lifetime))
                (_last, _askedAt) = (Task.Run(ask), clock.GetTimestamp());
            return _last;
        }
    }
}
