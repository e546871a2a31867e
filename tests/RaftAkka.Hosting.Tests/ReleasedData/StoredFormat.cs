namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A format that servers store, with a sample of each of its versions.</summary>
/// <param name="Name">Its name in <c>tests/compatibility/README.md</c>.</param>
/// <param name="Owners">The types that declare a constant with its version.</param>
/// <param name="VersionsIn">Finds its versions in the bytes of a sample.</param>
/// <param name="Samples">
/// The fixture with version 1, then that with version 2, and so on. For a version that is not released yet,
/// name a scenario of <see cref="FormatSamples.ThisBuild"/>. Null stands for a version that nothing writes.
/// </param>
internal sealed record StoredFormat(
    string Name, string[] Owners, Func<StoredBytes, IEnumerable<int>> VersionsIn, params string?[] Samples)
{
    private const string First = "aed9852/snapshot";
    private const string Second = "70fefb1/history";
    private const string FirstJournal = "0fb5db39/journal";
    private const string Shop = "d949f0fb/journal-shop";
    private const string Views = "460a43d6/journal-views";
    private const string LabeledViews = "16e8e4ab/journal-views";
    private const string TypedJournal = "16e8e4ab/journal-typed";
    private const string CommandIds = "1783075d/journal-command-ids";
    private const string Decisions = "4fad736b/journal-decisions";
    private const string Headers = "513d23fc/journal-headers";
    private const string Catalog = $"{FormatSamples.ThisBuild}/journal-catalog";
    private const string CollatedViews = $"{FormatSamples.ThisBuild}/journal-views";
    private const string Typed = "70fefb1/typed";
    private const string Etcd = "0fb5db39/etcd";
    private const string EtcdUsers = "d949f0fb/etcd-users";

    public static IReadOnlyList<StoredFormat> All { get; } =
    [
        new("log segment", ["SegmentHeader"], bytes => bytes.Segments, First, Second),
        new("log record", ["RecordCodec", "LogRecords"], bytes => bytes.Records, First, Second),
        new("configuration", ["ConfigurationCodec"], bytes => bytes.Configurations, Second),
        new("batch of commands", ["CommandBatch"], bytes => bytes.Batches, First, Second),
        new("opening of a session", ["SessionOpening"], bytes => bytes.SessionOpenings, Second),
        new("closing of a session", ["SessionClosing"], bytes => bytes.SessionClosings, Shop),
        new("tick of the clock", ["ClockTick"], bytes => bytes.Ticks, "70fefb1/sessions"),
        new("session table", ["SessionTable"], bytes => bytes.SessionTables, First, Second),
        new("snapshot file", ["SnapshotFileHeader"], bytes => bytes.SnapshotFiles, First, FirstJournal),
        new("label of a state", [], bytes => bytes.Labels, "16e8e4ab/target"),
        new("kind of state machine", [], bytes => bytes.KindMarkers, CommandIds),
        new("keys of a machine on disk", ["StatePairs"], bytes => bytes.KeysOnDisk, FirstJournal),
        new("checkpoint of RocksDB", [], bytes => bytes.Checkpoints, FirstJournal, LabeledViews),
        new(
            "state of the key-value store", ["StateSnapshot"], bytes => bytes.StoreStates,
            First, Second, "70fefb1/leases", "0fb5db39/leader-commands", Etcd, EtcdUsers),
        new(
            "request to the key-value store", ["Request"], bytes => bytes.StoreRequests,
            First, Etcd, EtcdUsers),
        new(
            "request to a journal", ["RequestFrame"], bytes => bytes.JournalRequests,
            FirstJournal, Shop, Views, null, CommandIds, Decisions, Headers, Catalog),
        new(
            "state of a journal", ["Counters"], bytes => bytes.JournalStates,
            FirstJournal, Shop, Views, null, CommandIds, Decisions, Headers, Catalog),
        new("entries of the catalog", ["ClassShape"], bytes => bytes.Shapes, Catalog),
        new("content of an event", ["EventEncoder"], bytes => bytes.Events, FirstJournal, Headers),
        new("content of a snapshot", ["SnapshotCalls"], bytes => bytes.ActorSnapshots, FirstJournal),
        new(
            "export of a journal", ["ExportFile"], bytes => bytes.Exports,
            Shop, CommandIds, Decisions, Headers, Catalog),
        new("piece of a log", ["LogPiece"], bytes => bytes.Pieces, "460a43d6/target"),
        new("file of a view", ["ViewContexts`1"], bytes => bytes.ViewFiles, Views, CollatedViews),
        new("typed envelope", ["Envelope"], bytes => bytes.Envelopes, Typed),
        new("typed values", [], bytes => bytes.TypedValues, Typed, "0fb5db39/typed-fields"),
        new("strict mark of a typed value", [], bytes => bytes.StrictMarks, "16e8e4ab/typed-fields"),
        new("typed values as events", [], bytes => bytes.TypedEvents, TypedJournal, TypedJournal),
    ];
}
