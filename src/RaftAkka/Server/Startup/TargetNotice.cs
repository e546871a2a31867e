using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Startup;

/// <summary>
/// Records a restore in the backup target before the restored cluster's first election. The leader's first
/// backup comes later, and a second data loss in between must not bring back the writes that the restore has
/// undone.
/// </summary>
/// <remarks>
/// The server waits until the marker is written, however long that takes. Only a restore of the whole log may
/// continue without the marker, because it has undone nothing. So a cluster can still be restored from a
/// read-only target, such as the replica of a bucket.
/// </remarks>
internal sealed class TargetNotice(ServerContext server, IRestoreSource source)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadOnlyAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(10);

    private Task? _running;
    private TimeSpan? _firstBegun;
    private TimeSpan _nextDue;   // While an attempt runs, when it was due.
    private bool _hasEnded;

    /// <summary>Why the marker is not written yet, for the operator; null before any failure.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// Whether the restore replaces a cluster that wrote to the target, and has yet to be recorded there.
    /// </summary>
    public bool IsDue =>
        !_hasEnded && server.State.Restored is { } note && note.Predecessor != FoundingId.None;

    private string Target => server.Settings.BackupTarget!;

    /// <summary>Call regularly once the first election could begin.</summary>
    public void Advance(Configuration founders)
    {
        if (_firstBegun is null) _firstBegun = _nextDue = server.Now;
        if (server.Now < _nextDue) return;

        _running ??= source.MarkRestoredAsync(
            server.State.Restored!, [.. founders.Members.Select(member => member.Address)]);
        if (_running.IsCompletedSuccessfully) _hasEnded = true;
        else if (_running.Exception?.InnerException is { } failure) OnFailed(failure);
        else if (server.Now - _nextDue > SilentAfter) Report("The target has not answered.");
    }

    private void OnFailed(Exception failure)
    {
        (_running, _nextDue) = (null, server.Now + Pause);
        if (failure is not HarmlessRefusalException)
        {
            Report(failure.Message);
        }
        else if (server.Now - _firstBegun >= ReadOnlyAfter)
        {
            _hasEnded = true;
            server.Events.Warn(LogId.BackupsFailing, StartTexts.IsUntold(Target, failure.Message));
        }
    }

    private void Report(string failure)
    {
        if (Failure is null) server.Events.Warn(LogId.BackupsFailing, StartTexts.Tells(Target, failure));
        Failure = failure;
    }
}
