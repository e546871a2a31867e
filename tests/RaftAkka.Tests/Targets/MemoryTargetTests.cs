using RaftAkka.Targets;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Targets;

/// <summary>The target of the other tests behaves like the real ones.</summary>
public sealed class MemoryTargetTests : TargetContract
{
    private protected override IBackupTarget Target { get; } = new MemoryTarget();
}
