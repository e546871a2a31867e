namespace RaftAkka.Targets;

/// <summary>Opens targets by their setting, and has the short forms of their operations.</summary>
internal static class BackupTargets
{
    /// <summary>Opens the target that a setting names. This neither reads nor writes it.</summary>
    /// <param name="location">A folder's path, or <c>s3://bucket/prefix</c>.</param>
    /// <exception cref="BackupTargetException">The location is invalid, or its package is missing.</exception>
    public static IBackupTarget At(string location)
    {
        if (!IsAddress(location)) return new FolderTarget(location);

        throw new BackupTargetException(
            "The backup target is an address of an unknown kind. Use a folder's path, or s3://bucket/prefix.");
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

    /// <summary>Reads a small object.</summary>
    public static byte[] Get(this IBackupTarget target, string name, CancellationToken cancellation)
    {
        using var content = target.Open(name, cancellation);
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return bytes.ToArray();
    }
}
