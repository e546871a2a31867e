using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Machine;
using RaftAkka.Memory;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.Wire;

namespace RaftAkka.Sessions;

/// <summary>
/// The actor to which clients connect. It accepts clients of this cluster and group, creates a <see
/// cref="ClientSession"/> for each, and forwards requests for status and administration to the server. It may
/// run in another actor system than the server. For programs in the server's own process, it also collects the status of the
/// whole cluster.
/// </summary>
internal sealed class ClientSessions : UntypedActor
{
    private const int ClientNameLengthMax = 128;

    private readonly RaftNodeSettings _settings;
    private readonly IActorRef _server;
    private readonly IActorRef _snapshots;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CommandValidation _validation;
    private readonly ConnectedClients _clients;

    // Long polls are counted here, before they enter the server's mailbox. Otherwise the polls that a busy
    // server has yet to refuse could fill the heap.
    private readonly ReadQuota _polls;
    private ClusterView _view;
    private long _sessionCount;

    public ClientSessions(
        RaftNodeSettings settings, IActorRef server, IActorRef snapshots, CommandValidation validation,
        MemoryShare pollMemory)
    {
        _settings = WithinFrame(settings, (ExtendedActorSystem)Context.System);
        _server = server;
        _snapshots = snapshots;
        _validation = validation;
        _polls = ReadQuota.OfPolls(pollMemory);
        _clients = new ConnectedClients(settings);
        _view = new ClusterView(Term.Zero, null, settings.Members) { Founding = FoundingId.None };
    }

    /// <summary>The props of the actor.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="server">The server of the group.</param>
    /// <param name="snapshots">The actor that sends snapshots to followers, and backups to clients.</param>
    /// <param name="validation">Checks the clients' commands.</param>
    /// <param name="pollMemory">The server's share of the heap for long polls.</param>
    public static Props Props(
        RaftNodeSettings settings, IActorRef server, IActorRef snapshots, CommandValidation validation,
        MemoryShare pollMemory) =>
        Akka.Actor.Props.Create(() => new ClientSessions(settings, server, snapshots, validation, pollMemory));

    // After an exception a session may have lost track of its proposals. It stops, and the client starts a new one.
    protected override SupervisorStrategy SupervisorStrategy() =>
        Akka.Actor.SupervisorStrategy.StoppingStrategy;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        var server = new ServerMetrics(_settings.Cluster.Value, _settings.Group.Value, _settings.Server.Value);
        ObservedClients.Add(_clients, server.Tags, () => _clients.Count);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        ObservedClients.Remove(_clients);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ConnectClient connect: OnConnect(connect); break;
            case RequestDenied denied: OnDenied(denied); break;
            case OpenBackup open: OnOpenBackup(open); break;
            case AskStatus ask: OnAskStatus(ask); break;
            case IClusterRequest request: OnRequest(request); break;
            case StatusCall call: OnStatusCall(call); break;
            case CountClientsByHost: Sender.Tell(_clients.CountByHost()); break;
            case ViewChanged changed: OnViewChanged(changed); break;
            case DisassociatedEvent lost: OnDisassociated(lost); break;
            case Terminated ended: OnSessionEnded(ended); break;
            default: Unhandled(message); break;
        }
    }

    // Caps the batch size at the frame size, which would not otherwise limit a client in the leader's own
    // actor system. An entry that exceeds a frame would never reach a follower, nor would any later entry.
    private static RaftNodeSettings WithinFrame(RaftNodeSettings settings, ExtendedActorSystem system) =>
        settings with { BatchBytesMax = Math.Min(settings.BatchBytesMax, FrameSize.BatchBytesOf(system)) };

    private void OnConnect(ConnectClient connect)
    {
        if (!IsForThisGroup(connect.Cluster, connect.Group)) return;

        if (!IsClientName(connect.Client))
        {
            // The message does not repeat the name, which is untrusted input.
            Refuse(
                $"Invalid client name: expected 1 to {ClientNameLengthMax} letters, digits, dots, dashes "
                + "or underscores.",
                isFinal: true);
            return;
        }

        var (address, now) = (ClientAddress.Of(Sender, connect), Context.System.Scheduler.MonotonicClock);
        var client = _clients.Find(connect.Client);
        if (client is null)
        {
            if (!HasRoomFor(address, now)) return;
            client = StartSession(connect.Client, address, now);
        }

        _clients.Moved(client, address, now);
        if (connect.Release < ReleaseLevel.Current) _clients.MarkOld(client);
        client.Session.Tell(new ClientArrived(Sender, _view, address.IsExternal));
    }

    private bool HasRoomFor(ClientAddress address, TimeSpan now)
    {
        var onHost = _clients.CountOn(address);
        if (_clients.Count < _settings.ClientsMax && onHost < _settings.ClientsPerHostMax) return true;

        if (_clients.FindReplaceable(address, now) is { } other)
        {
            // Free the slot at once. The actor stops after it has notified its client.
            _clients.Remove(other.Session, out _);
            other.Session.Tell(Evict.Instance);
            return true;
        }

        Refuse(
            onHost >= _settings.ClientsPerHostMax
                ? $"{_settings.Server} already serves {onHost} clients from this client's host, which is the limit per "
                    + "host (clients-per-host-max). Use one client per process, or raise the limit on "
                    + "every server."
                : $"{_settings.Server} already serves {_clients.Count} clients, which is the limit (clients-max). "
                    + "Use one client per process, or raise the limit on every server.",
            isFinal: false);
        return false;
    }

    private void OnDenied(RequestDenied denied) =>
        Sender.Tell(
            new ClientRefused(_settings.Server, $"{_settings.Server} does not permit this: {denied.Reason}.", IsFinal: true)
            {
                IsNotPermitted = true,
            },
            Self);

    private void OnAskStatus(AskStatus ask) =>
        OnRequest(ask with
        {
            Clients = _clients.Count,
            OldClient = _clients.OldClient,
            Groups = RaftHost.Of(Context.System).Groups.Started,
            EndpointUrl = RaftHost.Of(Context.System).Groups[_settings.Group.Value].EndpointUrl,

            // Omit certificate notices, or a short-lived certificate would always appear in the status.
            HostProblems = [.. RaftHost.Of(Context.System).ProblemsOf(_settings.Group.Value)
                .Where(one => one.Code != ProblemCode.Certificate || one.Severity > ProblemSeverity.Notice)
                .Select(one => one.Text)],
        });

    // The server answers the client directly.
    private void OnRequest(IClusterRequest request)
    {
        if (IsForThisGroup(request.Cluster, request.Group)) _server.Forward(request);
    }

    // Servers only accept answers below the group's actor, so the collector runs here.
    private void OnStatusCall(StatusCall call) =>
        Context.ActorOf(StatusCollector.PropsOfNode(call, _settings, Context.System, _view.Members));

    private void OnOpenBackup(OpenBackup open)
    {
        if (!IsForThisGroup(open.Cluster, open.Group)) return;

        // Check again when the snapshot is ready: after a restart, the machine knows that passwords are on
        // only once it has caught up.
        var (client, port) = (Sender, new PlainPort(Context.System, _settings.Group));
        if (port.Refuses(client)) OnDenied(new RequestDenied(0, port.Refusal));
        else
            _snapshots.Tell(new StartBackup(client, ClientAddress.HostOf(client, open.Identity), _server, open.MayLag)
            {
                Denial = port.IsOutside(client) ? () => port.Refuses(client) ? port.Refusal : null : null,
            });
    }

    private void OnViewChanged(ViewChanged changed)
    {
        _view = changed.View;
        foreach (var client in _clients.All) client.Session.Tell(changed);
    }

    // Notifies only the clients at that address, because thousands of connections may break at once.
    private void OnDisassociated(DisassociatedEvent lost)
    {
        foreach (var client in _clients.At(lost.RemoteAddress)) client.Session.Tell(ClientConnectionLost.Instance);
    }

    private void OnSessionEnded(Terminated ended) => _clients.Remove(ended.ActorRef, out _);

    private ConnectedClient StartSession(string name, ClientAddress address, TimeSpan now)
    {
        var client = _clients.Add(name, address, now);

        // The number makes the actor's name unique while an earlier session of the same client is still stopping.
        var number = (++_sessionCount).ToString(CultureInfo.InvariantCulture);
        var dispatcher = _validation.IsNeeded ? CallerRunsDispatcher.MachineName : Context.Props.Dispatcher;
        var session = Context.ActorOf(
            ClientSession.Props(_settings, _server, client, _validation, _polls, () => _clients.OldClient)
                .WithDispatcher(dispatcher),
            $"{number}-{name}");

        // The session is a local child. Only watching remote actors is forbidden.
        Context.Watch(session);
        _clients.Started(client, session);
        return client;
    }

    private bool IsForThisGroup(ClusterId cluster, GroupName group)
    {
        if (cluster == _settings.Cluster && group == _settings.Group) return true;

        Refuse(
            $"{_settings.Server} belongs to group '{_settings.Group}' of cluster '{_settings.Cluster}', but the client "
            + $"expects group '{group}' of cluster '{cluster}'. Correct the client's cluster and group, or "
            + "its seeds; the tools take the cluster's name with --cluster.",
            isFinal: true, _settings.Cluster);
        return false;
    }

    private void Refuse(string reason, bool isFinal, ClusterId? ownCluster = null)
    {
        // Debug level, so that repeated requests from outside do not fill the log.
        _log.Debug("raft {0}: refused client {1}: {2}", _settings.Server, Sender.Path, reason);
        Sender.Tell(new ClientRefused(_settings.Server, reason, isFinal) { Cluster = ownCluster }, Self);
    }

    private static bool IsClientName(string name) =>
        name.Length is > 0 and <= ClientNameLengthMax
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
}
