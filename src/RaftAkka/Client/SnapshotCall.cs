using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request for a snapshot on a server.</summary>
internal sealed class SnapshotCall(string address, TimeSpan timeout) : AdminCall<LogIndex>(timeout)
{
    public string Address { get; } = address;

    /// <inheritdoc cref="TakeSnapshot.PurgesThrough"/>
    public LogIndex? PurgesThrough { get; init; }

    /// <summary>The server's answer, once there is one.</summary>
    public SnapshotTaken? Answer { get; set; }

    public override void Refuse(string reason) => Fail(new SnapshotFailedException(reason));
}

/// <summary>Requests a snapshot from one server. Ends with the server's answer, or when the call times out.</summary>
internal sealed class SnapshotRequest(SnapshotCall call, RaftClientSettings settings, IServers servers)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    public static Props Props(SnapshotCall call, RaftClientSettings settings, IServers servers) =>
        Akka.Actor.Props.Create(() => new SnapshotRequest(call, settings, servers));

    protected override void Begin() => Servers.At(call.Address).Tell(
        new TakeSnapshot(settings.Cluster, settings.Group) { PurgesThrough = call.PurgesThrough }, Self);

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case SnapshotTaken taken: OnTaken(taken); break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: call.Refuse(refused.Reason); break;
            default: Unhandled(message); break;
        }
    }

    protected override void OnDeadline() => call.Refuse(
        $"The server at {call.Address} did not answer within {Seconds}."
        + (call.PurgesThrough is not null ? "" : " It may still take the snapshot: its status shows the "
            + "snapshot then. It is safe to ask again.")
        + Host.Dials.NoteOn(call.Address));

    protected override void OnStopped() => call.Refuse("The client was stopped before the server answered.");

    private void OnTaken(SnapshotTaken taken)
    {
        call.Answer = taken;
        if (taken.Problem.Length > 0) call.Refuse($"{taken.Server} did not take a snapshot: {taken.Problem}");
        else call.Complete(taken.Index);
    }
}
