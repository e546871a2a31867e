using RaftAkka.Protocol;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// The snapshot that a full backup reads, and that a purge may need back. Both use this object from their own
/// threads, because the backup's actor reads no message while it waits for the target.
/// </summary>
/// <param name="waitMax">How long a backup may keep a recalled snapshot.</param>
/// <param name="stopping">Ends every upload.</param>
internal sealed class SnapshotLoan(TimeSpan waitMax, CancellationToken stopping)
{
    private readonly Lock _changing = new();
    private (LogIndex Last, CancellationTokenSource Upload)? _lent;
    private TimeSpan? _recalledAt;
    private volatile bool _isUrgent;

    /// <summary>
    /// Whether a purge has met a backup since the last verified one. Backups then make no pauses, or regular
    /// purges could end each of them.
    /// </summary>
    public bool IsUrgent => _isUrgent;

    /// <returns>The token for the upload.</returns>
    public CancellationToken Begin(LogIndex last)
    {
        var upload = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        lock (_changing) (_lent, _recalledAt) = ((last, upload), null);
        return upload.Token;
    }

    public void End()
    {
        lock (_changing)
        {
            _lent?.Upload.Dispose();
            _lent = null;
        }
    }

    public void OnVerified() => _isUrgent = false;

    /// <inheritdoc cref="State.ILogArchive.RecallSnapshotBefore"/>
    public bool RecallBefore(LogIndex newest, TimeSpan now)
    {
        lock (_changing)
        {
            if (_lent is not var (last, upload) || last >= newest) return false;

            _isUrgent = true;
            _recalledAt ??= now;

            // The target's library reacts on another thread than the server's.
            if (now - _recalledAt >= waitMax) _ = upload.CancelAsync();
            return true;
        }
    }
}
