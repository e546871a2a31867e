using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using RaftAkka.Platform;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>Creates and configures the SDK's clients.</summary>
internal static class S3Clients
{
    /// <summary>A client with the SDK's usual sources of credentials, region and endpoint.</summary>
    public static IAmazonS3 For(S3Address address)
    {
        // The SDK makes clients of its own to get credentials, and only this global setting reaches them.
        if (OwnProcess.IsDeclared) AWSConfigs.HttpClientFactory ??= new BufferingHttpClients();

        // Asked of another object: a configuration that has told its endpoint loses it to the region when a
        // client takes it, and the backups would go to Amazon.
        var hasOwnEndpoint = new AmazonS3Config().ServiceURL is not null;

        // A server other than Amazon's rarely has a DNS name for each bucket.
        return new AmazonS3Client(Configuration(address.UsesPathStyle ?? hasOwnEndpoint));
    }

    /// <summary>The settings with which servers other than Amazon's work, too.</summary>
    public static AmazonS3Config Configuration(bool usesPathStyle) => new()
    {
        ForcePathStyle = usesPathStyle,

        // Many servers lack the newer checksums.
        RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
        ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        HttpClientFactory = AWSConfigs.HttpClientFactory ?? new BufferingHttpClients(),
    };
}
