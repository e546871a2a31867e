using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// What a state machine says of its state when a snapshot is taken. The header of the file has it, so that
/// tools and clients can handle a backup without knowing the format of its state.
/// </summary>
/// <param name="Kind">The machine.</param>
/// <param name="LastOffset">A written journal's last offset; otherwise null.</param>
internal readonly record struct StateLabel(StateKind Kind, long? LastOffset = null)
{
    /// <summary>Finds the label of a backup of any release. The reader must be at its start.</summary>
    public static StateLabel Of(SnapshotFileReader backup) =>
        backup.Head.Label.Kind == StateKind.Unknown ? UnlabeledBackup.Infer(backup) : backup.Head.Label;

    /// <summary>Reads only the start of a server's newest snapshot, and takes no lock.</summary>
    /// <returns>The unknown kind if there is no snapshot, or if its start is damaged.</returns>
    /// <exception cref="DiskException">The file cannot be read.</exception>
    public static StateLabel OfNewest(IDisk snapshots, LogIdentity owner)
    {
        if (snapshots.List().LastOrDefault(name => SnapshotFileNames.FinishedIn(name) is not null)
            is not { } newest)
            return default;

        var errors = new SnapshotFileErrors(owner, snapshots.Location, newest);
        using var file = snapshots.Open(newest);
        try
        {
            var unverified = new StoredSnapshot(SnapshotFileHeader.Read(file, errors).Head, file.Length, 0);
            return Of(new SnapshotFileReader(file, owner, unverified, errors));
        }
        catch (Exception e) when (e is DamagedSnapshotException or UnusableLogException)
        {
            return default;
        }
    }
}
