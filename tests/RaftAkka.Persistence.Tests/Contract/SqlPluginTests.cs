namespace RaftAkka.Persistence.Tests.Contract;

[CollectionDefinition(nameof(SqlPlugin))]
public sealed class SqlPluginTests : ICollectionFixture<SqlPlugin>;

[Collection(nameof(SqlPlugin))]
[Needs(Need.RealTime)]
public sealed class SqlJournalContract(SqlPlugin plugin) : JournalContract(plugin);

[Collection(nameof(SqlPlugin))]
[Needs(Need.RealTime)]
public sealed class SqlSnapshotContract(SqlPlugin plugin) : SnapshotContract(plugin);

[Collection(nameof(SqlPlugin))]
[Needs(Need.RealTime)]
public sealed class SqlSerializationContract(SqlPlugin plugin) : SerializationContract(plugin);

[Collection(nameof(SqlPlugin))]
[Needs(Need.RealTime)]
public sealed class SqlQueryContract(SqlPlugin plugin) : QueryContract(plugin);
