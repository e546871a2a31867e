namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Asks the leader for a new full backup in its target. The client repeats it, and each time gets the
/// <see cref="FullBackupProgress"/> of that backup. Other servers ignore it.
/// </summary>
/// <param name="Cluster">The expected cluster.</param>
/// <param name="Group">The Raft group.</param>
/// <param name="Id">Tells a repetition from a request for another backup.</param>
internal sealed record OrderFullBackup(ClusterId Cluster, GroupName Group, long Id) : IClusterRequest;

/// <summary>How far an ordered full backup is. The numbers are part of the wire format.</summary>
internal enum FullBackupStage : byte
{
    Failed = 0,
    Waiting = 1,
    Running = 2,
    Verified = 3,
}

/// <summary>The answer to <see cref="OrderFullBackup"/>.</summary>
/// <param name="Server">The leader.</param>
/// <param name="Stage">How far the backup is.</param>
/// <param name="Facts">The name of the verified object, or why the backup has failed.</param>
internal sealed record FullBackupProgress(ServerId Server, FullBackupStage Stage, string Facts)
    : IClientReply;
