using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Live;

/// <summary>
/// A group with its title on the page, and the call that asks its servers for their status.
/// </summary>
internal sealed record ObservedGroup(
    string Title, ClusterId Cluster, string Group,
    Func<StatusCall, CancellationToken, Task<ClusterStatus>> AskAsync);

/// <summary>
/// Polls the cluster's status once a second, for all viewers together. It polls even without viewers, so that
/// a newly opened page shows the recent events.
/// </summary>
/// <param name="history">What is known of the cluster.</param>
/// <param name="ask">Asks the cluster for its status.</param>
/// <param name="clock">The clock.</param>
internal sealed class LiveFeed(ClusterHistory history, Func<Task<ClusterStatus>> ask, TimeProvider clock) : IDisposable
{
    /// <summary>The maximum number of viewers.</summary>
    public const int ViewersMax = 32;

    /// <summary>
    /// A viewer that falls this many events behind is dropped, to limit the events kept in memory.
    /// </summary>
    public const int EventsBehindMax = 10;

    /// <summary>A server that does not answer within this time is shown as silent.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly HashSet<Viewer> _viewers = [];
    private readonly SemaphoreSlim _news = new(0);
    private LiveEvent _last = new(0, ReadOnlyMemory<byte>.Empty);
    private volatile ClusterPicture? _latest;
    private volatile bool _isDisposed;

    /// <summary>The time between two polls of the cluster's status.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Fetches the details that only the local server knows; null to omit them.</summary>
    public Func<Task<LocalPicture>>? AskLocal { get; init; }

    /// <summary>This group's title on a page that shows several groups.</summary>
    public string Title { get; init; } = "";

    /// <summary>The name of the Raft group.</summary>
    public string Group { get; init; } = "";

    /// <summary>On a page that shows several groups, all of their feeds, including this one.</summary>
    public IReadOnlyList<LiveFeed> Groups { get; init; } = [];

    private GroupPicture Summary => _latest is { } latest
        ? new(Title, latest.Leader, latest.HasQuorum)
        {
            Group = Group,
            Findings = latest.Findings,
            Backup = latest.Backup,
        }
        : new(Title, null, null) { Group = Group };

    /// <summary>The feeds of a page that shows some groups as their clients see them.</summary>
    /// <param name="groups">The groups. The page shows the first, unless its URL selects another.</param>
    /// <param name="reword">See <see cref="ClusterHistory.Reword"/>.</param>
    public static List<LiveFeed> Of(IReadOnlyList<ObservedGroup> groups, Func<string, string> reword)
    {
        var feeds = new List<LiveFeed>();
        foreach (var (title, cluster, group, ask) in groups)
            feeds.Add(new LiveFeed(
                new ClusterHistory(cluster, observer: null) { Reword = reword },
                () => ask(new(AnswerTimeout), CancellationToken.None), TimeProvider.System)
            {
                Title = title,
                Group = group,
                Groups = groups.Count > 1 ? feeds : [],
            });
        return feeds;
    }

    /// <summary>Observes the cluster until <see cref="Dispose"/>.</summary>
    public void Start() => _ = Task.Run(ObserveAsync);

    /// <summary>Adds a viewer. Dispose it when it leaves.</summary>
    /// <param name="loadAfter">
    /// The viewer already has the load samples up to this Unix time in milliseconds.
    /// </param>
    /// <returns>Null if there are too many viewers.</returns>
    public Viewer? TryJoin(long loadAfter = 0)
    {
        lock (_lock)
        {
            if (_isDisposed || _viewers.Count >= ViewersMax) return null;

            var load = history.Load.Where(sample => sample.At.ToUnixTimeMilliseconds() > loadAfter).ToList();
            var before = LiveEvent.Encode("history", new EarlierObservations(load, history.Changes));
            var viewer = new Viewer(_last.Bytes, before, _last, Leave);
            _viewers.Add(viewer);
            return viewer;
        }
    }

    /// <summary>Observes the cluster now, because something has happened.</summary>
    public void Refresh()
    {
        if (_news.CurrentCount == 0) _news.Release();
    }

    /// <summary>Stops observing, and drops all viewers.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (var viewer in _viewers) viewer.Drop();
        }
    }

    private void Leave(Viewer viewer)
    {
        lock (_lock) _viewers.Remove(viewer);
    }

    private async Task ObserveAsync()
    {
        while (!_isDisposed)
        {
            if (await TryAskAsync() is var (status, local)) Publish(status, local);
            await _news.WaitAsync(Interval);
        }
    }

    // Null if the server is about to stop.
    private async Task<(ClusterStatus, LocalPicture?)?> TryAskAsync()
    {
        try
        {
            return (await ask(), AskLocal is null ? null : await AskLocal());
        }
        catch (Exception e) when (e is RaftClientException or TimeoutException or AskTimeoutException)
        {
            return null;
        }
    }

    private void Publish(ClusterStatus status, LocalPicture? local)
    {
        lock (_lock)
        {
            _latest = history.Add(status, clock.GetUtcNow());
            var picture = _latest with { Local = local, Groups = [.. Groups.Select(feed => feed.Summary)] };
            _last = _last.Append(LiveEvent.Encode("picture", picture));
            foreach (var viewer in _viewers)
                if (_last.Number - viewer.Position > EventsBehindMax) viewer.Drop();
        }
    }
}
