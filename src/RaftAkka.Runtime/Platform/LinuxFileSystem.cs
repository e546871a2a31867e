using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>Files on Linux. Tests override the system calls.</summary>
internal class LinuxFileSystem() : UnixFileSystem(UnixConstants.Linux)
{
    private const int AtNoFollow = 0x100;
    private const int AtEmptyPath = 0x1000;
    private const uint BasicStats = 0x7FF;
    private const int StatusBytes = 256;   // struct statx, the same on every architecture.

    public override (string File, string Directory) SyncCalls => ("fdatasync", "fsync");

    public override SystemError? Sync(SafeFileHandle file) => Call(() => FDataSync(file));

    public override SystemError? SyncDirectory(SafeFileHandle directory, string location) => Call(() => FSync(directory));

    public override SystemError? Allocate(SafeFileHandle file, long current, long length) => Call(() => FAllocate(file, length));

    public override SystemError? GetStatus(SafeFileHandle file, out FileStatus status) => StatX(file, "", AtEmptyPath, out status);

    protected override SystemError? GetStatus(SafeFileHandle directory, string name, bool followsLinks, out FileStatus status) =>
        StatX(directory, name, followsLinks ? 0 : AtNoFollow, out status);

    protected override int OpenAt(SafeFileHandle directory, string name, int flags, uint mode) => LibC.OpenAt(directory, name, flags, mode);

    protected override nint OpenDirectoryStream(int directory) => LibC.OpenDirectoryStream(directory);

    protected override nint ReadDirectory(nint stream) => LibC.ReadDirectory(stream);

    protected virtual int FDataSync(SafeFileHandle file) => LibC.FDataSync(file);

    protected virtual int FAllocate(SafeFileHandle file, long length) => LibC.FAllocate(file, 0, 0, length);

    private SystemError? StatX(SafeFileHandle directory, string name, int flags, out FileStatus status)
    {
        Span<byte> bytes = stackalloc byte[StatusBytes];
        var error = ErrorOf(LibC.StatX(directory, name, flags, BasicStats, bytes));
        status = new FileStatus(
            Mode: BinaryPrimitives.ReadUInt16LittleEndian(bytes[28..]),
            Links: BinaryPrimitives.ReadUInt32LittleEndian(bytes[16..]),
            Bytes: BinaryPrimitives.ReadInt64LittleEndian(bytes[40..]),
            Device: BinaryPrimitives.ReadUInt64LittleEndian(bytes[136..]),
            Inode: BinaryPrimitives.ReadUInt64LittleEndian(bytes[32..]))
        { Owner = BinaryPrimitives.ReadUInt32LittleEndian(bytes[20..]) };
        return error;
    }
}
