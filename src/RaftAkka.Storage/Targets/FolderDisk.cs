using RaftAkka.Log;

namespace RaftAkka.Targets;

/// <summary>Finds a folder of backups that would be lost together with the data.</summary>
internal static class FolderDisk
{
    /// <summary>
    /// The file in a folder that allows this. Unlike a setting, it is missing while the folder's volume is
    /// not mounted, and earlier releases ignore it.
    /// </summary>
    public const string Allowance = ".allow-same-disk";

    /// <exception cref="BackupTargetException">They share a file system without that file.</exception>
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
