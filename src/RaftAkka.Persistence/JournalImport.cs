using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Moving;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence;

/// <summary>
/// Copies the journal of another plugin exactly, or refuses: events with their offsets, highest sequence
/// numbers, and snapshots. From Akka.Persistence.Sql and from this plugin it copies the stored bytes. Other
/// plugins show payloads as today's classes read them, and may need options. Nothing else may write to either
/// journal meanwhile. A copy that was interrupted continues; until then, no actor recovers from the target.
/// </summary>
/// <param name="queries">
/// The source's read journal. That of another plugin needs <see cref="ICurrentAllEventsQuery"/> and <see
/// cref="ICurrentPersistenceIdsQuery"/>.
/// </param>
/// <param name="journalPluginId">The path of the source's journal.</param>
/// <param name="snapshotPluginId">The path of the source's snapshot store; null if it has none.</param>
public sealed class JournalImport(IReadJournal queries, string journalPluginId, string? snapshotPluginId)
{
    private readonly IEnumerable<string>? _moreIds;

    /// <summary>The path of the journal to copy to. Default <c>akka.persistence.journal.raft</c>.</summary>
    public string TargetPluginId { get; init; } = RaftPersistence.JournalPluginId;

    /// <summary>
    /// Other plugins: the ids that their query does not list, usually those without events. If offsets show
    /// that there may be such ids, it must be set, to an empty list if there are none.
    /// </summary>
    public IEnumerable<string> MoreIds { get => _moreIds ?? []; init => _moreIds = value; }

    /// <summary>Other plugins: returns an event's tags. Default: those of its envelope.</summary>
    public Func<EventEnvelope, IEnumerable<string>>? TagsOf { get; init; }

    /// <summary>Other plugins: gives the events new offsets from 1, so projections must start over.</summary>
    public bool Renumber { get; init; }

    /// <summary>An offset that the source has never exceeded, if it cannot show its last one.</summary>
    public long? LastOffset { get; init; }

    /// <summary>Copies an export into a journal, as <c>raftakka-journal import</c> does.</summary>
    /// <param name="system">An actor system with the journal's section.</param>
    /// <param name="path">The file that <see cref="JournalExport.ToFileAsync"/> has written.</param>
    /// <param name="targetPluginId">The path of the journal to copy to.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <exception cref="InvalidOperationException">The file or the target does not suit.</exception>
    public static Task<JournalImportResult> FromFileAsync(
        ActorSystem system, string path, string targetPluginId = RaftPersistence.JournalPluginId,
        CancellationToken cancellationToken = default) =>
        JournalCopy.Start(() => Copy(ExportFile.Read(path), Open(system, targetPluginId), cancellationToken));

    /// <summary>Runs the copy. Then it logs warnings of what the application has to keep.</summary>
    /// <param name="system">An actor system with both plugins.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <exception cref="InvalidOperationException">It cannot be exact; the message has the cure.</exception>
    public Task<JournalImportResult> RunAsync(
        ActorSystem system, CancellationToken cancellationToken = default) =>
        JournalCopy.Start(() =>
        {
            var target = Open(system, TargetPluginId);
            var serializer = system.Settings.Config.GetString($"{TargetPluginId}.serializer");
            var plugins = new PluginRecords(system, journalPluginId, serializer)
            {
                MoreIds = _moreIds?.ToList(),
                TagsOf = TagsOf,
                Renumber = Renumber,
            };
            plugins.Start(snapshotPluginId);
            using var journal = OpenSql(system, journalPluginId, null);
            using var store = OpenSql(system, snapshotPluginId, journal);
            var records = Read(system, plugins, journal, store);
            var spellings = journal is null ? null : new SqlSpellings(journal);
            var result = Copy(spellings?.Check(records) ?? records, target, cancellationToken);
            if (!Is<RaftJournal>(system, journalPluginId)) Warn(system, ImportAdvice.RememberedEntities);
            if (journal is not null) Warn(system, ImportAdvice.SqlManifests);
            if (spellings?.Warning is { } warning) Warn(system, warning);
            return result;
        });

    internal static RaftRecords Open(ActorSystem system, string pluginId)
    {
        ArgumentNullException.ThrowIfNull(system);
        RaftPersistence.Get(system).GetClient(pluginId);
        return new RaftRecords(JournalConnection.Of(system, pluginId).Client);
    }

    internal static JournalImportResult Copy(
        IEnumerable<RawRecord> source, IRawTarget target, CancellationToken token)
    {
        var (events, ids, snapshots) = new JournalCopy(source, target, token).Run();
        return new(events, ids, snapshots);
    }

    private static SqlLayout? OpenSql(ActorSystem system, string? id, SqlLayout? journal) =>
        id is not null && SqlLayout.Owns(system, id) ? new(system, id, journal) : null;

    private static bool Is<T>(ActorSystem system, string id) =>
        system.Settings.Config.GetString($"{id}.class")?.Split(',')[0].Trim() == typeof(T).FullName;

    private static void Warn(ActorSystem system, string advice) =>
        Logging.GetLogger(system, typeof(JournalImport)).Warning(LogId.ImportAdvice, "{0}", advice);

    private IEnumerable<RawRecord> Read(
        ActorSystem system, PluginRecords plugins, SqlLayout? journal, SqlLayout? store)
    {
        var (config, ids) = (system.Settings.Config, (plugins.MoreIds ?? []).ToHashSet());
        var tables = journal is null ? null : new SqlRecords(journal);
        var events = tables?.Events(() => tables.ReadCounter() ?? RequireLastOffset())
            ?? (Is<RaftJournal>(system, journalPluginId) ? Open(system, journalPluginId).Events()
                : Reserialized(journalPluginId, plugins.Events(queries, RequireLastOffset)));
        var snapshots = snapshotPluginId is null ? []
            : store is not null ? SqlRecords.Snapshots(store)
            : Is<RaftSnapshotStore>(system, snapshotPluginId)
                ? Open(system, JournalDefaults.WritePlugin(config.GetConfig(snapshotPluginId)))
                    .Snapshots()
                : Reserialized(snapshotPluginId, plugins.Snapshots(snapshotPluginId, ids));
        foreach (var record in events.Concat(snapshots))
        {
            if (record is RawId id) ids.Add(id.PersistenceId);
            yield return record is RawLastOffset last && LastOffset > last.Offset
                ? new RawLastOffset(LastOffset.Value)
                : record;
        }

        IEnumerable<RawRecord> Reserialized(string id, IEnumerable<RawRecord> records) =>
            config.GetValue($"{id}.event-adapter-bindings")?.GetObject() is { Items.Count: > 0 }
                ? throw new InvalidDataException(
                    $"{id} has event adapters, so the copy would store what they return instead of the "
                    + "stored events. Remove them from the program that copies.")
                : records;
    }

    private long RequireLastOffset() => LastOffset ?? throw new InvalidDataException(
        "The source cannot show the offsets of its deleted events, so new events could get them again, and "
        + "projections would skip those. Set LastOffset to an offset that the source has never exceeded.");
}

/// <summary>What a run of <see cref="JournalImport"/> or <see cref="JournalExport"/> has done.</summary>
/// <param name="Events">The number of events that it has copied; without those of an earlier run.</param>
/// <param name="Ids">The number of persistence ids that have had events.</param>
/// <param name="Snapshots">The number of snapshots that it has copied, likewise.</param>
public sealed record JournalImportResult(long Events, long Ids, long Snapshots);
