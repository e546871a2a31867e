using System.Runtime.InteropServices;

namespace RaftAkka.Platform;

/// <summary>Chooses the file operations for the operating system.</summary>
internal static class FileSystems
{
    private static readonly IFileSystem? Supported =
        !Environment.Is64BitProcess ? null
        : OperatingSystem.IsLinux() ? new LinuxFileSystem()
        : OperatingSystem.IsMacOS() ? new MacFileSystem()
        : OperatingSystem.IsWindows() ? new WindowsFileSystem(new Kernel32())
        : null;

    /// <exception cref="PlatformNotSupportedException">This is not a 64-bit process on Linux, macOS or Windows.</exception>
    public static IFileSystem Current => Supported ?? throw new PlatformNotSupportedException(
        $"RaftAkka cannot store data on {RuntimeInformation.OSDescription} ({RuntimeInformation.ProcessArchitecture}): it does not know "
        + "how to make a write durable there. Run it as a 64-bit process on Linux, macOS or Windows.");
}
