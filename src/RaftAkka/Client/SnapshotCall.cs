using System.Globalization;
using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>A request for a snapshot on a server.</summary>
internal sealed class SnapshotCall(string address, TimeSpan timeout) : IFacadeRequest
{
    private readonly TaskCompletionSource<LogIndex> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Address { get; } = address;

    public TimeSpan Timeout { get; } = timeout;

    /// <inheritdoc cref="TakeSnapshot.PurgesThrough"/>
    public LogIndex? PurgesThrough { get; init; }

    /// <summary>The server's answer, once there is one.</summary>
    public SnapshotTaken? Answer { get; set; }

    public Task<LogIndex> Outcome => _outcome.Task;

    public void Complete(LogIndex index) => _outcome.TrySetResult(index);

    public void Refuse(string reason) => _outcome.TrySetException(new SnapshotFailedException(reason));

    public void Deny(string reason) => _outcome.TrySetException(new NotPermittedException(reason));
}

/// <summary>Requests a snapshot from one server. Ends with the server's answer, or when the call times out.</summary>
internal sealed class SnapshotRequest(SnapshotCall call, RaftClientSettings settings, IServers servers) : UntypedActor
{
    private ICancelable? _timer;

    public static Props Props(SnapshotCall call, RaftClientSettings settings, IServers servers) =>
        Akka.Actor.Props.Create(() => new SnapshotRequest(call, settings, servers));

    protected override void PreStart()
    {
        _timer = Context.System.Scheduler.TellAfter(call.Timeout, Self, ReceiveTimeout.Instance);
        servers.At(call.Address).Tell(
            new TakeSnapshot(settings.Cluster, settings.Group) { PurgesThrough = call.PurgesThrough }, Self);
    }

    protected override void PostStop()
    {
        _timer?.Cancel();

        // Without effect if the call has ended already.
        call.Refuse("The client was stopped before the server answered.");
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotTaken taken: OnTaken(taken); break;
            case ClientRefused refused: OnRefused(refused); break;
            case ReceiveTimeout: End(DescribeTimeout()); break;
            default: Unhandled(message); break;
        }
    }

    private void OnTaken(SnapshotTaken taken)
    {
        call.Answer = taken;
        if (taken.Problem.Length > 0)
        {
            End($"{taken.Server} did not take a snapshot: {taken.Problem}");
            return;
        }

        call.Complete(taken.Index);
        Context.Stop(Self);
    }

    private void OnRefused(ClientRefused refused)
    {
        if (refused.IsNotPermitted) call.Deny(refused.Reason);
        End(refused.Reason);   // Without effect if the call has ended already.
    }

    private string DescribeTimeout()
    {
        var seconds = call.Timeout.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
        return $"The server at {call.Address} did not answer within {seconds} s."
            + (call.PurgesThrough is not null ? "" : " It may still take the snapshot: its status shows the "
                + "snapshot then. It is safe to ask again.")
            + RaftHost.Of(Context.System).Dials.NoteOn(call.Address);
    }

    private void End(string problem)
    {
        call.Refuse(problem);
        Context.Stop(Self);
    }
}
