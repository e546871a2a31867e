namespace RaftAkka.TestKit.Disks;

/// <summary>What happens at an operation of a <see cref="MemoryDisk"/>.</summary>
internal enum DiskFault
{
    None,
    CrashBefore,
    CrashHalfway,
    CrashAfter,
    Fail,
    FailForSpace,
    FailHalfwayForSpace,
    FailForResources,
}

/// <summary>The operations that change a <see cref="MemoryDisk"/>, and so can fail.</summary>
internal enum DiskOperation
{
    Create,
    Allocate,
    Write,
    Sync,
    Rename,
    Delete,
    SyncDirectory,
}

/// <summary>The process that used the disk is gone.</summary>
internal sealed class SimulatedCrashException : Exception;
