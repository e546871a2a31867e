using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request for a full backup in the cluster's target. Its result is the object's name.</summary>
/// <param name="id">A random number, not negative.</param>
/// <param name="timeout">How long to wait for the backup.</param>
internal sealed class FullBackupCall(long id, TimeSpan timeout) : AdminCall<string>(timeout)
{
    public long Id => id;

    public override void Refuse(string reason) => Fail(new SnapshotFailedException(reason));
}

/// <summary>
/// Repeats a <see cref="FullBackupCall"/> to whichever server leads, until the backup has ended. The status
/// of the servers shows the leader, and whether its release knows the request.
/// </summary>
internal sealed class FullBackupRequest(
    FullBackupCall call, RaftClientSettings settings, IServers servers, string[] known)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly LeaderHints _hints = new(known);
    private TimeSpan _answeredAt = Now;
    private bool _wasSent;

    public static Props Props(
        FullBackupCall call, RaftClientSettings settings, IServers servers, string[] known) =>
        Akka.Actor.Props.Create(() => new FullBackupRequest(call, settings, servers, known));

    // The call's timeout suits a large upload, so a cluster that is down must end it earlier.
    protected override void Begin()
    {
        if (Now - _answeredAt > settings.Timeout)
        {
            GiveUp($"No leader answered within {Units.Duration(settings.Timeout)} "
                + $"({_hints.Explain(Host.Dials, settings)}).");
            return;
        }

        foreach (var address in _hints.Addresses)
            Send(address, new AskStatus(settings.Cluster, settings.Group));
        RetryAfter(RetryInterval, Begin);
    }

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case ServerStatus status: OnStatus(status); break;
            case FullBackupProgress { Stage: FullBackupStage.Verified } done:
                call.Complete(done.Facts);
                break;
            case FullBackupProgress { Stage: FullBackupStage.Failed } failed:
                call.Refuse($"The leader {failed.Server} took no full backup. {failed.Facts}");
                break;
            case FullBackupProgress: _answeredAt = Now; break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            default: Unhandled(message); break;
        }
    }

    protected override void OnDeadline() =>
        GiveUp($"No full backup was verified within {Units.Duration(call.Timeout)}.");

    protected override void OnStopped() => GiveUp("The client was stopped before the backup had ended.");

    private void OnStatus(ServerStatus status)
    {
        _hints.LearnFrom(status.View);
        if (status.Role != ServerRole.Leader) return;

        if (!status.TakesBackupOrders)
        {
            call.Refuse($"The leader {status.Server} runs a release before 0.5.0, which takes no full backup "
                + "on request. Upgrade it, or transfer leadership to an upgraded server.");
        }
        else if (status.View.Members.FirstOrDefault(member => member.Server == status.Server) is { } leader)
        {
            Send(leader.Address, new OrderFullBackup(settings.Cluster, settings.Group, call.Id));
            _wasSent = true;
        }
    }

    private void GiveUp(string facts) => call.Fail(new OutcomeUnknownException(_wasSent
        ? $"{facts} The backup may go on, and the status then shows it. It is safe to ask again."
        : $"{facts} No backup was ordered."));
}
