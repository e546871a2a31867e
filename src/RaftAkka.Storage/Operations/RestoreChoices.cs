using RaftAkka.Protocol.Entries;

namespace RaftAkka.Operations;

/// <summary>What an operator decides about the restore of a journal. Other machines ignore it.</summary>
/// <param name="Pauses">
/// Whether deliveries and projections start paused; null to pause them only under another cluster id.
/// </param>
/// <param name="RepeatsErases">
/// Whether the erases after the restored moment are repeated; null to refuse a restore that has such erases.
/// </param>
internal readonly record struct RestoreChoices(bool? Pauses = null, bool? RepeatsErases = null)
{
    public const string Repeat = "repeat";
    public const string Undo = "undo";

    public const string PauseText = "The journal's messages, reminders and projections start paused, until "
        + "you run 'raftakka-journal messages resume'.";

    /// <summary>For a temporary copy that no application sees. It has exactly the backed-up state.</summary>
    public static RestoreChoices Unchanged => new(Pauses: false, RepeatsErases: false);

    /// <summary>From the flags or the settings.</summary>
    public static RestoreChoices Of(bool isPaused, string? laterErases) =>
        new(isPaused ? true : null, laterErases is null ? null : laterErases == Repeat);

    /// <summary>The command that pauses a restored journal; null if it starts unpaused.</summary>
    public LeaderCommand? PauseOf(bool keepsName) => Pauses ?? !keepsName
        ? new(keepsName ? LeaderCommandKind.PauseRestored : LeaderCommandKind.PauseCopy, Number: 1)
        : null;
}
