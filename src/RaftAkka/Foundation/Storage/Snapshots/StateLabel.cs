using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// What a state machine says of its state when a snapshot is taken. The header of the file has it, so that
/// tools and clients can handle a backup without knowing the format of its state.
/// </summary>
/// <param name="Kind">The machine.</param>
/// <param name="LastOffset">A journal's last offset; null for any other machine.</param>
internal readonly record struct StateLabel(StateKind Kind, long? LastOffset = null)
{
    /// <summary>Finds the label of a backup of any release. The reader must be at its start.</summary>
    public static StateLabel Of(SnapshotFileReader backup) =>
        backup.Head.Label.Kind == StateKind.Unknown ? UnlabeledBackup.Infer(backup) : backup.Head.Label;
}
