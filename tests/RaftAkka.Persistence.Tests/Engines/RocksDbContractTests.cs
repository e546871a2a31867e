using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

public sealed class RocksDbContractTests : EngineContract, IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    protected override IStorageEngine Start() => new RocksDbEngine(_folder["état du serveur"]);
}
