using RaftAkka.S3;
using RaftAkka.Targets;
using static RaftAkka.Processes.S3.PlayedAnswer;

namespace RaftAkka.Processes.S3;

/// <summary>What uploads send, and what they make of a lost answer.</summary>
[Needs(Need.Sockets | Need.Machine)]
public sealed class S3UploadTests
{
    private const string Encryption = "x-amz-server-side-encryption";
    private const string KmsKey = "x-amz-server-side-encryption-aws-kms-key-id";
    private const string Mark = "x-amz-meta-upload";
    private const string Key = "arn:aws:kms:eu-west-1:0:alias/backups";

    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly byte[] TwoParts = new byte[S3Upload.FirstPartBytes + 1];

    private static readonly PlayedAnswer Begun =
        Ok("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");

    [Theory, InlineData(0), InlineData(7), InlineData(100)]
    public void Equal_parts_hold_nine_times_the_stored_state(long gigabytes)
    {
        var sizes = Enumerable.Range(0, 9000).Select(part => S3Upload.BytesOfPart(part, gigabytes << 30));

        Assert.InRange(9000L * Assert.Single(sizes.Distinct()), (9 * gigabytes << 30) - 9000, long.MaxValue);
    }

    [SkippableTheory]
    [InlineData("", null, null), InlineData("?sse=AES256", "AES256", null)]
    [InlineData("/?kms-key=" + Key + "&sse=aws%3Akms", "aws:kms", Key)]
    public void Each_object_asks_for_the_encryption_and_no_part_does(
        string options, string? method, string? key)
    {
        using var bucket =
            new PlayedBucket(request => request.Has("?uploads") ? Begun : Ok("", "ETag: \"v-1\""));
        using var target = LoopbackS3.Target(bucket.Port, $"s3://backups/shop{options}");

        target.Put("raft/small", [1], Never);
        target.Put("raft/large", TwoParts, Never);

        Assert.Equal("s3://backups/shop", target.Location);
        Assert.Equal(
            [(method, key), (method, key), (null, null), (null, null), (null, null)],
            bucket.Requests.Select(request => (request[Encryption], request[KmsKey])));
    }

    [SkippableTheory, InlineData(true), InlineData(false)]
    public void An_upload_that_is_gone_has_succeeded_only_if_the_object_is_its_own(bool isOwn)
    {
        string? mark = null;
        using var bucket = new PlayedBucket(request =>
        {
            mark ??= request[Mark];
            return request.Method switch
            {
                "POST" when request.IsFirst => Begun,
                "POST" => Of(404, "<Error><Code>NoSuchUpload</Code></Error>"),
                "HEAD" => Ok("", $"{Mark}: {(isOwn ? mark : "another")}"),
                _ => Ok("", "ETag: \"v-1\""),
            };
        });
        using var target = LoopbackS3.Target(bucket.Port, "s3://backups/shop");

        var failure = Record.Exception(() => target.Put("raft/large", TwoParts, Never));

        Assert.Equal(isOwn ? null : typeof(BackupTargetException), failure?.GetType());
    }
}
