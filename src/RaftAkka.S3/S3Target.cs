using Amazon.S3.Model;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>A backup target that consists of the objects under a key prefix in an S3 bucket.</summary>
internal sealed class S3Target(S3Address address, S3Calls calls) : IBackupTarget
{
    /// <summary>The constructor that <see cref="BackupTargets"/> calls.</summary>
    public S3Target(S3Address address)
        : this(address, new S3Calls(address, () => S3Clients.For(address)))
    {
    }

    /// <summary>The constructor for a restore, whose calls wait while the service is busy.</summary>
    public S3Target(S3Address address, Action<string> onBusy)
        : this(address, new S3Calls(address, () => S3Clients.For(address))
        {
            Busy = new BusyWait(onBusy, TimeProvider.System),
        })
    {
    }

    /// <summary>
    /// The age at which an upload counts as abandoned. S3 cannot tell if its writer is alive.
    /// </summary>
    public TimeSpan AbandonedAfter { get; init; } = TimeSpan.FromDays(1);

    /// <inheritdoc/>
    public string Location => $"{address}";

    /// <inheritdoc/>
    public IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation) =>
    [
        .. new S3Listing(calls, address.Bucket, PrefixOf(folder), cancellation).Keys()
            .Select(key => key[address.Prefix.Length..])
            .Where(ObjectNames.IsValid)
            .Order(StringComparer.Ordinal)
            .Select(name => new TargetObject(name)),
    ];

    /// <inheritdoc/>
    public Stream Open(string name, CancellationToken cancellation) =>
        new S3Download(calls, address.Bucket, KeyOf(name), cancellation);

    /// <inheritdoc/>
    public IUpload Begin(string name, CancellationToken cancellation) =>
        new S3Upload(calls, address, KeyOf(name), cancellation);

    /// <inheritdoc/>
    public IUpload BeginLarge(string name, long storedBytes, CancellationToken cancellation) =>
        new S3Upload(calls, address, KeyOf(name), cancellation) { StoredBytes = storedBytes };

    /// <inheritdoc/>
    public void Delete(string name, CancellationToken cancellation)
    {
        var key = KeyOf(name);
        UnlessGone(() => calls.Run(
            $"delete {name}", (s3, token) => s3.DeleteObjectAsync(address.Bucket, key, token), cancellation));
    }

    /// <inheritdoc/>
    public void DeleteAbandoned(string folder, CancellationToken cancellation)
    {
        // Read only the first page, of up to a thousand uploads. The next call handles any others.
        var prefix = PrefixOf(folder);
        var page = calls.Run(
            "list uploads", (s3, token) => s3.ListMultipartUploadsAsync(address.Bucket, prefix, token),
            cancellation);
        var limit = DateTime.UtcNow - AbandonedAfter;
        foreach (var upload in page.MultipartUploads ?? [])
            UnlessGone(() =>
            {
                if (StartOf(upload, cancellation)?.ToUniversalTime() <= limit) Abort(upload, cancellation);
            });
    }

    /// <inheritdoc/>
    public void Dispose() => calls.Dispose();

    private static void UnlessGone(Action remove)
    {
        try
        {
            remove();
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            // Another server has already removed it.
        }
    }

    // SeaweedFS does not report when an upload began, so fall back to the time of its oldest part.
    private DateTime? StartOf(MultipartUpload upload, CancellationToken cancellation) =>
        upload.Initiated ?? calls.Run(
            $"list the parts of {upload.Key}",
            (s3, token) => s3.ListPartsAsync(address.Bucket, upload.Key, upload.UploadId, token),
            cancellation).Parts?.Min(part => part.LastModified);

    private void Abort(MultipartUpload upload, CancellationToken cancellation) => calls.Run(
        $"abort the upload of {upload.Key}",
        (s3, token) => s3.AbortMultipartUploadAsync(address.Bucket, upload.Key, upload.UploadId, token),
        cancellation);

    private string KeyOf(string name) => address.Prefix + ObjectNames.Checked(name);

    private string PrefixOf(string folder) => address.Prefix + ObjectNames.CheckedFolder(folder);
}
