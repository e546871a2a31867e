using Microsoft.Win32.SafeHandles;
using RaftAkka.Platform;

namespace RaftAkka.Tests.Platform;

/// <summary>Linux, with syncs and allocations that fail on demand.</summary>
internal sealed class FakeLinux(SystemCallScript script) : LinuxFileSystem
{
    protected override int FDataSync(SafeFileHandle file) => script.Unix("fdatasync", () => base.FDataSync(file));

    protected override int FSync(SafeFileHandle file) => script.Unix("fsync", () => base.FSync(file));

    protected override int FAllocate(SafeFileHandle file, long length) => script.Unix("fallocate", () => base.FAllocate(file, length));
}
