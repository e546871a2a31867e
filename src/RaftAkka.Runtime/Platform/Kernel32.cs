using System.IO.Enumeration;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>The real calls of Windows.</summary>
[SupportedOSPlatform("windows")]
internal sealed unsafe partial class Kernel32 : IKernel32
{
    private const string Library = "kernel32.dll";
    private const int EndOfFileInfo = 6;
    private const uint ProtectedDacl = 0x80000004;

    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly byte[] _ownerOnlyFile = OwnerOnly(inheritance: "");
    private readonly byte[] _ownerOnlyDirectory = OwnerOnly(inheritance: "OICI");

    public int CreateDirectory(string path, bool isOwnerOnly)
    {
        fixed (byte* descriptor = isOwnerOnly ? _ownerOnlyDirectory : null)
            return ErrorOf(CreateDirectoryW(Extended(path), SecurityAttributes.Of(descriptor)));
    }

    public int CreateFile(string path, uint access, FileShare share, uint disposition, uint flags, out SafeFileHandle handle)
    {
        fixed (byte* descriptor = _ownerOnlyFile)
            handle = CreateFileW(Extended(path), access, share, SecurityAttributes.Of(descriptor), disposition, flags, 0);
        return handle.IsInvalid ? Marshal.GetLastPInvokeError() : 0;
    }

    public int FindFiles(string directory, List<(string Name, FileAttributes Attributes)> entries)
    {
        try
        {
            entries.AddRange(new FileSystemEnumerable<(string, FileAttributes)>(
                directory, (ref FileSystemEntry entry) => (entry.FileName.ToString(), entry.Attributes), AllEntries));
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.HResult & 0xFFFF;
        }
    }

    public int GetFileInformation(SafeFileHandle file, out FileAttributes attributes, out FileStatus status)
    {
        Span<uint> fields = stackalloc uint[13];   // BY_HANDLE_FILE_INFORMATION
        var error = ErrorOf(GetFileInformationByHandle(file, fields));
        attributes = (FileAttributes)fields[0];
        status = new FileStatus(
            Mode: attributes.HasFlag(FileAttributes.Directory) ? FileStatus.TypeDirectory : FileStatus.TypeRegular,
            Links: fields[10], Bytes: (long)fields[8] << 32 | fields[9], Device: fields[7], Inode: (ulong)fields[11] << 32 | fields[12]);
        return error;
    }

    public int RestrictToOwner(SafeFileHandle file) => ErrorOf(SetKernelObjectSecurity(file, ProtectedDacl, _ownerOnlyFile));

    public int LockFile(SafeFileHandle file, uint flags, long offset)
    {
        var position = At(offset);
        return ErrorOf(LockFileEx(file, flags, 0, 1, 0, &position));
    }

    public int MoveFile(string from, string to, uint flags) => ErrorOf(MoveFileExW(Extended(from), Extended(to), flags));

    public int DeleteFile(string path) => ErrorOf(DeleteFileW(Extended(path)));

    public int SetEndOfFile(SafeFileHandle file, long length) =>
        ErrorOf(SetFileInformationByHandle(file, EndOfFileInfo, length, sizeof(long)));

    public int ReadFile(SafeFileHandle file, long offset, Span<byte> buffer, out int count)
    {
        var position = At(offset);
        return ErrorOf(ReadFile(file, buffer, buffer.Length, out count, &position));
    }

    public int WriteFile(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count)
    {
        var position = At(offset);
        return ErrorOf(WriteFile(file, bytes, bytes.Length, out count, &position));
    }

    public int FlushFileBuffers(SafeFileHandle file) => ErrorOf(Flush(file));

    private static int ErrorOf(int succeeded) => succeeded != 0 ? 0 : Marshal.GetLastPInvokeError();

    private static NativeOverlapped At(long offset) => new() { OffsetLow = (int)offset, OffsetHigh = (int)(offset >> 32) };

    // Without this prefix, a path may have only 260 characters.
    private static string Extended(string path) => path switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] => path,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        _ => @"\\?\" + path,
    };

    // Full access for this user, and for the system and administrators, as root has it elsewhere. Nothing is inherited from the parent.
    private static byte[] OwnerOnly(string inheritance)
    {
        using var identity = WindowsIdentity.GetCurrent();
        var descriptor = new RawSecurityDescriptor(
            $"D:P(A;{inheritance};FA;;;{identity.User})(A;{inheritance};FA;;;SY)(A;{inheritance};FA;;;BA)");
        var bytes = new byte[descriptor.BinaryLength];
        descriptor.GetBinaryForm(bytes, 0);
        return bytes;
    }

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int CreateDirectoryW(string path, in SecurityAttributes security);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFileW(
        string path, uint access, FileShare share, in SecurityAttributes security, uint disposition, uint flags, nint template);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int MoveFileExW(string from, string to, uint flags);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial int DeleteFileW(string path);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int GetFileInformationByHandle(SafeFileHandle file, Span<uint> information);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int SetFileInformationByHandle(SafeFileHandle file, int kind, in long information, int bytes);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int LockFileEx(
        SafeFileHandle file, uint flags, uint reserved, uint bytesLow, uint bytesHigh, NativeOverlapped* position);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int ReadFile(SafeFileHandle file, Span<byte> buffer, int bytes, out int count, NativeOverlapped* position);

    [LibraryImport(Library, SetLastError = true)]
    private static partial int WriteFile(
        SafeFileHandle file, ReadOnlySpan<byte> buffer, int bytes, out int count, NativeOverlapped* position);

    [LibraryImport(Library, EntryPoint = "FlushFileBuffers", SetLastError = true)]
    private static partial int Flush(SafeFileHandle file);

    [LibraryImport("advapi32.dll", SetLastError = true)]
    private static partial int SetKernelObjectSecurity(SafeFileHandle file, uint parts, ReadOnlySpan<byte> descriptor);

    private readonly record struct SecurityAttributes(int Length, nint Descriptor, int InheritsHandle)
    {
        public static SecurityAttributes Of(byte* descriptor) => new(sizeof(SecurityAttributes), (nint)descriptor, InheritsHandle: 0);
    }
}
