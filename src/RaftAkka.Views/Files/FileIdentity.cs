using RaftAkka.Platform;

namespace RaftAkka.Views.Files;

/// <summary>Tells a directory from its copies, and one disk from another.</summary>
/// <param name="Device">The file system. Its number can change when it is mounted again.</param>
/// <param name="Inode">The directory's number in it.</param>
internal readonly record struct FileIdentity(ulong Device, ulong Inode)
{
    /// <returns>Null if the system does not tell.</returns>
    public static FileIdentity? Of(string directory)
    {
        try
        {
            return FileSystems.Current.GetStatus(new FilePath(Path.GetFullPath(directory)), out var status)
                is null ? new(status.Device, status.Inode) : null;
        }
        catch (PlatformNotSupportedException)
        {
            // A client of the journal runs on more systems than a server.
            return null;
        }
    }
}
