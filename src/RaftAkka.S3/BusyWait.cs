using System.Net;
using Amazon.Runtime;

namespace RaftAkka.S3;

/// <summary>
/// Lets a restore outlast a spell in which the service is busy. The SDK gives up within seconds, which suits
/// a server's next round, but would make a restore begin anew. Only one thread may use it.
/// </summary>
/// <param name="show">Gets a sentence before each pause.</param>
/// <param name="clock">Times the spell.</param>
internal sealed class BusyWait(Action<string> show, TimeProvider clock)
{
    private static readonly TimeSpan SpellMax = TimeSpan.FromMinutes(2);

    private long? _began;

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(3);

    private TimeSpan Spell => _began is { } began ? clock.GetElapsedTime(began) : TimeSpan.Zero;

    private static bool IsBusy(HttpStatusCode status) => status is HttpStatusCode.ServiceUnavailable
        or HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout;

    /// <summary>Whether the request that has failed is to be repeated after a pause.</summary>
    public bool Outlasts(Exception failure) =>
        failure is AmazonServiceException answer && IsBusy(answer.StatusCode) && Spell < SpellMax;

    public void Pause(CancellationToken cancellation)
    {
        _began ??= clock.GetTimestamp();
        show(
            "The backup target answers that it is busy or unavailable. The request is repeated for "
            + $"{(SpellMax - Spell).TotalSeconds:0} s more.");
        Task.Delay(Interval, cancellation).GetAwaiter().GetResult();
    }

    /// <summary>Call when a request has succeeded.</summary>
    public void End() => _began = null;
}
