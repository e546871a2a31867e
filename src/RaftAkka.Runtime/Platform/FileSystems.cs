using System.Runtime.InteropServices;

namespace RaftAkka.Platform;

/// <summary>Chooses the file operations for the operating system.</summary>
internal static class FileSystems
{
    private static readonly IFileSystem? Supported =
        !Environment.Is64BitProcess ? null
        : OperatingSystem.IsLinux() ? ForLinux(RuntimeInformation.ProcessArchitecture)
        : OperatingSystem.IsMacOS() ? new MacFileSystem()
        : OperatingSystem.IsWindows() ? new WindowsFileSystem(new Kernel32())
        : null;

    /// <exception cref="PlatformNotSupportedException">This is not a 64-bit process on Linux, macOS or Windows.</exception>
    public static IFileSystem Current => Supported ?? throw new PlatformNotSupportedException(
        $"RaftAkka cannot store data on {RuntimeInformation.OSDescription} ({RuntimeInformation.ProcessArchitecture}): it does not know "
        + "how to make a write durable there. Run it as a 64-bit process on Linux (x64 or Arm64), macOS or Windows.");

    // ppc64le has other values for the flags of open, and s390x another byte order in statx.
    public static IFileSystem? ForLinux(Architecture architecture) =>
        architecture is Architecture.Ppc64le or Architecture.S390x ? null : new LinuxFileSystem();
}
