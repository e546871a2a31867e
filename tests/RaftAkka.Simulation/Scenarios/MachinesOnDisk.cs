using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

public sealed class MachinesOnDisk
{
    private const int LineBytes = 1000;

    private readonly Dictionary<ServerId, DiskLedger> _ledgers = [];
    private readonly Story _story;
    private readonly SimulatedClient _client;
    private long _lines;
    private bool _runsStore;

    public MachinesOnDisk()
    {
        var node = new WorldSettings().Node with { SnapshotEveryEntries = 20, SnapshotKeepEntries = 0 };
        _story = new Story(3, node: node, machine: new MachineKind(Create, DigestOf));
        _story.World.StartServers();
        _ = _story.Leader;
        _client = _story.World.AddClient("ann");
    }

    [Fact]
    public void Snapshots_name_checkpoints_and_only_the_newest_ones_remain()
    {
        Appends(200);

        Assert.All(_story.World.Servers, server =>
        {
            var files = server.SnapshotDisk.Files;
            Assert.Equal(2, files.Keys.Count(name => name is ['c', ..]));   // The checkpoints.
            Assert.Equal(2, files.Keys.Count(SnapshotFileNames.IsAny));
            Assert.InRange(LargestSnapshotOf(server), 1, LineBytes);
        });
    }

    [Fact]
    public void A_command_whose_answer_was_lost_applies_once_across_a_power_cut()
    {
        Appends(50);
        long? number = null;
        _client.Call(ClientCallKind.Command, Line(), TimeSpan.FromMinutes(1), (result, _) =>
            number = BitConverter.ToInt64(result!.Value.Span));
        _story.World.Network.Cut(_story.Leader.Name, "ann");
        _story.RunUntil(() => _story.World.Machines.CommandsApplied == 51, "the leader applies it");
        _story.CutsOff("ann");

        _story.LosesAllPower("in a storm", CrashMode.LoseUnsynced);
        _story.World.StartServers();
        _story.World.Network.MendAll();
        _story.RunUntil(() => number is not null, "ann hears of the line");

        Assert.Equal(++_lines, number);
        AllHaveEveryLine();
    }

    [Fact]
    public void A_server_that_was_away_for_long_imports_the_state_and_then_has_only_checkpoints()
    {
        var away = _story.Followers[0];
        away.Kill("for long");
        for (var round = 0; round < 5; round++)
        {
            Appends(60);
            Calls([DiskLedger.Clear, 1]);
            _story.RunFor(Story.Second);
        }

        Appends(30);
        away.Start();
        AllHaveEveryLine();
        Assert.Equal(1, _story.World.Protocol.Installations);

        Appends(1);
        _story.RunUntil(() => LargestSnapshotOf(away) < LineBytes, "a checkpoint replaces the import");
    }

    [Fact]
    public void The_log_waits_for_a_restarting_server_while_it_is_small_beside_the_state()
    {
        Appends(500);
        var away = _story.Followers[0];
        away.Kill("for a moment");
        _story.RunFor(2 * Story.Second);
        Appends(90);

        away.Start();

        AllHaveEveryLine();
        Assert.Equal((0, 1), (_story.World.Protocol.Installations, _ledgers[away.Id].Openings));
    }

    [Fact]
    public void A_full_disk_stops_its_server_alone_although_the_machine_catches_the_error()
    {
        Appends(10);
        var full = _story.Leader;
        full.SnapshotDisk.Faults.IsFull = true;

        Appends(100);

        var failure = Assert.IsType<DiskException>(full.Failure);
        Assert.True(_ledgers[full.Id].HasCaught);
        Assert.Equal(DiskFailure.NoSpace, failure.Failure);
        Assert.Contains("Free space on its disk", failure.Message, StringComparison.Ordinal);
        full.SnapshotDisk.Faults.Heal();
        full.Start();
        AllHaveEveryLine();
    }

    [Fact]
    public void A_machine_in_memory_refuses_the_directory_before_its_first_checkpoint()
    {
        Appends(3);
        var wrong = _story.Followers[0];
        wrong.Kill("for another program");
        (_runsStore, wrong.IsDamaged) = (true, true);

        // The kinds agree, as those of two applications do.
        wrong.SnapshotDisk.Rename("kind-application", "kind-store");

        wrong.Start();

        _story.RunUntil(() => wrong.Failure is not null, "it refuses");
        Assert.Contains("a state machine on disk", wrong.Failure!.Message, StringComparison.Ordinal);
        Assert.Equal(0, wrong.Applied);
    }

    [Fact]
    public void A_query_that_meets_a_failing_disk_is_answered_by_another_server()
    {
        Appends(70);
        var failing = _story.Leader;
        failing.SnapshotDisk.Faults.ReadErrorRate = 1;

        var lines = Calls([DiskLedger.ReadBook, 1], ClientCallKind.Query);

        Assert.InRange(lines.Length, 3 * LineBytes, 4 * LineBytes);
        Assert.Contains("the state on disk has failed", failing.Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_digest_that_meets_a_failing_disk_stops_its_server()
    {
        Appends(70);
        var failing = _story.Followers[0];

        failing.SnapshotDisk.Faults.ReadErrorRate = 1;

        _story.RunUntil(() => !failing.IsUp, "it stops", within: 60 * Story.Second);
        Assert.Equal(DiskFailure.Broken, Assert.IsType<DiskException>(failing.Failure).Failure);
    }

    private static string DigestOf(IStateMachine machine)
    {
        using var bytes = new MemoryStream();
        using (var state = machine.CaptureSnapshot()) state.WriteTo(bytes);
        return Convert.ToHexString(bytes.ToArray());
    }

    private static byte[] Line() => [DiskLedger.Append, 1, .. new byte[LineBytes]];

    private static long LargestSnapshotOf(SimulatedServer server) =>
        server.SnapshotDisk.Files.Where(file => SnapshotFileNames.IsAny(file.Key))
            .Max(file => file.Value.Length);

    private ObservedMachine Create(World world, ServerId server) => new(
        _runsStore ? new KeyValueMachine() : _ledgers[server] = new DiskLedger { CatchesFailures = true },
        server, new StatePromises(), world.Violations);

    private void Appends(int count)
    {
        for (var i = 0; i < count; i++) Assert.Equal(++_lines, BitConverter.ToInt64(Calls(Line())));
    }

    private byte[] Calls(byte[] command, ClientCallKind kind = ClientCallKind.Command)
    {
        byte[]? answer = null;
        _client.Call(kind, command, 10 * Story.Second, (result, _) => answer = result?.ToArray());
        _story.RunUntil(() => answer is not null, "ann gets an answer");
        _story.RunFor(TimeSpan.FromMilliseconds(2));
        return answer!;
    }

    private void AllHaveEveryLine()
    {
        _story.RunUntil(() => _ledgers.Values.All(ledger => ledger.Count == _lines), "all have every line");
        Assert.Single(_story.World.Servers.Select(server => server.Digest).Distinct());
        Calls([DiskLedger.ReadBook, 1], ClientCallKind.Query);
        _story.RunUntil(
            () => _story.World.Servers.All(server => server.Engine!.OpenViews == 0), "no view is open");
    }
}
