using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request to compare the replicas, and perhaps to repair one.</summary>
internal sealed class VerifyCall(ServerId? repair, bool force, TimeSpan timeout)
    : AdminCall<ReplicaComparison>(timeout)
{
    public ServerId? Repair => repair;

    public bool Force => force;

    public override void Refuse(string reason) => Fail(new VerificationFailedException(reason));
}

/// <summary>
/// Repeats a <see cref="VerifyCall"/> to whichever server leads, until there is an answer. The status of the
/// servers shows the leader, and whether its release knows the request.
/// </summary>
internal sealed class VerifyRequest(
    VerifyCall call, RaftClientSettings settings, IServers servers, string[] known)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly LeaderHints _hints = new(known);
    private bool _wasSent;

    public static Props Props(
        VerifyCall call, RaftClientSettings settings, IServers servers, string[] known) =>
        Akka.Actor.Props.Create(() => new VerifyRequest(call, settings, servers, known));

    protected override void Begin()
    {
        foreach (var address in _hints.Addresses)
            Send(address, new AskStatus(settings.Cluster, settings.Group));
        RetryAfter(RetryInterval, Begin);
    }

    protected override void OnStopped() => GiveUp("The client was stopped before the leader answered.");

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case ServerStatus status: OnStatus(status); break;
            case ReplicasVerified { Problem: "" } done: call.Complete(done.Comparison); break;
            case ReplicasVerified failed:
                call.Refuse($"{call.Repair} is not repaired: {failed.Problem}.");
                break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            default: Unhandled(message); break;
        }
    }

    private void OnStatus(ServerStatus status)
    {
        _hints.LearnFrom(status.View);
        if (status.Role != ServerRole.Leader) return;

        if (status.Release < ReleaseLevel.V020)
        {
            call.Refuse($"The leader {status.Server} runs a release that does not compare replicas. Upgrade "
                + "it, or transfer leadership to an upgraded server.");
        }
        else if (status.View.Members.FirstOrDefault(member => member.Server == status.Server) is { } leader)
        {
            var request = new VerifyReplicas(settings.Cluster, settings.Group, call.Repair, call.Force);
            Send(leader.Address, request);
            _wasSent = true;
        }
    }

    protected override void OnDeadline() => GiveUp(_wasSent
        ? $"The leader did not finish within {Units.Duration(call.Timeout)}, and may still do so."
        : $"No leader answered within {Units.Duration(call.Timeout)} "
            + $"({_hints.Explain(Host.Dials, settings)}).");

    private void GiveUp(string facts) => call.Fail(
        new OutcomeUnknownException($"{facts} Check the status of the servers. It is safe to ask again."));
}

/// <summary>The replicas were not compared, or a server is not repaired; the message says why.</summary>
public sealed class VerificationFailedException(string reason) : RaftClientException(reason);
