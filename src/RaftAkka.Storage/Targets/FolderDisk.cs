using RaftAkka.Log;

namespace RaftAkka.Targets;

/// <summary>Detects a backup folder on the same file system as the data, where both would be lost.</summary>
internal static class FolderDisk
{
    /// <summary>
    /// A marker file in the backup folder that disables the check. Unlike a setting, the file is absent while
    /// the folder's volume is not mounted, and earlier releases ignore it.
    /// </summary>
    public const string Allowance = ".allow-same-disk";

    /// <exception cref="BackupTargetException">
    /// Both are on one file system, and there is no marker file.
    /// </exception>
    public static void RequireApart(string folder, string dataDirectory)
    {
        if (!Path.Exists(folder) || Path.Exists(Path.Combine(folder, Allowance))) return;

        using var backups = DirectoryHandle.Open(folder);
        using var data = DirectoryHandle.Open(dataDirectory);
        if (backups.Status is { } status && status.Device == data.Status?.Device)
            throw new BackupTargetException(
                "The folder is on the same file system as the data, so its backups would be lost with the "
                + "data. They are still written. Mount the folder's volume, or set another target. To accept "
                + $"the risk, create an empty file {Allowance} in the folder.");
    }
}
