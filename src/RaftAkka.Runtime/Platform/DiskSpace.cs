namespace RaftAkka.Platform;

/// <summary>Asks the system for the free space of a disk.</summary>
internal static class DiskSpace
{
    /// <summary>The bytes that this process may still write to a directory's file system.</summary>
    /// <returns>Null if the system does not tell, or the directory is missing.</returns>
    public static long? FreeBytesIn(string directory)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(directory));

            // Some network file systems report no sizes.
            return drive.TotalSize > 0 ? drive.AvailableFreeSpace : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
