using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.State;

/// <summary>
/// An empty server's access to the backup target. Only <see cref="AwaitCleanUp"/> blocks on the target or the
/// disk. A failed task explains the cause in its exception's message.
/// </summary>
internal interface IRestoreSource
{
    /// <summary>The argument of <see cref="Adopt"/>. It survives the server's restart that follows.</summary>
    BackupHistory? Silent { get; }

    /// <summary>
    /// The progress of a long preparation, or what it is waiting for; null if there is nothing to report.
    /// </summary>
    string? Progress { get; }

    /// <summary>
    /// Whether the server has started without data under the current <c>backup.restore</c>. Its data then
    /// comes from that restore, or from the server that has run it.
    /// </summary>
    bool HasStartedEmpty { get; }

    /// <summary>Makes <see cref="HasStartedEmpty"/> true, also for later starts with this setting.</summary>
    void OnEmptyStart();

    Task<TargetListing> ListAsync();

    /// <summary>
    /// Restores the point in time that the settings specify, into staging folders beside the server's empty
    /// log.
    /// </summary>
    Task<PreparedRestore> PrepareAsync(BackupCatalogue catalogue, LogIdentity identity);

    /// <summary>Lets the prepared data replace the log at its next start, if that is still empty.</summary>
    /// <param name="silent">
    /// The target's latest history, if the server has seen it stay unchanged for longer than a live cluster
    /// would pause. The new cluster's leader then need not watch it again.
    /// </param>
    void Adopt(BackupHistory? silent);

    /// <summary>Ends a preparation, also a failed one, and deletes its data, unless it was adopted.</summary>
    void Discard();

    /// <summary>Blocks until discarded data is deleted, for a few seconds at most.</summary>
    void AwaitCleanUp();

    /// <inheritdoc cref="PieceName.RestoredMark"/>
    /// <param name="restore">What was restored.</param>
    /// <param name="addresses">Where the new cluster's members are.</param>
    Task MarkRestoredAsync(RestoreNote restore, IReadOnlyList<string> addresses);
}

/// <summary>
/// The target has refused a restore's marker. That is harmless, because the restore includes the target's
/// whole log.
/// </summary>
internal sealed class HarmlessRefusalException(Exception refusal) : Exception(refusal.Message, refusal);

/// <summary>What an empty server finds in its backup target.</summary>
/// <param name="Catalogue">The backups of its own group.</param>
/// <param name="Siblings">
/// The node's other groups that have backups while this group has none, or the reverse.
/// </param>
internal sealed record TargetListing(BackupCatalogue Catalogue, IReadOnlyList<SiblingFacts> Siblings);

/// <summary>A restore that is staged beside the server's empty log.</summary>
/// <param name="Summary">What was restored, in sentences.</param>
/// <param name="Source">The name of the cluster that wrote the backups.</param>
internal sealed record PreparedRestore(string Summary, ClusterId Source);
