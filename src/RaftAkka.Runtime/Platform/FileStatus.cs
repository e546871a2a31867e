namespace RaftAkka.Platform;

/// <summary>The status of a file or directory.</summary>
/// <param name="Mode">The type and the permissions, as in stat(2). Windows has only the type.</param>
/// <param name="Links">The number of hard links.</param>
/// <param name="Bytes">The length.</param>
/// <param name="Device">The id of the file system.</param>
/// <param name="Inode">The file's number in the file system.</param>
internal readonly record struct FileStatus(int Mode, uint Links, long Bytes, ulong Device, ulong Inode)
{
    public const int TypeDirectory = 0x4000;
    public const int TypeRegular = 0x8000;

    private const int TypeMask = 0xF000;

    /// <summary>The id of the user that owns it; 0 on Windows.</summary>
    public uint Owner { get; init; }

    public bool IsDirectory => (Mode & TypeMask) == TypeDirectory;

    public bool IsRegular => (Mode & TypeMask) == TypeRegular;

    /// <summary>Whether users other than the owner have access.</summary>
    public bool IsOpenToOthers => (Mode & 0x3F) != 0;

    /// <summary>The name of the type, for messages.</summary>
    public string Kind => (Mode & TypeMask) switch
    {
        TypeRegular => "a file",
        TypeDirectory => "a directory",
        0x1000 => "a named pipe",
        0xC000 => "a socket",
        0xA000 => "a symbolic link",
        _ => "a device",
    };
}
