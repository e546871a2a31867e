using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Server.Messages;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.UserCode;

namespace RaftAkka.TestKit.Local;

/// <summary>One run of a server, from its start to its end: the real node in an actor system of its own.</summary>
internal sealed class ServerRun
{
    /// <summary>The group of all servers, and so the name of their nodes' actors.</summary>
    public static readonly GroupName Group = new("raft");

    // A server that is starting, or that loses its leader, may never answer.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(200);

    private readonly LocalNetwork _network;
    private readonly Endpoint _endpoint;
    private volatile RaftLeaderChanged? _view;
    private volatile ServerFailure? _failure;

    public ServerRun(
        LocalNetwork network, RaftNodeSettings settings, ServerDisks disks, Func<IStateMachine> machine, Action<string>? log)
    {
        _network = network;
        var system = TestSystem.Create(log);
        _endpoint = new Endpoint(settings.Members.Single(member => member.Server == settings.Server).Address, system);
        TestSystem.Listen<RaftLeaderChanged>(system, view => _view = view);
        TestSystem.Listen<RaftNodeFailed>(system, failed => OnFailed(failed, isLogged: log is not null));
        system.ActorOf(RaftNode.Props(settings, PartsOf(settings, disks, machine)), Group.Value);
        network.Connect(_endpoint);
    }

    /// <summary>The term and the leader that the server knows; null at first.</summary>
    public RaftLeaderChanged? View => _view;

    /// <summary>Why the server stopped by itself; null if it did not.</summary>
    public ServerFailure? Failure => _failure;

    /// <summary>Waits a moment until the server has applied everything that was committed before.</summary>
    /// <returns>Whether it has.</returns>
    public async Task<bool> CatchUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            var server = _endpoint.ActorOfNode(MemberAddresses.ServerName);
            return await server.Ask<object>(ValidatedQueries.Barrier, AnswerTimeout, cancellationToken).ConfigureAwait(false)
                is QueriesAnswered;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Ends the run like a killed process: nothing leaves it any more, even if its actors need longer to stop.</summary>
    /// <returns>The end of its actors.</returns>
    public Task Kill()
    {
        _network.Disconnect(_endpoint);
        return _endpoint.System.Terminate();
    }

    private void OnFailed(RaftNodeFailed failed, bool isLogged)
    {
        // An actor between the client and a probe may swallow the failure of its call.
        var what = $"Server {failed.Server} has failed:";
        if (!isLogged) Console.Error.WriteLine($"{what} {UserFailure.Printable(failed.Cause)}");

        _failure = new ServerFailure(
            $"{what} {failed.Cause.Message} Correct the state machine, or call Start to continue.",
            failed.Cause);
    }

    private RaftNodeParts PartsOf(RaftNodeSettings settings, ServerDisks disks, Func<IStateMachine> machine) => new()
    {
        Log = DurableLog.Props(
            () => disks.Log,
            new LogSettings { SegmentBytes = settings.SegmentBytes, TailBytesMax = settings.CacheBytesMax },
            () => disks.Snapshots.List().Any(SnapshotFileNames.IsAny)),
        Snapshots = () => new SnapshotStore(() => disks.Snapshots),
        Machine = machine,
        Engine = _ => new SimulatedEngine(disks.Snapshots),
        Peers = _ => new LocalPeers(_network, _endpoint),
        Sessions = ClientSessions.Props,
        Incarnation = Incarnations.Draw(),
        Random = new Random(),
    };
}
