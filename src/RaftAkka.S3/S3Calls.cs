using System.Net.Sockets;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using RaftAkka.Platform;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// Makes the SDK's calls blocking, limits their time, and turns their failures into messages without secrets.
/// </summary>
/// <param name="address">The target, for messages.</param>
/// <param name="connect">
/// Creates the client. That may look for credentials, so the first call does it.
/// </param>
internal sealed class S3Calls(S3Address address, Func<IAmazonS3> connect) : IDisposable
{
    private readonly Lock _connecting = new();
    private IAmazonS3? _client;

    /// <summary>The limit for one request with the SDK's retries, and for each read of an object.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>A client with the SDK's usual sources of credentials, region and endpoint.</summary>
    public static IAmazonS3 DefaultClient()
    {
        // The SDK makes clients of its own to get credentials, and only this global setting reaches them.
        if (OwnProcess.IsDeclared) AWSConfigs.HttpClientFactory ??= new BufferingHttpClients();

        // Asked of another object: a configuration that has told its endpoint loses it to the region when a
        // client takes it, and the backups would go to Amazon.
        var hasOwnEndpoint = new AmazonS3Config().ServiceURL is not null;
        return new AmazonS3Client(Configuration(hasOwnEndpoint));
    }

    /// <summary>The settings with which servers other than Amazon's work, too.</summary>
    public static AmazonS3Config Configuration(bool hasOwnEndpoint) => new()
    {
        // Such a server rarely has a DNS name for each bucket, and many lack the newer checksums.
        ForcePathStyle = hasOwnEndpoint,
        RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
        ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        HttpClientFactory = AWSConfigs.HttpClientFactory ?? new BufferingHttpClients(),
    };

    /// <param name="what">The operation and its object, for the message.</param>
    /// <param name="call">Makes the request.</param>
    /// <param name="cancellation">Ends the call.</param>
    /// <exception cref="BackupTargetException">The call failed.</exception>
    public T Run<T>(
        string what, Func<IAmazonS3, CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        try
        {
            // Not every source of credentials heeds the token.
            return call(Client(), limit.Token).WaitAsync(limit.Token).GetAwaiter().GetResult();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            cancellation.ThrowIfCancellationRequested();
            var reason = limit.IsCancellationRequested
                ? $"no answer within {Timeout.TotalSeconds} s. Check the endpoint and the network."
                : ReasonOf(failure);

            // Without the cause: a server's answer or a source of credentials may quote a secret.
            throw new BackupTargetException($"The backup target {address} failed: {what}: {reason}")
            {
                IsNotFound = failure is AmazonS3Exception { ErrorCode: "NoSuchKey" or "NoSuchUpload" },
            };
        }
    }

    public void Dispose()
    {
        lock (_connecting) _client?.Dispose();
    }

    private static string ReasonOf(Exception failure) => failure switch
    {
        BackupTargetException own => own.Message,
        AmazonServiceException { StatusCode: > 0 } answer =>
            $"the server answered {(int)answer.StatusCode} {CodeOf(answer)}. Check the bucket, its region, "
            + "the credentials and their rights.",
        _ when failure.GetBaseException() is SocketException socket =>
            $"{socket.Message.TrimEnd('.')}. Check the endpoint and the network.",
        HttpRequestException request =>
            $"the request failed with {request.HttpRequestError}. Check the endpoint and its certificate.",
        IOException => "the connection broke. Check the network.",
        _ => $"the AWS SDK threw {failure.GetType().Name}, whose text may contain secrets and is left out. "
            + "Check that the SDK finds credentials and a region, such as AWS_ACCESS_KEY_ID, "
            + "AWS_SECRET_ACCESS_KEY and AWS_REGION, and check AWS_ENDPOINT_URL if it is set.",
    };

    private static string CodeOf(AmazonServiceException answer) =>
        answer.ErrorCode is { Length: > 0 } code && code.All(char.IsAsciiLetterOrDigit)
            ? code
            : $"{answer.StatusCode}";

    private IAmazonS3 Client()
    {
        lock (_connecting) return _client ??= connect();
    }
}
