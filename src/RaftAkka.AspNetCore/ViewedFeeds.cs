using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>
/// Observes the Raft groups while the page has viewers, and stops after an idle timeout. Thread-safe.
/// </summary>
internal sealed class ViewedFeeds(Func<List<LiveFeed>> create, TimeProvider clock)
{
    /// <summary>
    /// Longer than a minute, because browsers let a background tab poll only once a minute.
    /// </summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private List<LiveFeed> _feeds = [];
    private ITimer? _idle;
    private int _viewers;

    /// <param name="view">Reads the feeds, and ends when its viewer leaves.</param>
    public async Task ViewAsync(Func<IReadOnlyList<LiveFeed>, Task> view)
    {
        List<LiveFeed> feeds;
        lock (_lock)
        {
            if (_feeds is []) (_feeds = create()).ForEach(feed => feed.Start());
            _viewers++;
            feeds = _feeds;
        }

        try
        {
            await view(feeds);
        }
        finally
        {
            lock (_lock)
            {
                _viewers--;
                _idle?.Dispose();
                _idle = clock.CreateTimer(_ => OnIdle(), null, IdleTimeout, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Stops observing until the next viewer.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _idle?.Dispose();
            _feeds.ForEach(feed => feed.Dispose());
            _feeds = [];
        }
    }

    private void OnIdle()
    {
        lock (_lock)
            if (_viewers == 0) Stop();
    }
}
