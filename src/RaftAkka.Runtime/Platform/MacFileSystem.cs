using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>Files on macOS. Tests override the system calls.</summary>
internal class MacFileSystem() : UnixFileSystem(UnixConstants.Mac)
{
    private const int FullFSync = 51;
    private const int Preallocate = 42;
    private const int AllocateAll = 4;
    private const int FromPhysicalEnd = 3;   // F_PEOFPOSMODE
    private const int AtNoFollow = 0x20;
    private const int RequestBytes = 32;     // struct fstore
    private const int StatusBytes = 144;     // struct stat

    public override (string File, string Directory) SyncCalls => ("F_FULLFSYNC", "F_FULLFSYNC");

    // On macOS, fsync leaves the data in the drive's cache. It stands in only on file systems without F_FULLFSYNC, such as network
    // shares: after any other error it could report success for data that is lost.
    public override SystemError? Sync(SafeFileHandle file) => Call(() => FControl(file, FullFSync, [])) switch
    {
        { Kind: SystemErrorKind.NotSupported } => Call(() => FSync(file)),
        var error => error,
    };

    public override SystemError? SyncDirectory(SafeFileHandle directory, string location) => Sync(directory);

    public override SystemError? Allocate(SafeFileHandle file, long current, long length)
    {
        var request = new byte[RequestBytes];
        BinaryPrimitives.WriteInt32LittleEndian(request, AllocateAll);
        BinaryPrimitives.WriteInt32LittleEndian(request.AsSpan(4), FromPhysicalEnd);
        BinaryPrimitives.WriteInt64LittleEndian(request.AsSpan(16), length - current);

        // F_PREALLOCATE does not change the file's length.
        return Call(() => FControl(file, Preallocate, request)) ?? Call(() => LibC.FTruncate(file, length));
    }

    public override SystemError? GetStatus(SafeFileHandle file, out FileStatus status)
    {
        Span<byte> bytes = stackalloc byte[StatusBytes];
        return ReadStatus(FStat(file, bytes), bytes, out status);
    }

    protected override SystemError? GetStatus(SafeFileHandle directory, string name, bool followsLinks, out FileStatus status)
    {
        Span<byte> bytes = stackalloc byte[StatusBytes];
        return ReadStatus(FStatAt(directory, name, bytes, followsLinks ? 0 : AtNoFollow), bytes, out status);
    }

    protected override int OpenAt(SafeFileHandle directory, string name, int flags, uint mode) =>
        LibSystem.OpenAt(directory, name, flags, mode);

    protected override nint OpenDirectoryStream(int directory) => LibSystem.OpenDirectoryStream(directory);

    protected override nint ReadDirectory(nint stream) => LibSystem.ReadDirectory(stream);

    protected virtual int FControl(SafeFileHandle file, int command, Span<byte> argument) => LibSystem.FControl(file, command, argument);

    protected virtual int FStat(SafeFileHandle file, Span<byte> status) => LibSystem.FStat(file, status);

    protected virtual int FStatAt(SafeFileHandle directory, string name, Span<byte> status, int flags) =>
        LibSystem.FStatAt(directory, name, status, flags);

    private SystemError? ReadStatus(int result, ReadOnlySpan<byte> bytes, out FileStatus status)
    {
        status = new FileStatus(
            Mode: BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]),
            Links: BinaryPrimitives.ReadUInt16LittleEndian(bytes[6..]),
            Bytes: BinaryPrimitives.ReadInt64LittleEndian(bytes[96..]),
            Device: BinaryPrimitives.ReadUInt32LittleEndian(bytes),
            Inode: BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]))
        { Owner = BinaryPrimitives.ReadUInt32LittleEndian(bytes[16..]) };
        return ErrorOf(result);
    }
}
