using System.Runtime.InteropServices;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Gives a file a second name, which .NET 10 cannot.</summary>
internal static partial class HardLinks
{
    /// <returns>False after any error, such as on a file system without hard links.</returns>
    public static bool TryCreate(string file, string name) =>
        OperatingSystem.IsWindows() ? CreateHardLink(name, file, 0) != 0 : Link(file, name) == 0;

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string file, string name);

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    private static partial int CreateHardLink(string name, string file, nint security);
}
