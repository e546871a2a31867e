using Amazon.Runtime;
using Amazon.S3;
using RaftAkka.S3;
using RaftAkka.Targets;

namespace RaftAkka.Tests.Targets;

/// <summary>Clients and targets for an S3 server of a test. They reach nothing but its port.</summary>
internal static class LoopbackS3
{
    public const string AccessKey = "test-access-key";
    public const string Secret = "test-secret-0123456789";

    public static AmazonS3Client Client(int port, string secret = Secret)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var config = new AmazonS3Config
        {
            ServiceURL = $"http://127.0.0.1:{port}",
            AuthenticationRegion = "us-east-1",
            MaxErrorRetry = 0,
            HttpClientFactory = new WithoutProxy(),
        };
        return new AmazonS3Client(new BasicAWSCredentials(AccessKey, secret), S3Calls.Configure(config));
    }

    public static S3Target Target(int port, string location, string secret = Secret)
    {
        var address = S3Address.Parse(location)!;
        return new S3Target(address, new S3Calls(address, () => Client(port, secret)));
    }

    private sealed class WithoutProxy : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
            new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
    }
}
