using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// A request to write a full backup to the cluster's backup target. Its result is the name of the stored
/// object.
/// </summary>
/// <param name="id">A random number, not negative.</param>
/// <param name="timeout">How long to wait for the backup.</param>
internal sealed class FullBackupCall(long id, TimeSpan timeout) : AdminCall<string>(timeout)
{
    public long Id => id;

    public override void Refuse(string reason) => Fail(new SnapshotFailedException(reason));
}

/// <summary>Carries out a <see cref="FullBackupCall"/>.</summary>
internal sealed class FullBackupRequest(
    FullBackupCall call, RaftClientSettings settings, IServers servers, string[] known)
    : LeaderRequest<string>(call, settings, servers, known)
{
    private readonly FullBackupCall _call = call;
    private TimeSpan _answeredAt = Now;

    protected override object Request => new OrderFullBackup(Settings.Cluster, Settings.Group, _call.Id);

    public static Props Props(
        FullBackupCall call, RaftClientSettings settings, IServers servers, string[] known) =>
        Akka.Actor.Props.Create(() => new FullBackupRequest(call, settings, servers, known));

    // The call's timeout is long enough for a large upload, so fail earlier if no leader responds.
    protected override void Begin()
    {
        if (Now - _answeredAt > Settings.Timeout) GiveUp(NoLeaderWithin(Settings.Timeout));
        else base.Begin();
    }

    protected override void OnResult(object message)
    {
        switch (message)
        {
            case FullBackupProgress { Stage: FullBackupStage.Verified } done:
                _call.Complete(done.Facts);
                break;
            case FullBackupProgress { Stage: FullBackupStage.Failed } failed:
                _call.Refuse($"The leader {failed.Server} took no full backup. {failed.Facts}");
                break;
            case FullBackupProgress: _answeredAt = Now; break;
            default: Unhandled(message); break;
        }
    }

    protected override void OnDeadline() =>
        GiveUp($"No full backup was verified within {Units.Duration(_call.Timeout)}.");

    protected override void OnStopped() => GiveUp("The client was stopped before the backup had ended.");

    private void GiveUp(string facts) => _call.Fail(new OutcomeUnknownException(WasSent
        ? $"{facts} The backup may go on, and the status then shows it. It is safe to ask again."
        : $"{facts} No backup was ordered."));
}
