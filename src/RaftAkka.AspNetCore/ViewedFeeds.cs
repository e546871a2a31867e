using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>
/// Observes the Raft groups from the first viewer until the last one has left. Thread-safe.
/// </summary>
internal sealed class ViewedFeeds(Func<List<LiveFeed>> create)
{
    private readonly Lock _lock = new();
    private List<LiveFeed> _feeds = [];
    private int _viewers;

    /// <param name="view">Reads the feeds, and ends when its viewer leaves.</param>
    public async Task ViewAsync(Func<IReadOnlyList<LiveFeed>, Task> view)
    {
        List<LiveFeed> feeds;
        lock (_lock)
        {
            if (_viewers == 0) (_feeds = create()).ForEach(feed => feed.Start());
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
                if (--_viewers == 0)
                {
                    _feeds.ForEach(feed => feed.Dispose());
                    _feeds = [];
                }
        }
    }
}
