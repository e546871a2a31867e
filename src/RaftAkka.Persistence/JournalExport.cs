using Akka.Actor;
using RaftAkka.Persistence.Moving;

namespace RaftAkka.Persistence;

/// <summary>
/// Exports a journal in its stored form, without needing the application's classes. If the journal changes
/// meanwhile, the export fails with an <see cref="InvalidOperationException"/> and leaves nothing behind.
/// </summary>
/// <param name="system">An actor system with the journal's section.</param>
/// <param name="sourcePluginId">The path of that section.</param>
public sealed class JournalExport(ActorSystem system, string sourcePluginId = RaftPersistence.JournalPluginId)
{
    /// <summary>
    /// Omits what the SQL tables cannot hold: adapters' manifests, writer ids, headers, idempotency keys, and
    /// the offset gaps left by restores.
    /// </summary>
    public bool DropMetadata { get; init; }

    /// <summary>Leaves the reminders out of a copy to SQL, which has no table for them.</summary>
    public bool DropReminders { get; init; }

    /// <summary>Omits the stored state of projections and views from an export to SQL.</summary>
    public bool DropProjections { get; init; }

    /// <summary>
    /// Writes a new file that only its owner can read, like <c>raftakka-journal export</c>.
    /// </summary>
    public Task<JournalImportResult> ToFileAsync(
        string path, CancellationToken cancellationToken = default) =>
        JournalCopy.Start(() =>
        {
            using var file = new ExportFile(path);
            return CopyTo(file, cancellationToken);
        });

    /// <summary>
    /// Fills the tables of Akka.Persistence.Sql. The actor system must have that plugin's journal and
    /// snapshot store sections.
    /// </summary>
    public Task<JournalImportResult> ToSqlAsync(
        string journalPluginId, string snapshotPluginId, CancellationToken cancellationToken = default) =>
        JournalCopy.Start(() =>
        {
            if (!SqlLayout.Owns(system, journalPluginId) || !SqlLayout.Owns(system, snapshotPluginId))
                throw new InvalidOperationException(
                    $"{journalPluginId} and {snapshotPluginId} are not both sections of Akka.Persistence.Sql "
                    + "in this actor system. Nothing was copied. Add that plugin's configuration.");

            new PluginRecords(system, journalPluginId).Start(snapshotPluginId);
            using var journal = new SqlLayout(system, journalPluginId, null);
            using var snapshots = new SqlLayout(system, snapshotPluginId, journal);
            var target = new SqlTarget(journal, snapshots, DropMetadata)
            {
                DropsReminders = DropReminders,
                DropsProjections = DropProjections,
            };
            return CopyTo(target, cancellationToken);
        });

    private JournalImportResult CopyTo(IRawTarget target, CancellationToken token) =>
        JournalImport.Copy(JournalImport.Open(system, sourcePluginId).Export(), target, token);
}
