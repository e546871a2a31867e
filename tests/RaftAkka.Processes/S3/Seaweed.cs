using Amazon.Runtime;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.S3;

/// <summary>A real S3 server on loopback with one bucket, if SeaweedFS is installed.</summary>
public sealed class Seaweed : IAsyncLifetime, IDisposable
{
    public const string Bucket = "backups";

    private static readonly string[] PortOptions =
    [
        "s3.port", "s3.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc",
        "filer.port", "filer.port.grpc",
    ];

    private readonly TempFolder _folder = new();
    private ChildProcess? _server;
    private int _port;

    /// <summary>The server's port. Skips the test if there is no server.</summary>
    public int Port
    {
        get
        {
            LoopbackS3.RequireIsolation();
            Skip.If(_server is null, "weed is not on the PATH; install SeaweedFS to test against a real S3");
            return _port;
        }
    }

    public async Task InitializeAsync()
    {
        if (!SearchPath.Has("weed") || !LoopbackS3.IsIsolated) return;

        var ports = FreePorts.Find(PortOptions.Length);
        _port = ports[0];
        _server = Start(ports);
        await Within.Eventually("SeaweedFS stores an object", TryStoreAsync, isStored => isStored);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _server?.Dispose();
        _folder.Dispose();
    }

    private ChildProcess Start(IReadOnlyList<int> ports)
    {
        string[] arguments =
        [
            "server", "-s3", $"-dir={_folder.Path}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-master.volumeSizeLimitMB=100", "-volume.max=50",
            "-volume.minFreeSpace=0", "-s3.port.iceberg=0",
            $"-s3.localSocket={_folder["s3.sock"]}", $"-filer.localSocket={_folder["filer.sock"]}",
            .. PortOptions.Zip(ports, (option, port) => $"-{option}={port}"),
        ];
        return new(new Launch(["weed", .. arguments])
        {
            Folder = _folder.Path,
            Variables =
            {
                ["AWS_ACCESS_KEY_ID"] = LoopbackS3.AccessKey,
                ["AWS_SECRET_ACCESS_KEY"] = LoopbackS3.Secret,
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            },
        });
    }

    private async Task<bool> TryStoreAsync()
    {
        using var client = LoopbackS3.Client(_port);
        try
        {
            if ((await client.ListBucketsAsync()).Buckets is not [_]) await client.PutBucketAsync(Bucket);
            await client.PutObjectAsync(new() { BucketName = Bucket, Key = "ready", ContentBody = "yes" });
            return true;
        }
        catch (Exception e) when (e is AmazonServiceException or HttpRequestException or IOException)
        {
            return false;
        }
    }
}

/// <summary>The tests that share one server.</summary>
[CollectionDefinition(nameof(Seaweed))]
public sealed class SeaweedUsers : ICollectionFixture<Seaweed>;
