using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

public sealed class SimulatedEngineContractTests : EngineContract
{
    private readonly MemoryDisk _disk = new();

    protected override IStorageEngine Start() => new SimulatedEngine(_disk);
}
