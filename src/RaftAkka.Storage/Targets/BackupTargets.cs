namespace RaftAkka.Targets;

/// <summary>Opens targets by their setting, and has the short forms of their operations.</summary>
internal static class BackupTargets
{
    // By name, so that only its users carry the AWS SDK, and load it only when they use it.
    private const string S3Type = "RaftAkka.S3.S3Target, RaftAkka.S3";

    /// <summary>Opens the target that a setting names. This neither reads nor writes it.</summary>
    /// <param name="location">A folder's path, or <c>s3://bucket/prefix</c>.</param>
    /// <param name="onBusy">If set, calls wait while the service is busy, and say so here.</param>
    /// <exception cref="BackupTargetException">
    /// The location is invalid, or its package is missing.
    /// </exception>
    public static IBackupTarget At(string location, Action<string>? onBusy = null)
    {
        if (!IsAddress(location)) return new FolderTarget(location);

        // The message omits the address, because a password in it is a likely mistake.
        var address = S3Address.Parse(location) ?? throw new BackupTargetException(
            "The backup target is not a valid address. Use a folder's path, or s3://bucket/prefix with only "
            + "letters, digits, '.', '-' and '_' between the slashes. Options may follow a '?', with '&' "
            + $"between them: {S3Address.Options}. Credentials and the endpoint come from the AWS SDK's "
            + "sources, such as AWS_ACCESS_KEY_ID and AWS_ENDPOINT_URL.");
        var type = Type.GetType(S3Type, throwOnError: false) ?? throw new BackupTargetException(
            $"The backup target {address} needs the package RaftAkka.S3, which this program lacks. Add a "
            + "reference to it.");
        object[] arguments = onBusy is null ? [address] : [address, onBusy];
        return (IBackupTarget)Activator.CreateInstance(type, arguments)!;
    }

    /// <summary>Whether a location is an address, and so no path.</summary>
    public static bool IsAddress(string location) => location.Contains("://", StringComparison.Ordinal);

    /// <summary>Stores a small object.</summary>
    public static void Put(
        this IBackupTarget target, string name, ReadOnlySpan<byte> bytes, CancellationToken cancellation)
    {
        using var upload = target.Begin(name, cancellation);
        upload.Write(bytes);
        upload.Commit();
    }

    /// <summary>Whether an object exists.</summary>
    public static bool Has(this IBackupTarget target, string name, CancellationToken cancellation)
    {
        try
        {
            target.Open(name, cancellation).Dispose();
            return true;
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            return false;
        }
        catch (BackupTargetException)
        {
            // An unreadable object exists, too. But only the answer "not found" proves that one does not.
            var folder = name[..(name.LastIndexOf('/') + 1)];
            if (target.List(folder, cancellation).Contains(new TargetObject(name))) return true;
            throw;
        }
    }

    /// <summary>Reads a small object.</summary>
    public static byte[] Get(this IBackupTarget target, string name, CancellationToken cancellation)
    {
        using var content = target.Open(name, cancellation);
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return bytes.ToArray();
    }
}
