using RaftAkka.Protocol.Entries;

namespace RaftAkka.Operations;

/// <summary>The operator's options for restoring a journal. Other state machines ignore them.</summary>
/// <param name="Pauses">
/// Whether deliveries and projections start paused. If null, they do so only if the cluster gets a new id.
/// </param>
/// <param name="RepeatsErases">
/// Whether to repeat the erasures made after the restore point. If null, the restore fails if there are any.
/// </param>
internal readonly record struct RestoreChoices(bool? Pauses = null, bool? RepeatsErases = null)
{
    public const string Repeat = "repeat";
    public const string Undo = "undo";

    public const string PauseText = "The journal's messages, reminders and projections start paused, until "
        + "you run 'raftakka-journal messages resume'.";

    /// <summary>For a temporary copy that no application sees. It has exactly the backed-up state.</summary>
    public static RestoreChoices Unchanged => new(Pauses: false, RepeatsErases: false);

    /// <summary>Creates the choices from command-line flags or settings.</summary>
    public static RestoreChoices Of(bool isPaused, string? laterErases) =>
        new(isPaused ? true : null, laterErases is null ? null : laterErases == Repeat);

    /// <summary>The command that pauses a restored journal; null if it starts unpaused.</summary>
    public LeaderCommand? PauseOf(bool keepsName) => Pauses ?? !keepsName
        ? new(keepsName ? LeaderCommandKind.PauseRestored : LeaderCommandKind.PauseCopy, Number: 1)
        : null;
}
