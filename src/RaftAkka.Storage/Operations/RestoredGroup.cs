using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Operations;

/// <summary>What a <see cref="TargetRestore"/> has written.</summary>
/// <param name="Identity">The server whose data it is.</param>
/// <param name="Plan">The objects that it has used.</param>
/// <param name="Last">The last entry.</param>
/// <param name="Skipped">The later full backups that it could not use, each with the reason.</param>
internal sealed record RestoredGroup(
    LogIdentity Identity, RestorePlan Plan, EntryId Last, IReadOnlyList<string> Skipped)
{
    /// <summary>The cluster that wrote the backups.</summary>
    public required ClusterId Source { get; init; }

    /// <summary>The time of the last write; null if that is within the full backup.</summary>
    public required DateTimeOffset? LastWrite { get; init; }

    /// <summary>Warnings that a clock went backwards, or that erasures may have been missed.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>Whether it is a journal whose deliveries and projections start paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The number of persistence ids whose erasure after the restore point is repeated.</summary>
    public int LaterErases { get; init; }

    /// <summary>Sentences that tell the operator what the restored journal does when it starts.</summary>
    public IEnumerable<string> Effects
    {
        get
        {
            if (LaterErases > 0)
                yield return $"It repeats the later erases of {LaterErases} "
                    + $"{(LaterErases == 1 ? "id" : "ids")}, except any that the journal had refused.";
            if (IsPaused) yield return RestoreChoices.PauseText;
        }
    }

    /// <summary>Whether the new cluster replaces the one that wrote the backups.</summary>
    public bool KeepsName => Identity.Cluster == Source;

    public BackupPosition Position => Plan.Full.Position with { Index = Last.Index };

    /// <summary>The time of the last write, in a sentence.</summary>
    public string Dating =>
        $"The last write of group {Identity.Group} is from {BackupCatalogue.Text(WrittenBy)}"
        + $"{(LastWrite is null ? " or earlier" : "")}, by its leader's clock.";

    private DateTimeOffset WrittenBy => LastWrite ?? Plan.Full.Time;

    public override string ToString() =>
        $"group {Identity.Group} of cluster {Identity.Cluster} as of "
        + $"{BackupCatalogue.Text(Plan.Moment ?? WrittenBy)}, up to index {Last.Index}"
        + (KeepsName ? "" : $", from the backups of cluster {Source}");
}
