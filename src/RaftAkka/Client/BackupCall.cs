using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;

namespace RaftAkka.Client;

/// <summary>The content of a backup; see <see cref="RaftClient.BackupAsync"/>.</summary>
/// <param name="Server">The server that sent the backup.</param>
/// <param name="Last">The last log entry whose effect is in the backup.</param>
/// <param name="Bytes">The file's length in bytes.</param>
public sealed record BackupTaken(ServerId Server, EntryId Last, long Bytes)
{
    /// <summary>A journal's last offset; null for other state machines and an unwritten journal.</summary>
    public long? LastOffset { get; init; }
}

/// <summary>A request for a backup in a file.</summary>
/// <param name="address">The server's address.</param>
/// <param name="open">Opens the file; throws if it cannot be written.</param>
/// <param name="idleTimeout">How long to wait without progress.</param>
/// <param name="stop">Ends the backup.</param>
internal sealed class BackupCall(
    string address, Func<BackupFile> open, TimeSpan idleTimeout, CancellationToken stop)
    : AdminCall<BackupTaken>(idleTimeout)
{
    public string Address { get; } = address;

    public CancellationToken Stop { get; } = stop;

    /// <exception cref="DiskException">The directory cannot be opened.</exception>
    /// <exception cref="OperationRefusedException">The file exists already.</exception>
    public BackupFile OpenFile() => open();

    public override void Refuse(string reason) => Fail(reason, null);

    public void Fail(string reason, Exception? cause) => Fail(new BackupFailedException(reason, cause));

    public void Cancel() => Fail(
        new CallCanceledException("The backup was canceled; no part of it remains.", outcomeUnknown: false, Stop));
}
