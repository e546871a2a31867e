using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

public sealed class SimulatedEngineContractTests : EngineContract, IDisposable
{
    private readonly MemoryDisk _disk = new();

    public void Dispose() => _disk.Dispose();

    protected override IStorageEngine Start() => new SimulatedEngine(_disk);
}
