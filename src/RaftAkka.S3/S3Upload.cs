using System.Security.Cryptography;
using Amazon.S3.Model;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// An object that is being written to S3. A small one is one request. A large one is a multipart upload, of
/// which one part is in memory.
/// </summary>
internal sealed class S3Upload(S3Calls calls, string bucket, string key, CancellationToken cancellation)
    : IUpload
{
    public const int FirstPartBytes = 8 * 1024 * 1024;

    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(2);

    private readonly MemoryStream _part = new();
    private readonly List<PartETag> _sent = [];
    private string? _uploadId;

    // S3 takes 10,000 parts. Doubling after each thousand makes that several terabytes.
    private int PartBytes => FirstPartBytes << Math.Min(_sent.Count / 1000, 7);

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        cancellation.ThrowIfCancellationRequested();
        while (!bytes.IsEmpty)
        {
            if (_part.Length == PartBytes) SendPart();

            var count = Math.Min(bytes.Length, PartBytes - (int)_part.Length);
            _part.Write(bytes[..count]);
            bytes = bytes[count..];
        }
    }

    /// <inheritdoc/>
    public void Commit()
    {
        if (_uploadId is null)
        {
            SendWhole();
            return;
        }

        SendPart();
        var request = new CompleteMultipartUploadRequest
        {
            BucketName = bucket,
            Key = key,
            UploadId = _uploadId,
            PartETags = _sent,
        };
        calls.Run($"complete {key}", (s3, token) => s3.CompleteMultipartUploadAsync(request, token), cancellation);
        _uploadId = null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _part.Dispose();
        if (_uploadId is not { } id) return;

        _uploadId = null;
        using var limit = new CancellationTokenSource(AbortTimeout);
        try
        {
            calls.Run(
                $"abort {key}", (s3, token) => s3.AbortMultipartUploadAsync(bucket, key, id, token), limit.Token);
        }
        catch (Exception e) when (e is BackupTargetException or OperationCanceledException)
        {
            // The parts are invisible, and DeleteAbandoned frees them.
        }
    }

    private void SendWhole()
    {
        var request = new PutObjectRequest
        {
            BucketName = bucket,
            Key = key,
            InputStream = Content(),
            MD5Digest = Digest(),
            UseChunkEncoding = false,
        };
        calls.Run($"write {key}", (s3, token) => s3.PutObjectAsync(request, token), cancellation);
    }

    private void SendPart()
    {
        _uploadId ??= calls.Run(
            $"begin {key}", (s3, token) => s3.InitiateMultipartUploadAsync(bucket, key, token), cancellation)
            .UploadId;
        var number = _sent.Count + 1;
        var request = new UploadPartRequest
        {
            BucketName = bucket,
            Key = key,
            UploadId = _uploadId,
            PartNumber = number,
            InputStream = Content(),
            MD5Digest = Digest(),
            UseChunkEncoding = false,
        };
        var stored = calls.Run(
            $"write part {number} of {key}", (s3, token) => s3.UploadPartAsync(request, token), cancellation);
        _sent.Add(new PartETag(number, stored.ETag));
        _part.SetLength(0);
    }

    private MemoryStream Content() => new(_part.GetBuffer(), 0, (int)_part.Length, writable: false);

#pragma warning disable CA5351 // It only finds damage on the way. Buckets with Object Lock require it.
    private string Digest() =>
        Convert.ToBase64String(MD5.HashData(_part.GetBuffer().AsSpan(0, (int)_part.Length)));
#pragma warning restore CA5351
}
