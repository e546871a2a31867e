using RaftAkka.Client;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Settings;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// A cluster with default settings, on slow links and disks. While they last, it must elect a leader, keep
/// it, carry a large value in both directions, replace a dead leader, and bring that server up to date.
/// </summary>
internal sealed class SlowWorkload : IWorkload
{
    public const string Progress = "a slow majority makes progress";
    public const string KeepsLeader = "a slow majority keeps its leader";
    public const string NamesDisk = "a slow disk is named";

    // An election, a session and a write: about a dozen syncs of 1 s and as many round trips of 300 ms.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Patient = TimeSpan.FromHours(1);

    // A split vote may cost a term. A series of them may not.
    private const int TermsPerElectionMax = 4;

    // More commands than the users have in flight.
    private const int LagMax = 5;

    private static readonly string[] Keys = ["a", "b"];

    private readonly List<KeyValueUser> _users = [];
    private World _world = null!;
    private Dice _dice = null!;
    private Slowness? _slowness;
    private KeyValueHistory _history = null!;
    private SimulatedClient _client = null!;

    public MachineKind Machine => RegisterWorkload.Store;

    public FaultKinds Tolerated => FaultKinds.Slow;

    public TimeSpan CatchUpTimeout => Step;

    private long Term => _world.Servers.Max(server => _world.Protocol[server.Id].State.Term.Value);

    // Only snapshots come sooner, so that some seeds send one.
    public WorldSettings Adjust(WorldSettings drawn) => new()
    {
        Seed = drawn.Seed,
        Servers = drawn.Servers,
        Break = drawn.Break,
        SnapshotChunkBytes = InstallSnapshot.ChunkBytesMax,
        Node = new RaftNodeSettings
        {
            Cluster = drawn.Node.Cluster,
            Server = drawn.Node.Server,
            Members = [],
            DataDirectory = "",
            Reads = drawn.Node.Reads,
            Heals = false,
            SegmentBytes = 4 * 1024 * 1024,
            SnapshotEveryEntries = drawn.Node.SnapshotEveryEntries,
            SnapshotKeepEntries = drawn.Node.SnapshotKeepEntries,
        },
    };

    public void Start(World world, Dice dice, FaultPlan plan)
    {
        (_world, _dice, _slowness, _history) = (world, dice, plan.Slowness, new KeyValueHistory(world));
        _client = world.AddClient("ann", ReadFrom.Leader);
        var others = world.AddClient("bea");
        for (var process = 1; process <= 3; process++) AddUser(process == 1 ? _client : others, process);
    }

    public void Run(World world, FaultPlan plan, int steps)
    {
        // In the other seeds, the servers have never seen anything slow when it begins.
        var isSlowFromStart = _dice.Chance(0.5);
        if (isSlowFromStart) _slowness?.Begin(world);
        Elect("at the start");
        if (!isSlowFromStart) _slowness?.Begin(world);

        var value = new byte[_dice.Pick([20_000, 200_000, 1_400_000, 2_000_000])];
        KeepLeader(() =>
        {
            Call("a large put", ClientCallKind.Command, Request.Put("large"u8, value), value.Length);
            var read = Call("a large get", ClientCallKind.Query, Request.Get("large"u8), value.Length);
            Require(read?.Length > value.Length, Progress, "the large value is not read");
            CatchUp(value.Length);
        });
        if (world.Violations.Any) return;

        var dead = world.Leader!;
        if (_dice.Chance(0.5)) dead.Kill("as the leader");
        else dead.LosePower("as the leader");

        // A follower that has just got the large entry may need a snapshot before it completes a majority.
        var current = world.Servers.Count(
            server => server != dead && server.Applied + LagMax >= world.Machines.CommandsApplied);
        Elect("after the leader's death", current > world.Servers.Count / 2 ? 0 : value.Length);
        KeepLeader(() =>
        {
            for (var left = _dice.Pick([0, 8]); left > 0; left--) Write();
            CheckDisks();
            dead.Start();
            CatchUp(value.Length);
        });
    }

    public void Stop()
    {
        foreach (var user in _users) user.IsAtRest = true;
    }

    public void Drain() => Await("the last calls", () => !_users.Exists(user => user.IsWaiting), bytes: 0);

    public void Check()
    {
        foreach (var operations in _history.Epochs)
        {
            var verdict = Judge.Check(operations, Budget.Steps(3_000_000));
            if (verdict.Answer == Answer.NotLinearizable)
                _world.Violations.Report("linearizability", Report.Of(verdict, TimeSpan.Zero));
        }

        Require(_history.Unknown == 0, Progress, $"{_history.Unknown} commands have an unknown outcome");
    }

    public WorkloadResult Result() => new(_history?.Acknowledged ?? 0, _history?.Unknown ?? 0);

    private void AddUser(SimulatedClient client, int process)
    {
        var dice = _dice.Fork($"user {process}");
        var user = new KeyValueUser(_world, _history, client, process) { Timeout = Patient };
        user.Answered = () =>
            _world.Loop.Agenda.Plan(_world.Loop.Now + dice.Exponential(TimeSpan.FromSeconds(1)), null, () =>
            {
                if (!user.IsAtRest) user.Act(dice, Keys);
            });
        user.Answered();
        _users.Add(user);
    }

    private void Elect(string when, int bytes = 0)
    {
        var before = Term;
        Call($"a write {when}", ClientCallKind.Command, Request.Put("small"u8, "x"u8), bytes);
        Require(Term - before <= TermsPerElectionMax, KeepsLeader, $"{Term - before} terms passed {when}");
    }

    private void Write() => Call("a small put", ClientCallKind.Command, Request.Put("small"u8, "x"u8), 0);

    private void KeepLeader(Action work)
    {
        var (leader, term) = (_world.Leader, Term);
        work();
        Require(Term == term, KeepsLeader, $"{leader?.Id} led term {term}; now there is term {Term}");
    }

    // The leader has synced its vote, its first entry and a write.
    private void CheckDisks()
    {
        if (_world.Leader is not { } leader || _world.Violations.Any) return;

        ServerStatus? status = null;
        leader.Ask(new AskStatus(_world.Cluster, _world.Group), answer => status = (ServerStatus)answer);
        Await("the status", () => status is not null, bytes: 0);
        var sync = leader.Disk.Faults.SlowedBy;
        Require(
            (status?.Disk == DiskState.Slow) == (sync >= TimeSpan.FromMilliseconds(100)), NamesDisk,
            $"{leader.Id} calls a disk with syncs of {sync.TotalMilliseconds} ms {status?.Disk}");
    }

    private void CatchUp(int bytes)
    {
        var wanted = _world.Machines.CommandsApplied;

        // A newer snapshot may replace the one that a server is getting.
        Await("catching up", () => _world.Servers.All(server => server.Applied >= wanted), 2 * bytes);
    }

    private ReadOnlyMemory<byte>? Call(string what, ClientCallKind kind, byte[] body, int bytes)
    {
        var (ended, result) = (false, (ReadOnlyMemory<byte>?)null);
        _client.Call(kind, body, Patient, (reply, _) => (ended, result) = (true, reply));
        Await(what, () => ended, kind == ClientCallKind.Command ? 2 * bytes : bytes);
        Require(result.HasValue, Progress, $"{what} has failed");
        return result;
    }

    // The bytes are those that have to cross narrow links, one link after the other.
    private void Await(string what, Func<bool> isDone, int bytes)
    {
        var limit = Step + TimeSpan.FromSeconds(1.1 * 8 * bytes / (_slowness?.Link.BitsPerSecond ?? 1e9));
        Require(_world.RunUntil(isDone, limit), Progress, $"{what} takes more than {limit.TotalSeconds:0} s");
    }

    private void Require(bool holds, string promise, string facts) =>
        _world.Violations.Require(holds || _world.Violations.Any, promise, $"{facts}");
}
