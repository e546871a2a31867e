namespace RaftAkka.Persistence.Tests.Contract;

[CollectionDefinition(nameof(RaftPlugin))]
public sealed class RaftPluginTests : ICollectionFixture<RaftPlugin>;

[Collection(nameof(RaftPlugin))]
[Needs(Need.RealTime)]
public sealed class RaftJournalContract(RaftPlugin plugin) : JournalContract(plugin);

[Collection(nameof(RaftPlugin))]
[Needs(Need.RealTime)]
public sealed class RaftSnapshotContract(RaftPlugin plugin) : SnapshotContract(plugin);

[Collection(nameof(RaftPlugin))]
[Needs(Need.RealTime)]
public sealed class RaftSerializationContract(RaftPlugin plugin) : SerializationContract(plugin);

[Collection(nameof(RaftPlugin))]
[Needs(Need.RealTime)]
public sealed class RaftQueryContract(RaftPlugin plugin) : QueryContract(plugin);
