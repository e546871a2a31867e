// The caller's handler is user code, and must not run inside an actor.
#pragma warning disable RS0030

namespace RaftAkka.Client;

/// <summary>
/// Reports progress to a caller's handler, which may block, even on this client: on one thread of the pool at a
/// time, and only the latest report.
/// </summary>
internal sealed class ThreadPoolProgress<T>(IProgress<T> handler, Action<Exception> fail)
    : IProgress<T>, IThreadPoolWorkItem where T : class
{
    private readonly Lock _lock = new();
    private T? _latest;
    private bool _isRunning;

    public void Report(T value)
    {
        lock (_lock)
        {
            _latest = value;
            if (_isRunning) return;
            _isRunning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (Take() is { } report)
        {
            try
            {
                handler.Report(report);
            }
            catch (Exception e)
            {
                fail(new QueryFailedException($"The progress handler threw: {e.Message}", e));
                return;
            }
        }
    }

    private T? Take()
    {
        lock (_lock)
        {
            var latest = _latest;
            _latest = null;
            _isRunning = latest is not null;
            return latest;
        }
    }
}
