using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Startup;

/// <summary>
/// Tells the backup target of a restored cluster before its first election. The leader's first backup comes
/// later, and a second loss in between must not bring back the writes that the restore has undone.
/// </summary>
/// <remarks>
/// A target that is down or read-only must not keep the cluster from serving, so the server gives up soon.
/// It waits longer for one that is only slow, or has lost a request. After that, the leader's first piece
/// tells the target, and the leader never gives up.
/// </remarks>
internal sealed class TargetNotice(ServerContext server, IRestoreSource source)
{
    private static readonly TimeSpan FailingMax = TimeSpan.FromSeconds(5);

    // The list of first members must outlast this.
    private static readonly TimeSpan UnansweredMax = TimeSpan.FromSeconds(20);

    private Task? _running;
    private TimeSpan? _begunAt;
    private string? _failure;
    private bool _hasEnded;

    /// <summary>Whether the server replaces a cluster of the target, and has yet to say so.</summary>
    public bool IsDue =>
        !_hasEnded && server.State.Restored is { } note && note.Predecessor != FoundingId.None;

    /// <summary>Call regularly once the first election could begin.</summary>
    public void Advance(Configuration founders)
    {
        _begunAt ??= server.Now;
        _running ??= source.MarkRestoredAsync(
            server.State.Restored!.Predecessor, [.. founders.Members.Select(member => member.Address)]);
        if (_running.IsCompletedSuccessfully)
        {
            _hasEnded = true;
            return;
        }

        if (_running.Exception?.InnerException is { } failure) (_failure, _running) = (failure.Message, null);
        if (server.Now - _begunAt < (_running is null ? FailingMax : UnansweredMax)) return;

        _hasEnded = true;
        server.Events.Warn(
            LogId.BackupsFailing, StartTexts.IsUntold(server.Settings.BackupTarget!, _failure));
    }
}
