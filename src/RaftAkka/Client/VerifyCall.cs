using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request to compare the replicas, and perhaps to repair one.</summary>
internal sealed record VerifyCall(ServerId? Repair, bool Force, TimeSpan Timeout, CancellationToken Canceled)
    : IFacadeRequest
{
    public TaskCompletionSource<ReplicaComparison> Outcome { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Refuse(string reason) => Outcome.TrySetException(new VerificationFailedException(reason));

    public void Deny(string reason) => Outcome.TrySetException(new NotPermittedException(reason));
}

/// <summary>
/// Repeats a <see cref="VerifyCall"/> to whichever server leads, until there is an answer. The status of the
/// servers shows the leader, and whether its release knows the request.
/// </summary>
internal sealed class VerifyRequest(
    VerifyCall call, RaftClientSettings settings, IServers servers, string[] known) : UntypedActor
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly LeaderHints _hints = new(known);
    private ICancelable? _timer;
    private ICancelable? _retry;
    private bool _wasSent;

    public static Props Props(
        VerifyCall call, RaftClientSettings settings, IServers servers, string[] known) =>
        Akka.Actor.Props.Create(() => new VerifyRequest(call, settings, servers, known));

    protected override void PreStart()
    {
        _timer = Context.System.Scheduler.TellAfter(call.Timeout, Self, ReceiveTimeout.Instance);
        AskForLeader();
    }

    protected override void PostStop()
    {
        _timer?.Cancel();
        _retry?.Cancel();
        GiveUp("The client was stopped before the leader answered.");   // Unless the call has ended.
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case var _ when call.Canceled.IsCancellationRequested: call.Outcome.TrySetCanceled(); break;
            case Retry: AskForLeader(); break;
            case ServerStatus status: OnStatus(status); break;
            case ReplicasVerified { Problem: "" } done: call.Outcome.TrySetResult(done.Comparison); break;
            case ReplicasVerified failed:
                call.Refuse($"{call.Repair} is not repaired: {failed.Problem}.");
                break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            case ReceiveTimeout: OnTimeout(); break;
            default: Unhandled(message); break;
        }

        if (call.Outcome.Task.IsCompleted) Context.Stop(Self);
    }

    private void AskForLeader()
    {
        foreach (var address in _hints.Addresses)
            Send(address, new AskStatus(settings.Cluster, settings.Group));
        _retry = Context.System.Scheduler.TellAfter(RetryInterval, Self, new Retry());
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

    private void OnTimeout() => GiveUp(_wasSent
        ? $"The leader did not finish within {Units.Duration(call.Timeout)}, and may still do so."
        : $"No leader answered within {Units.Duration(call.Timeout)} "
            + $"({_hints.Explain(RaftHost.Of(Context.System).Dials, settings)}).");

    private void GiveUp(string facts) => call.Outcome.TrySetException(
        new OutcomeUnknownException($"{facts} Check the status of the servers. It is safe to ask again."));

    private void Send(string address, object request) =>
        servers.At(RaftHost.Of(Context.System).Aliases.Resolve(address)).Tell(request, Self);

    private sealed record Retry;
}

/// <summary>The replicas were not compared, or a server is not repaired; the message says why.</summary>
public sealed class VerificationFailedException(string reason) : RaftClientException(reason);
