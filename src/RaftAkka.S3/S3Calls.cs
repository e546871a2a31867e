using Amazon.S3;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// Makes the SDK's calls blocking, repeats those that get no answer, and turns their failures into messages
/// without secrets. The SDK itself repeats a request that fails.
/// </summary>
/// <remarks>
/// A request without an answer may have arrived, and its attempt may still be running. So a call must be
/// safe to repeat, and must create its request anew each time.
/// </remarks>
/// <param name="address">The target, for messages.</param>
/// <param name="connect">
/// Creates the client. That may look for credentials, so the first call does it.
/// </param>
internal sealed class S3Calls(S3Address address, Func<IAmazonS3> connect) : IDisposable
{
    private const int AttemptsMax = 5;
    private const double SlowestBytesPerSecond = 16 * 1024;

    private static readonly TimeSpan LengthySilence = TimeSpan.FromMinutes(5);

    // These end an attempt that is never silent: its answer trickles, or it waits for credentials.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan LengthyTimeout = TimeSpan.FromMinutes(30);

    private readonly Lock _connecting = new();
    private IAmazonS3? _client;

    public SilenceLimits Limits { get; init; } = new(TimeSpan.FromSeconds(3));

    /// <summary>How calls wait for a busy service; null if they fail after the SDK's own retries.</summary>
    public BusyWait? Busy { get; init; }

    /// <param name="what">The operation and its object, for the message.</param>
    /// <param name="call">Makes the request.</param>
    /// <param name="cancellation">Ends the call.</param>
    /// <exception cref="BackupTargetException">The call failed.</exception>
    public T Run<T>(
        string what, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation) =>
        Send(what, bytes: 0, call, cancellation);

    /// <summary>Like <see cref="Run"/>, for a request with a body of so many bytes.</summary>
    public T Send<T>(
        string what, long bytes, Func<IAmazonS3, CancellationToken, Task<T>> call,
        CancellationToken cancellation) => Guarded(what, () =>
    {
        var timeout = AttemptTimeout + TimeSpan.FromSeconds(bytes / SlowestBytesPerSecond);
        var attempt = 1;
        while (true)
        {
            var watch = new SilenceWatch(Limits.For(attempt, bytes));
            try
            {
                var answer = Attempt(call, watch, timeout, cancellation);
                Limits.OnSuccess(watch.Longest);
                Busy?.End();
                return answer;
            }
            catch (Exception e) when (e.GetBaseException() is SilenceException && attempt < AttemptsMax)
            {
                // The connection is closed, so the next attempt takes another.
                attempt++;
            }
            catch (Exception e) when (Busy?.Outlasts(e) == true)
            {
                Busy.Pause(cancellation);
            }
        }
    }, cancellation);

    /// <summary>Makes one attempt at a request on which a server may work in silence for minutes.</summary>
    public T RunLengthy<T>(
        string what, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation) =>
        Guarded(
            what, () => Attempt(call, new SilenceWatch(LengthySilence), LengthyTimeout, cancellation),
            cancellation);

    /// <summary>Reads once from an object's body. After a failure, the caller asks for the rest.</summary>
    public int Receive(
        string what, Stream body, Memory<byte> buffer, int attempt, CancellationToken cancellation)
    {
        var watch = new SilenceWatch(Limits.For(attempt, sentBytes: 0));
        return Guarded(
            what, () => watch.RunAsync(ReadAsync, cancellation).GetAwaiter().GetResult(), cancellation);

        Task<int> ReadAsync(Action _, CancellationToken token) =>
            body.ReadAsync(buffer, token).AsTask().WaitAsync(token);
    }

    /// <param name="what">The operation and its object.</param>
    /// <param name="reason">What happened and what to do, without secrets.</param>
    /// <param name="isNotFound">Whether the object does not exist.</param>
    public BackupTargetException Failure(string what, string reason, bool isNotFound = false) =>
        new($"The backup target {address} failed: {what}: {reason}") { IsNotFound = isNotFound };

    public void Dispose()
    {
        lock (_connecting) _client?.Dispose();
    }

    private T Guarded<T>(string what, Func<T> operation, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return operation();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            cancellation.ThrowIfCancellationRequested();

            // Without the cause: a server's answer or a source of credentials may quote a secret.
            throw Failure(
                what, S3Reasons.Of(failure),
                isNotFound: failure is AmazonS3Exception { ErrorCode: "NoSuchKey" or "NoSuchUpload" });
        }
    }

    private T Attempt<T>(
        Func<IAmazonS3, CancellationToken, Task<T>> call, SilenceWatch watch, TimeSpan timeout,
        CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        SilenceWatch.Current = watch;
        try
        {
            // Not every source of credentials heeds the token.
            return call(Client(), limit.Token).WaitAsync(limit.Token).GetAwaiter().GetResult();
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            throw new BackupTargetException(
                $"no whole answer within {timeout.TotalSeconds:0} s. Check the source of the credentials, "
                + "the endpoint and the network.");
        }
        finally
        {
            SilenceWatch.Current = null;
        }
    }

    private IAmazonS3 Client()
    {
        lock (_connecting) return _client ??= connect();
    }
}
