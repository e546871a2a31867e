namespace RaftAkka.S3;

/// <summary>
/// How long a request may move no byte before it is given up and repeated. A lost request must cost only
/// seconds, but a slow server or a link with a long queue must still work. So the limit starts short, doubles
/// with each attempt, and stays high for a while after a slow success.
/// </summary>
/// <param name="shortest">The limit for the first attempt of a small request on a fast link.</param>
internal sealed class SilenceLimits(TimeSpan shortest)
{
    // After the last byte of an upload has left, buffers on the way may still hold this much of it.
    private const int BufferedBytesMax = 512 * 1024;
    private const double SlowLinkBytesPerSecond = 125_000;

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private TimeSpan _slowest;
    private long _slowestAt;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    private TimeSpan RecentSlowest => Clock.GetElapsedTime(_slowestAt) < Memory ? _slowest : TimeSpan.Zero;

    /// <param name="attempt">The number of the attempt, from 1.</param>
    /// <param name="sentBytes">The size of the request's body.</param>
    public TimeSpan For(int attempt, long sentBytes)
    {
        var draining = TimeSpan.FromSeconds(Math.Min(sentBytes, BufferedBytesMax) / SlowLinkBytesPerSecond);
        lock (_lock)
        {
            var first = Math.Max((shortest + draining).Ticks, 2 * RecentSlowest.Ticks);
            return TimeSpan.FromTicks(Math.Min(first << (attempt - 1), Longest.Ticks));
        }
    }

    /// <summary>Notes the longest silence within a request that has succeeded.</summary>
    public void OnSuccess(TimeSpan silence)
    {
        lock (_lock)
            if (silence >= RecentSlowest) (_slowest, _slowestAt) = (silence, Clock.GetTimestamp());
    }
}

/// <summary>The limit of silence for one call of the SDK, and the longest silence that it has seen.</summary>
internal sealed class SilenceWatch(TimeSpan limit)
{
    private static readonly AsyncLocal<SilenceWatch?> Ambient = new();

    /// <summary>The SDK passes nothing from a call to its HTTP client, so this flows with the call.</summary>
    public static SilenceWatch? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public TimeSpan Longest { get; private set; }

    /// <summary>Runs a transfer, which gets an action to call whenever bytes have moved.</summary>
    /// <exception cref="SilenceException">No byte has moved within the limit.</exception>
    public async Task<T> RunAsync<T>(
        Func<Action, CancellationToken, Task<T>> transfer, CancellationToken cancellation)
    {
        using var silent = new CancellationTokenSource(limit, Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silent.Token, cancellation);
        var movedAt = Clock.GetTimestamp();
        try
        {
            return await transfer(OnProgress, either.Token).ConfigureAwait(false);
        }
        catch (Exception) when (silent.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new SilenceException(limit);
        }

        void OnProgress()
        {
            var silence = Clock.GetElapsedTime(movedAt);
            if (silence > Longest) Longest = silence;
            movedAt = Clock.GetTimestamp();
            silent.CancelAfter(limit);
        }
    }
}

/// <summary>A request was silent for too long. This is no I/O error, which the SDK would repeat.</summary>
internal sealed class SilenceException(TimeSpan limit)
    : Exception($"no answer within {limit.TotalSeconds:0.#} s");
