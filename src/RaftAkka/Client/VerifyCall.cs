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

/// <summary>Carries out a <see cref="VerifyCall"/>.</summary>
internal sealed class VerifyRequest(
    VerifyCall call, RaftClientSettings settings, IServers servers, string[] known)
    : LeaderRequest<ReplicaComparison>(call, settings, servers, known)
{
    private readonly VerifyCall _call = call;

    protected override object Request =>
        new VerifyReplicas(Settings.Cluster, Settings.Group, _call.Repair, _call.Force);

    public static Props Props(
        VerifyCall call, RaftClientSettings settings, IServers servers, string[] known) =>
        Akka.Actor.Props.Create(() => new VerifyRequest(call, settings, servers, known));

    protected override void OnStopped() => GiveUp("The client was stopped before the leader answered.");

    protected override void OnResult(object message)
    {
        switch (message)
        {
            case ReplicasVerified { Problem: "" } done: _call.Complete(done.Comparison); break;
            case ReplicasVerified failed:
                _call.Refuse($"{_call.Repair} is not repaired: {failed.Problem}.");
                break;
            default: Unhandled(message); break;
        }
    }

    protected override void OnDeadline() => GiveUp(WasSent
        ? $"The leader did not finish within {Units.Duration(_call.Timeout)}, and may still do so."
        : NoLeaderWithin(_call.Timeout));

    private void GiveUp(string facts) => _call.Fail(
        new OutcomeUnknownException($"{facts} Check the status of the servers. It is safe to ask again."));
}

/// <summary>The replicas were not compared, or a server is not repaired; the message says why.</summary>
public sealed class VerificationFailedException(string reason) : RaftClientException(reason);
