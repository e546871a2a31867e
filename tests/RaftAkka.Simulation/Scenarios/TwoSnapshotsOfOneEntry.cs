using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Two leaders in a row send a follower different bytes for the same entry.</summary>
public sealed class TwoSnapshotsOfOneEntry
{
    private readonly LateReports _transfers = new();
    private readonly Story _story;
    private readonly SimulatedClient _client;

    public TwoSnapshotsOfOneEntry()
    {
        var node = new WorldSettings().Node with { SnapshotKeepEntries = 0 };
        _story = new Story(3, breakage: _transfers, node: node, machine: new MachineKind(Create, DigestOf));
        _story.World.StartServers();
        foreach (var server in _story.World.Servers) RestartUntilEngineHasFiles(server);
        _client = _story.World.AddClient("ann");
    }

    // Found by seed 504012257 of the workload "disk": the follower stopped, and called its snapshot damaged.
    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_new_leaders_snapshot_does_not_replace_the_one_that_is_restored(bool isFirstInFiles)
    {
        var (first, second, behind) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        _story.RunFor(Story.Second);
        _story.Isolate(behind);
        CompactAtTheSameEntry(first, second);

        _transfers.OffersFiles = isFirstInFiles;
        _story.World.Network.MendAll();
        _story.RunUntil(() => _transfers.Received is not null, "it has the first leader's snapshot");
        Assert.Equal(isFirstInFiles, _transfers.Received!.IsCheckpoint);

        _transfers.OffersFiles = !isFirstInFiles;
        first.Kill("for an election");
        _story.RunUntil(() => _transfers.HasSecond, "it has the second leader's snapshot of that entry");

        Commits([DiskLedger.Append, 1, 7]);
        _story.RunUntil(() => behind.Digest == second.Digest, "it has the leader's state");
        Assert.Null(behind.Failure);
    }

    private static ObservedMachine Create(World world, ServerId server) =>
        new(new DiskLedger(), server, new StatePromises(), world.Violations);

    private static string DigestOf(IStateMachine machine)
    {
        using var bytes = new MemoryStream();
        using (var state = machine.CaptureSnapshot()) state.WriteTo(bytes);
        return Convert.ToHexString(bytes.ToArray());
    }

    // Each start draws the kind of the engine.
    private void RestartUntilEngineHasFiles(SimulatedServer server)
    {
        for (var start = 0; start < 20; start++)
        {
            _story.RunFor(2 * Story.Second);
            if (server.Engine!.HasFiles) return;

            server.Kill("for another engine");
            server.Start();
        }
    }

    // The log waits for a follower until it is much larger than the state.
    private void CompactAtTheSameEntry(params SimulatedServer[] servers)
    {
        for (var round = 0; round < 4; round++)
        {
            Commits([DiskLedger.Append, 1, .. new byte[10_000]]);
            Commits([DiskLedger.Clear, 1]);
            _story.RunFor(Story.Second);
            foreach (var server in servers)
                server.Ask(new TakeSnapshot(_story.World.Cluster, _story.World.Group), _ => { });
            _story.RunFor(Story.Second);
        }
    }

    private void Commits(byte[] command)
    {
        var isDone = false;
        _client.Call(
            ClientCallKind.Command, command, 10 * Story.Second, (result, _) => isDone = result is not null);
        _story.RunUntil(() => isDone, "ann gets an answer");
    }

    /// <summary>A server learns of its first received snapshot only when the second one is stored.</summary>
    private sealed class LateReports : Breakage
    {
        private Envelope? _held;
        private Term _firstTerm;
        private Term _chunkTerm;

        public bool OffersFiles { get; set; }

        public StoredSnapshot? Received => (_held?.Message as SnapshotReceived)?.Snapshot;

        public bool HasSecond { get; private set; }

        public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
        {
            switch (envelope.Message)
            {
                case SendSnapshot send:
                    envelope = new Envelope(send with { OffersFiles = OffersFiles }, envelope.Sender);
                    return true;
                case ReceiveChunk receive:
                    _chunkTerm = receive.Chunk.Header.Term;
                    return true;
                case SnapshotReceived when _held is null || _chunkTerm == _firstTerm:
                    (_held, _firstTerm) = (envelope, _chunkTerm);
                    return false;
                case SnapshotReceived second when second.Snapshot.Last == Received!.Last && !HasSecond:
                    HasSecond = true;
                    envelope = _held.Value;
                    return true;
                default:
                    return true;
            }
        }
    }
}
