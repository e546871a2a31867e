using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>The calls of macOS that differ from those in <see cref="LibC"/>.</summary>
/// <remarks>
/// .NET cannot declare variadic functions. Intel passes their last argument in the next register, and Apple silicon on the stack, where
/// a ninth argument goes. So openat and fcntl get it in both places. On Intel, the calls with today's structures have a suffix.
/// </remarks>
internal static partial class LibSystem
{
    private static bool IsIntel => RuntimeInformation.ProcessArchitecture is Architecture.X64;

    public static int OpenAt(SafeFileHandle directory, string name, int flags, uint mode) =>
        OpenAt(directory, name, flags, mode, 0, 0, 0, 0, mode);

    public static int FControl(SafeFileHandle file, int command, Span<byte> argument) =>
        FControl(file, command, argument, 0, 0, 0, 0, 0, argument);

    public static int FStat(SafeFileHandle file, Span<byte> status) => IsIntel ? FStatIntel(file, status) : FStatArm(file, status);

    public static int FStatAt(SafeFileHandle directory, string name, Span<byte> status, int flags) =>
        IsIntel ? FStatAtIntel(directory, name, status, flags) : FStatAtArm(directory, name, status, flags);

    public static nint OpenDirectoryStream(int directory) =>
        IsIntel ? OpenDirectoryStreamIntel(directory) : LibC.OpenDirectoryStream(directory);

    public static nint ReadDirectory(nint stream) => IsIntel ? ReadDirectoryIntel(stream) : LibC.ReadDirectory(stream);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenAt(
        SafeFileHandle directory, string name, int flags, nuint mode, nint x4, nint x5, nint x6, nint x7, nuint modeOnStack);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int FControl(
        SafeFileHandle file, int command, Span<byte> argument, nint x3, nint x4, nint x5, nint x6, nint x7, Span<byte> argumentOnStack);

    [LibraryImport("libc", EntryPoint = "fstat", SetLastError = true)]
    private static partial int FStatArm(SafeFileHandle file, Span<byte> status);

    [LibraryImport("libc", EntryPoint = "fstat$INODE64", SetLastError = true)]
    private static partial int FStatIntel(SafeFileHandle file, Span<byte> status);

    [LibraryImport("libc", EntryPoint = "fstatat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int FStatAtArm(SafeFileHandle directory, string name, Span<byte> status, int flags);

    [LibraryImport("libc", EntryPoint = "fstatat$INODE64", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int FStatAtIntel(SafeFileHandle directory, string name, Span<byte> status, int flags);

    [LibraryImport("libc", EntryPoint = "fdopendir$INODE64", SetLastError = true)]
    private static partial nint OpenDirectoryStreamIntel(int directory);

    [LibraryImport("libc", EntryPoint = "readdir$INODE64", SetLastError = true)]
    private static partial nint ReadDirectoryIntel(nint stream);
}
