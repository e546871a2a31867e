using RaftAkka.Log;
using RaftAkka.Platform;

namespace RaftAkka.Tool.Cli;

/// <summary>
/// The files that the tool creates. Only their owner can read them. A symbolic link in their place is not
/// followed.
/// </summary>
internal static class OwnFiles
{
    /// <summary>Opens a file, and creates it if it does not exist.</summary>
    /// <exception cref="DiskException">The file cannot be opened, or is not a regular file.</exception>
    public static OpenFile Open(string path, bool truncates = false, bool appends = false)
    {
        using var directory = DirectoryHandle.Open(Path.GetDirectoryName(path)!);
        var flags = OpenFlags.ReadWrite | OpenFlags.Create | OpenFlags.NoFollow
            | (truncates ? OpenFlags.Truncate : 0) | (appends ? OpenFlags.Append : 0);
        return directory.OpenFile("open", Path.GetFileName(path), flags);
    }

    /// <summary>Replaces the content of a file atomically.</summary>
    public static void Replace(string path, string text)
    {
        var unfinished = path + ".new";
        using (var stream = new FileStream(Open(unfinished, truncates: true).Handle, FileAccess.Write))
        using (var writer = new StreamWriter(stream))
            writer.Write(text);
        File.Move(unfinished, path, overwrite: true);
    }
}
