using System.Collections.Concurrent;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>
/// A load balancer that knows only what its polls of <c>/ready</c> say. It takes the ready copies in turn,
/// opens a connection for each request, and never retries.
/// </summary>
internal sealed class ReadinessBalancer : IAsyncDisposable
{
    // Longer than the service's own timeout of 10 s.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<string> _addresses;
    private readonly TimeSpan _pollInterval;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _polls;

    // For each ready copy, when its last poll began.
    private readonly ConcurrentDictionary<int, TimeSpan> _ready = new();
    private int _requests;

    /// <param name="addresses">The address of each copy's web server.</param>
    /// <param name="pollInterval">The time between two polls of a copy.</param>
    /// <param name="timeout">How long a request waits for its answer, if not 15 s.</param>
    public ReadinessBalancer(IReadOnlyList<string> addresses, TimeSpan pollInterval, TimeSpan? timeout = null)
    {
        _addresses = addresses;
        _pollInterval = pollInterval;
        Http.Timeout = timeout ?? RequestTimeout;
        Http.DefaultRequestHeaders.ConnectionClose = true;
        _polls = Task.WhenAll(Enumerable.Range(0, addresses.Count).Select(PollAsync));
    }

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    public bool IsReady(int copy, TimeSpan since) => _ready.TryGetValue(copy, out var at) && at >= since;

    public bool AreReady(IEnumerable<CopyProcess> processes, TimeSpan since) =>
        processes.All(process => IsReady(process.Copy, since > process.Began ? since : process.Began));

    /// <summary>The copy for the next request; null if none is ready.</summary>
    public int? Choose()
    {
        var ready = _ready.Keys.Order().ToList();
        return ready.Count == 0 ? null : ready[Interlocked.Increment(ref _requests) % ready.Count];
    }

    public Uri UrlOf(int copy, string path) => new($"http://{_addresses[copy]}{path}");

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _polls;
        _end.Dispose();
        Http.Dispose();
    }

    private async Task PollAsync(int copy)
    {
        using var timer = new PeriodicTimer(_pollInterval);
        while (await timer.WaitForNextTickAsync() && !_end.IsCancellationRequested)
        {
            var began = DeployClock.Now;
            if (await AnswersReadyAsync(copy)) _ready[copy] = began;
            else _ready.TryRemove(copy, out _);
        }
    }

    private async Task<bool> AnswersReadyAsync(int copy)
    {
        try
        {
            using var timeout = new CancellationTokenSource(PollTimeout);
            using var response = await Http.GetAsync(UrlOf(copy, "/ready"), timeout.Token);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }
}
