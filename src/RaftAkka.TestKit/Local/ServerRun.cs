using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Server.Messages;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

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
    private volatile Exception? _failure;

    public ServerRun(
        LocalNetwork network, RaftNodeSettings settings, ServerDisks disks, Func<IStateMachine> machine, Action<string>? log)
    {
        _network = network;
        var system = TestSystem.Create(log);
        _endpoint = new Endpoint(settings.Members.Single(member => member.Server == settings.Server).Address, system);
        TestSystem.Listen<RaftLeaderChanged>(system, view => _view = view);
        TestSystem.Listen<RaftNodeFailed>(system, failed => _failure = failed.Cause);
        system.ActorOf(RaftNode.Props(settings, PartsOf(settings, disks, machine)), Group.Value);
        network.Connect(_endpoint);
    }

    /// <summary>The term and the leader that the server knows; null at first.</summary>
    public RaftLeaderChanged? View => _view;

    /// <summary>Why the server stopped by itself; null if it did not.</summary>
    public Exception? Failure => _failure;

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
