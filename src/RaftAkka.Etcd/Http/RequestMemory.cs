using RaftAkka.Etcd.Calls;

namespace RaftAkka.Etcd.Http;

/// <summary>The memory of a call's current request, which it holds until it reads the next one.</summary>
internal sealed class RequestMemory(EndpointCall call)
{
    // The call's own share covers a small request, so a stream can still cancel watchers in a full budget.
    private const long CoveredBytes = 4 * 1024;

    private long _bytes;

    public void Add(long bytes)
    {
        call.Reserve(Math.Max(CoveredBytes, _bytes + bytes) - Math.Max(CoveredBytes, _bytes));
        _bytes += bytes;
    }

    public void Release() => call.Release(Math.Max(0, Interlocked.Exchange(ref _bytes, 0) - CoveredBytes));
}
