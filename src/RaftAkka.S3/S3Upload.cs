using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// An object that is being written to S3. A small object is sent in one request. A large one uses a multipart
/// upload, and keeps only the current part in memory.
/// </summary>
internal sealed class S3Upload(S3Calls calls, S3Address address, string key, CancellationToken cancellation)
    : IUpload
{
    public const int FirstPartBytes = 8 * 1024 * 1024;

    private const int PartBytesMax = 1 << 30;
    private const string MarkHeader = "x-amz-meta-upload";

    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(2);

    private readonly MemoryStream _part = new();
    private readonly List<PartETag> _sent = [];
    private readonly string _mark = RandomNumberGenerator.GetHexString(32);
    private string? _uploadId;

    /// <summary>For a full backup, the compressed size of its state on disk; 0 for other objects.</summary>
    public long StoredBytes { get; init; }

    private int PartBytes => BytesOfPart(_sent.Count, StoredBytes);

    private ServerSideEncryptionMethod? Encryption =>
        address.Encryption is { } method ? ServerSideEncryptionMethod.FindValue(method) : null;

    /// <summary>
    /// The size of the next part. Cloudflare R2 requires parts of equal size, and S3 allows at most 10,000
    /// parts. So the first 9,000 parts are equal, and hold at least nine times the compressed state. Only a
    /// backup that is larger still gets growing parts after those.
    /// </summary>
    public static int BytesOfPart(int earlierParts, long storedBytes)
    {
        var doublings = Math.Clamp((earlierParts - 8900) / 100, 0, 7);
        return (int)Math.Min(Math.Max(storedBytes / 1000, FirstPartBytes) << doublings, PartBytesMax);
    }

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
        try
        {
            Complete();
        }
        catch (BackupTargetException)
        {
            // The object may be stored anyway: if only the response was lost, the upload no longer exists, so
            // S3 rejects the retry.
            if (!IsStored()) throw;
        }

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
                $"abort {key}", (s3, token) => s3.AbortMultipartUploadAsync(address.Bucket, key, id, token),
                limit.Token);
        }
        catch (Exception e) when (e is BackupTargetException or OperationCanceledException)
        {
            // The parts are invisible, and DeleteAbandoned frees them.
        }
    }

    private void SendWhole() => calls.Send(
        $"write {key}", _part.Length,
        (s3, token) => s3.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = address.Bucket,
                Key = key,
                InputStream = Content(),
                MD5Digest = Digest(),
                UseChunkEncoding = false,
                ServerSideEncryptionMethod = Encryption,
                ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKey,
            },
            token),
        cancellation);

    // Only this request specifies the encryption. The parts inherit it, and S3 rejects a part that specifies
    // it.
    private string Initiate() => calls.Run(
        $"begin {key}",
        (s3, token) => s3.InitiateMultipartUploadAsync(
            new InitiateMultipartUploadRequest
            {
                BucketName = address.Bucket,
                Key = key,
                Metadata = { [MarkHeader] = _mark },
                ServerSideEncryptionMethod = Encryption,
                ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKey,
            },
            token),
        cancellation).UploadId;

    private void SendPart()
    {
        _uploadId ??= Initiate();
        var number = _sent.Count + 1;
        var stored = calls.Send(
            $"write part {number} of {key}", _part.Length,
            (s3, token) => s3.UploadPartAsync(
                new UploadPartRequest
                {
                    BucketName = address.Bucket,
                    Key = key,
                    UploadId = _uploadId,
                    PartNumber = number,
                    InputStream = Content(),
                    MD5Digest = Digest(),
                    UseChunkEncoding = false,
                },
                token),
            cancellation);
        _sent.Add(new PartETag(number, stored.ETag));
        _part.SetLength(0);
    }

    // A server may take minutes to join the parts.
    private void Complete() => calls.RunLengthy(
        $"complete {key}",
        (s3, token) => s3.CompleteMultipartUploadAsync(
            new() { BucketName = address.Bucket, Key = key, UploadId = _uploadId, PartETags = _sent }, token),
        cancellation);

    // The random mark in the metadata distinguishes this upload's object from an earlier one or another
    // writer's.
    private bool IsStored()
    {
        try
        {
            var stored = calls.Run(
                $"look for {key}", (s3, token) => s3.GetObjectMetadataAsync(address.Bucket, key, token),
                cancellation);
            return stored.Metadata[MarkHeader] == _mark;
        }
        catch (BackupTargetException)
        {
            return false;
        }
    }

    private MemoryStream Content() => new(_part.GetBuffer(), 0, (int)_part.Length, writable: false);

#pragma warning disable CA5351 // It only finds damage on the way. Buckets with Object Lock require it.
    private string Digest() =>
        Convert.ToBase64String(MD5.HashData(_part.GetBuffer().AsSpan(0, (int)_part.Length)));
#pragma warning restore CA5351
}
