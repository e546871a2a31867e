using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.State;

/// <summary>
/// The backup target as an empty server sees it. Only <see cref="AwaitCleanUp"/> waits for the target or the
/// disk. A task that fails has the facts in its exception's message.
/// </summary>
internal interface IRestoreSource
{
    /// <summary>What <see cref="Adopt"/> was told. It outlasts the restart that follows.</summary>
    BackupHistory? Silent { get; }

    /// <summary>How far a long preparation is, or what it waits for; null if there is no news.</summary>
    string? Progress { get; }

    /// <summary>
    /// Whether the server has started without data under the current <c>backup.restore</c>. Its data then
    /// comes from that restore, or from the server that has run it.
    /// </summary>
    bool HasStartedEmpty { get; }

    /// <summary>Makes <see cref="HasStartedEmpty"/> true, also for later starts with this setting.</summary>
    void OnEmptyStart();

    Task<TargetListing> ListAsync();

    /// <summary>Restores the moment that the settings name, beside the server's empty log.</summary>
    Task<PreparedRestore> PrepareAsync(BackupCatalogue catalogue, LogIdentity identity);

    /// <summary>Lets the prepared data replace the log at its next start, if that is still empty.</summary>
    /// <param name="silent">
    /// The target's latest history, if the server has watched it stay unchanged for longer than a living
    /// cluster pauses. The new cluster's leader then need not watch it again.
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

/// <summary>The target has not taken the mark of a restore that has all of its log.</summary>
internal sealed class HarmlessRefusalException(Exception refusal) : Exception(refusal.Message, refusal);

/// <summary>What an empty server finds in its backup target.</summary>
/// <param name="Catalogue">The backups of its own group.</param>
/// <param name="Siblings">The node's other groups that differ from it in having backups.</param>
internal sealed record TargetListing(BackupCatalogue Catalogue, IReadOnlyList<SiblingFacts> Siblings);

/// <summary>A restore that waits beside the server's empty log.</summary>
/// <param name="Summary">What was restored, in sentences.</param>
/// <param name="Source">The name of the cluster that wrote the backups.</param>
internal sealed record PreparedRestore(string Summary, ClusterId Source);
