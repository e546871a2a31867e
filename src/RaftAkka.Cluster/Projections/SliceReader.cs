using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Projections;

/// <summary>Reads a worker's events page by page, and prefetches one page.</summary>
internal sealed class SliceReader(ProjectionPlan plan, int worker, WorkerClaim claim)
{
    private const int PageBytesMin = 8 * 1024;
    private const int FirstPageBytes = 64 * 1024;

    // Pages grow while they arrive within this time, and shrink otherwise. On a slow network, the largest
    // ones would time out, and delay the application's writes.
    private static readonly TimeSpan PageTime = TimeSpan.FromSeconds(2);

    private int _pageBytes = FirstPageBytes;
    private Task<SlicePage?>? _ahead;
    private long _after;
    private bool _polls;

    /// <summary>Makes the next page start after an offset, and discards the prefetched page.</summary>
    public void Seek(long after)
    {
        _after = after;
        _ahead = null;
        _polls = false;
    }

    /// <summary>Call it after an error, whose cause may be a page that was too large.</summary>
    public void UseSmallPages() => _pageBytes = PageBytesMin;

    /// <returns>Null if the worker no longer owns its slices.</returns>
    public async Task<SlicePage?> NextAsync(CancellationToken stop)
    {
        if (await (_ahead ?? FetchAsync(_after, _polls, stop)).ConfigureAwait(false) is not { } page)
            return null;

        // Poll once caught up: a poll reads from the servers' memory, which saves a scan for each worker. A
        // poll for older events than that memory holds returns nothing.
        _polls = page.Reached == page.LastOffset || (_polls && !page.Items.IsEmpty);
        _ahead = FetchAsync(page.Reached, _polls, stop);
        _ = _ahead.ContinueWith(
            static unused => unused.Exception, CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return page;
    }

    private async Task<SlicePage?> FetchAsync(long after, bool polls, CancellationToken stop)
    {
        var journal = plan.Client.Journal;
        var asked = _pageBytes;
        var start = plan.Clock.GetTimestamp();
        var answer = polls
            ? journal.PollAsync(new PollSlices(plan.Key, worker, claim.Token, after, asked), stop)
            : journal.QueryAsync(
                new ReadSlices(plan.Key, worker, claim.Token, after, asked) { TakesNotices = true }, stop);
        var page = await answer.ConfigureAwait(false);

        // A slow poll does not shrink the page, because its time includes the wait for events. The time of a
        // small page is ignored too.
        var isQuick = plan.Clock.GetElapsedTime(start) < PageTime;
        if (page?.Items.Length > asked / 2 && (isQuick || !polls))
            _pageBytes = Math.Clamp(isQuick ? 2 * asked : asked / 2, PageBytesMin, SlicePage.BytesMax);
        return page;
    }
}
