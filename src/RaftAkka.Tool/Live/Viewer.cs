using System.Runtime.CompilerServices;

namespace RaftAkka.Tool.Live;

/// <summary>One open page.</summary>
/// <param name="current">The latest picture, so that the page is not empty for a second; empty if there is none yet.</param>
/// <param name="history">The next event, with what happened before.</param>
/// <param name="last">The latest event, which the viewer does not get.</param>
/// <param name="leave">Called when the viewer leaves.</param>
internal sealed class Viewer(ReadOnlyMemory<byte> current, ReadOnlyMemory<byte> history, LiveEvent last, Action<Viewer> leave) : IDisposable
{
    private readonly CancellationTokenSource _dropped = new();

    // The only reference to an event: each one refers to all that come after it.
    private volatile LiveEvent _at = last;

    /// <summary>The number of the event that the viewer reads.</summary>
    public long Position => _at.Number;

    /// <summary>Canceled when the viewer is too slow, or the server stops.</summary>
    public CancellationToken Dropped => _dropped.Token;

    /// <summary>Drops the viewer.</summary>
    public void Drop() => _ = _dropped.CancelAsync();   // Its continuations must not run in the caller's lock.

    /// <summary>The events for this viewer.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> EventsAsync([EnumeratorCancellation] CancellationToken stop)
    {
        if (!current.IsEmpty) yield return current;
        yield return history;
        while (true)
        {
            var next = await _at.Next.WaitAsync(stop);
            yield return next.Bytes;
            _at = next;
        }
    }

    public void Dispose() => leave(this);
}
