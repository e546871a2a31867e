using RaftAkka.S3;
using RaftAkka.Targets;

namespace RaftAkka.Processes.S3;

/// <summary>The S3 target with a real server.</summary>
[Collection(nameof(Seaweed))]
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class S3TargetTests(Seaweed server) : TargetContract, IDisposable
{
    private static readonly byte[] TwoParts = new byte[S3Upload.FirstPartBytes + 1];

    private readonly string _location = $"s3://{Seaweed.Bucket}/{Guid.NewGuid():N}/shop";
    private S3Target? _target;

    private protected override IBackupTarget Target => _target ??= LoopbackS3.Target(server.Port, _location);

    [SkippableFact]
    public void A_listing_continues_beyond_its_first_page()
    {
        Repeat.Times(1001, number => Target.Put($"raft/{number}", [], Never));

        Assert.Equal(1001, Target.List("raft/", Never).Count);
    }

    [SkippableFact]
    public async Task A_discarded_upload_frees_its_parts()
    {
        using (var upload = Target.Begin("raft/large", Never))
        {
            upload.Write(TwoParts);
            Assert.Equal(1, await UploadsAsync());
        }

        Assert.Equal(0, await UploadsAsync());
        Assert.Empty(Target.List("", Never));
    }

    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task An_abandoned_upload_is_deleted_and_cannot_be_committed_in_part()
    {
        using var upload = Target.Begin("raft/large", Never);
        upload.Write(TwoParts);
        var address = S3Address.Parse(_location)!;
        using var later = new S3Target(address, new S3Calls(address, () => LoopbackS3.Client(server.Port)))
        {
            AbandonedAfter = TimeSpan.FromMinutes(-1),
        };

        later.DeleteAbandoned("raft/", Never);

        Assert.Equal(0, await UploadsAsync());
        Assert.Throws<BackupTargetException>(upload.Commit);
        Assert.Empty(Target.List("", Never));
    }

    [SkippableFact]
    public void A_wrong_secret_is_named_and_not_shown()
    {
        using var target = LoopbackS3.Target(server.Port, _location, secret: "wrong-secret");

        var failure = Assert.Throws<BackupTargetException>(() => target.Put("raft/a", [1], Never));

        Assert.Contains("403 SignatureDoesNotMatch", failure.Message);
        Assert.DoesNotContain("wrong-secret", failure.ToString());
    }

    [SkippableFact]
    public void A_missing_bucket_is_an_error_and_no_empty_target()
    {
        using var target = LoopbackS3.Target(server.Port, "s3://missing");

        var failure = Assert.Throws<BackupTargetException>(() => target.List("", Never));

        Assert.Contains("404 NoSuchBucket", failure.Message);
        Assert.False(failure.IsNotFound);
    }

    public void Dispose() => _target?.Dispose();

    private async Task<int> UploadsAsync()
    {
        using var client = LoopbackS3.Client(server.Port);
        var page = await client.ListMultipartUploadsAsync(Seaweed.Bucket, S3Address.Parse(_location)!.Prefix);
        return page.MultipartUploads?.Count ?? 0;
    }
}
