using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using RaftAkka.Platform;

namespace RaftAkka.Tests.Platform;

/// <summary>The calls of macOS, with its flags, structures and error numbers, on top of Linux.</summary>
internal sealed class FakeMac(SystemCallScript script) : MacFileSystem
{
    private const int KeepSize = 1;

    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture is Architecture.Arm64;

    // O_WRONLY, O_RDWR, O_NONBLOCK, O_APPEND, O_NOFOLLOW, O_CREAT, O_TRUNC, O_EXCL, O_NOCTTY, O_DIRECTORY, O_CLOEXEC
    private static readonly (int Mac, int Linux)[] Flags =
    [
        (1, 1), (2, 2), (4, 0x800), (8, 0x400), (0x100, IsArm ? 0x8000 : 0x20000), (0x200, 0x40), (0x400, 0x200), (0x800, 0x80),
        (0x20000, 0x100), (0x100000, IsArm ? 0x4000 : 0x10000), (0x1000000, 0x80000),
    ];

    /// <summary>The bytes that F_PREALLOCATE has reserved.</summary>
    public long Reserved { get; private set; }

    // EAGAIN and ELOOP.
    protected override int Errno => base.Errno switch { 11 => 35, 40 => 62, var same => same };

    protected override int OpenAt(SafeFileHandle directory, string name, int flags, uint mode)
    {
        var set = Flags.Where(flag => (flags & flag.Mac) != 0).ToList();
        Assert.Equal(flags, set.Sum(flag => flag.Mac));
        return LibC.OpenAt(directory, name, set.Sum(flag => flag.Linux), mode);
    }

    protected override nint OpenDirectoryStream(int directory) => LibC.OpenDirectoryStream(directory);

    // macOS has the two bytes of d_namlen before the type and the name.
    protected override nint ReadDirectory(nint stream) => LibC.ReadDirectory(stream) is var entry and not 0 ? entry - 2 : 0;

    protected override int FSync(SafeFileHandle file) => script.Unix("fsync", () => LibC.FSync(file));

    protected override int FControl(SafeFileHandle file, int command, Span<byte> argument)
    {
        if (command == 51) return script.Unix("F_FULLFSYNC", () => LibC.FSync(file));

        var request = MemoryMarshal.Read<FStore>(argument);
        Assert.Equal((42, 4, 3, 0L), (command, request.Flags, request.PositionMode, request.Offset));
        Reserved += request.Length;
        return script.Unix("F_PREALLOCATE", () => LibC.FAllocate(file, KeepSize, RandomAccess.GetLength(file), request.Length));
    }

    protected override int FStat(SafeFileHandle file, Span<byte> status) => Describe(file, "", 0x1000, status);

    protected override int FStatAt(SafeFileHandle directory, string name, Span<byte> status, int flags) =>
        Describe(directory, name, flags == 0x20 ? 0x100 : flags, status);

    private static int Describe(SafeFileHandle directory, string name, int flags, Span<byte> status)
    {
        var linux = new byte[256];
        var result = LibC.StatX(directory, name, flags, 0x7FF, linux);
        MemoryMarshal.Write(status, new DarwinStat
        {
            Device = BitConverter.ToInt32(linux, 140), Mode = BitConverter.ToUInt16(linux, 28), Links = BitConverter.ToUInt16(linux, 16),
            Inode = BitConverter.ToUInt64(linux, 32), Size = BitConverter.ToInt64(linux, 40),
        });
        return result;
    }

    private record struct FStore(int Flags, int PositionMode, long Offset, long Length, long Allocated);

    private record struct DarwinTime(long Seconds, long Nanoseconds);

    private record struct DarwinStat(
        int Device, ushort Mode, ushort Links, ulong Inode, uint User, uint Group, int SpecialDevice,
        DarwinTime Accessed, DarwinTime Modified, DarwinTime Changed, DarwinTime Born,
        long Size, long Blocks, int BlockSize, uint Flags, uint Generation, int Spare, long Spare1, long Spare2);
}
