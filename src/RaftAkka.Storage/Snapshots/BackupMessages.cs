using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Snapshots;

/// <summary>
/// A client requests a backup. A <c>BackupSender</c> answers the client, or the client gets a <see
/// cref="ClientRefused"/>.
/// </summary>
/// <param name="Client">The client that gets the backup.</param>
/// <param name="Host">The host or certificate that the client's limits apply to; empty in the server's own process.</param>
/// <param name="Server">The server whose snapshot is sent.</param>
/// <param name="MayLag">As in <see cref="OpenBackup.MayLag"/>.</param>
internal sealed record StartBackup(IActorRef Client, string Host, IActorRef Server, bool MayLag = false)
    : INoSerializationVerificationNeeded
{
    /// <summary>
    /// Returns the reason why the client has lost its access to the backup, or null if it has not.
    /// </summary>
    public Func<string?>? Denial { get; init; }
}

/// <summary>The client has repeated its request, so the sender announces the backup again.</summary>
internal sealed record AnnounceAgain
{
    public static readonly AnnounceAgain Instance = new();
}

/// <summary>
/// A <c>BackupSender</c> asks the server for a snapshot that includes at least the entries passed to the
/// state machine so far. Answered with <see cref="BackupSnapshot"/> or <see cref="BackupSnapshotFailed"/>.
/// </summary>
internal sealed record RequestBackupSnapshot
{
    public static readonly RequestBackupSnapshot Instance = new();
}

/// <summary>A sufficiently recent snapshot is on disk.</summary>
internal sealed record BackupSnapshot(StoredSnapshot Snapshot) : INoSerializationVerificationNeeded;

/// <summary>No sufficiently recent snapshot is available. A later attempt may succeed.</summary>
internal sealed record BackupSnapshotFailed(string Problem);
