using System.Net;
using System.Net.Sockets;
using System.Xml;
using Amazon.Runtime;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// Lets a restore outlast a spell in which the service fails. The SDK gives up within seconds, which suits
/// a server's next round, but would make a restore begin anew. Only one thread may use it.
/// </summary>
/// <param name="show">Gets a sentence before each pause.</param>
/// <param name="clock">Times the spell.</param>
internal sealed class BusyWait(Action<string> show, TimeProvider clock)
{
    private static readonly TimeSpan SpellMax = TimeSpan.FromMinutes(2);

    private long? _began;
    private bool _hasSucceeded;

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(3);

    private TimeSpan Spell => _began is { } began ? clock.GetElapsedTime(began) : TimeSpan.Zero;

    /// <summary>Whether the request that has failed is to be repeated after a pause.</summary>
    public bool Outlasts(Exception failure) =>
        (IsBusy(failure) || (_hasSucceeded && IsBrokenConnection(failure))) && Spell < SpellMax;

    public void Pause(CancellationToken cancellation)
    {
        _began ??= clock.GetTimestamp();
        show(
            "The backup target is busy or unavailable. The request is repeated for "
            + $"{(SpellMax - Spell).TotalSeconds:0} s more.");
        Task.Delay(Interval, cancellation).GetAwaiter().GetResult();
    }

    /// <summary>Call when a request has succeeded.</summary>
    public void End()
    {
        _began = null;
        _hasSucceeded = true;
    }

    // The answers of a storage service that the SDK retries. Some of these codes come with status 400.
    private static bool IsBusy(Exception failure) => failure is AmazonServiceException answer
        && (answer.StatusCode is HttpStatusCode.InternalServerError or HttpStatusCode.BadGateway
                or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
                or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests
            || answer.ErrorCode is "RequestTimeout" or "SlowDown" or "Throttling" or "ThrottlingException"
                or "RequestThrottled" or "RequestLimitExceeded" or "BandwidthLimitExceeded");

    // A wrong endpoint fails in the same ways, so a restore waits only for a service that has worked.
    private static bool IsBrokenConnection(Exception failure) => failure switch
    {
        AmazonServiceException { StatusCode: > HttpStatusCode.OK } or BackupTargetException => false,
        HttpRequestException or SocketException or IOException or XmlException => true,
        _ => failure.InnerException is { } cause && IsBrokenConnection(cause),
    };
}
