using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// Servers whose state is lost or wrong, while their logs are intact. There is no operator.
/// </summary>
public sealed class HealingStates
{
    private Story _story = null!;

    private World World => _story.World;

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_server_without_a_valid_snapshot_fetches_one_in_an_idle_cluster(bool hasLed, bool isWiped)
    {
        Begin();
        var victim = hasLed ? _story.Leader : _story.Followers[0];

        LosesState(victim, isWiped);

        IsRepaired(victim);
        Restart(victim);
        Assert.Empty(StatusOf(victim).Problems);
        _story.EndsWell();
    }

    [Fact]
    public void It_votes_and_stores_entries_until_a_later_leader_repairs_it()
    {
        Begin();
        var (leader, other, victim) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        WaitsWithoutState(victim);

        leader.Kill("for good");
        _story.Puts("ann", "k", times: 3);
        Restart(victim);

        Assert.Same(other, World.Leader);
        Assert.Contains("no space for the snapshot", StatusOf(victim).Problems[0]);
        Assert.Contains("is damaged or missing", StatusOf(victim).Problems[1]);
        victim.SnapshotDisk.Faults.Heal();
        IsRepaired(victim);
        _story.EndsWell();
    }

    [Fact]
    public void It_passes_on_the_entries_that_only_it_has()
    {
        Begin();
        var (leader, behind, victim) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        behind.Kill("for a while");
        _story.Puts("ann", "k");
        leader.Kill("for good");

        LosesState(victim);
        behind.Start();

        IsRepaired(victim);
        _story.EndsWell();
    }

    [Fact]
    public void Without_the_members_it_never_campaigns_but_is_repaired()
    {
        Begin();
        var (leader, behind, victim) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        behind.Kill("for a while");
        _story.Puts("ann", "k");
        leader.Kill("for a while");
        victim.Kill("and forgets the members");
        victim.Disk.Files[ControlFile.Name].Flip(520, 1);

        LosesState(victim);
        behind.Start();
        _story.RunFor(5 * Story.Second);

        Assert.Equal(ServerRole.Follower, StatusOf(victim).Role);
        Assert.Null(World.Leader);
        leader.Start();
        IsRepaired(victim);
        var report = Ask<MembersReport>(victim, new AskMembers(World.Cluster, World.Group));
        Assert.Equal(3, report.Members.Servers.Length);
        _story.EndsWell();
    }

    [Fact]
    public void One_server_is_repaired_at_a_time()
    {
        Begin(servers: 5);
        var (first, second) = (_story.Followers[0], _story.Followers[1]);
        WaitsWithoutState(first);

        LosesState(second);
        _story.RunFor(5 * Story.Second);

        Assert.Contains("waits for the leader's snapshot", StatusOf(second).Problems[1]);
        first.Kill("and no longer holds up the other");
        IsRepaired(second);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void A_lone_server_and_one_with_healing_off_stop(int servers, bool heals)
    {
        Begin(servers, heals);
        var victim = World[1];

        LosesState(victim, isWiped: false);

        _story.RunUntil(() => victim.Failure is not null, "it stops");
        Assert.Contains("no valid snapshot", victim.Failure!.Message);
        Assert.Equal(2, victim.SnapshotDisk.Files.Keys.Count(SnapshotFileNames.IsAny));
    }

    [Fact]
    public void A_disk_that_fails_to_read_is_no_reason_for_a_repair()
    {
        Begin();
        var victim = _story.Followers[0];
        victim.Kill("and gets a bad cable");

        victim.SnapshotDisk.Faults.ReadErrorRate = 1;
        victim.Start();

        _story.RunUntil(() => victim.Failure is not null, "it stops");
        Assert.IsType<DiskException>(victim.Failure);
    }

    [Fact]
    public void Damage_that_shows_while_it_restores_is_repaired_in_the_same_process()
    {
        var damage = new DamageBeforeRestore();
        Begin(breakage: damage);
        var victim = _story.Followers[0];
        victim.Kill("for a moment");

        (damage.Victim, victim.IsStateDamaged) = (victim, true);
        victim.Start();

        _story.RunUntil(() => victim.IsOutvoted, "it has no state");
        IsRepaired(victim);
        Assert.Null(victim.Failure);
    }

    [Fact]
    public void Damage_to_its_state_and_then_to_its_log_is_repaired_in_the_same_process()
    {
        var damage = new DamageBeforeRestore();
        Begin(breakage: damage);
        var victim = _story.Followers[0];
        victim.Kill("for a moment");
        (damage.Victim, victim.IsStateDamaged) = (victim, true);
        victim.Start();
        _story.RunUntil(() => damage.Victim is null, "its state is damaged");

        HealingStory.DamagesLog(victim);

        var next = new ServerId($"{victim.Name}.gen2");
        _story.RunUntil(() => victim.Failure is not null || World.Protocol.Members.IsVoter(next), "it votes");
        Assert.Null(victim.Failure);
    }

    [Fact]
    public void The_third_divergence_in_an_hour_waits_for_an_operator_across_restarts()
    {
        Begin();
        var wrong = _story.Leader;
        for (var time = 1; time <= 2; time++)
        {
            Diverges(wrong);
            IsRepaired(wrong);
            Restart(wrong);
        }

        Diverges(wrong);
        Restart(wrong);
        Restart(_story.Leader);

        Assert.True(wrong.IsOutvoted);
        Assert.Contains("3 times within an hour", StatusOf(wrong).Problems[1]);
        var repair = new VerifyReplicas(World.Cluster, World.Group, wrong.Id, Force: false);
        Assert.Equal("", Ask<ReplicasVerified>(_story.Leader, repair).Problem);
        _story.EndsWell();
    }

    [Fact]
    public void A_wrong_state_is_only_replaced_while_a_majority_has_a_right_one()
    {
        Begin();
        var (right, wrong) = (_story.Followers[0], _story.Followers[1]);
        Diverges(wrong, within: 31 * Story.Second, asks: false);
        wrong.Kill("before its repair");
        right.Kill("for a while");
        _story.RunFor(Story.Second);

        wrong.Start();
        _story.RunFor(5 * Story.Second);

        Assert.Equal(ReplicaState.Outvoted, StatusOf(wrong).Replica);
        right.Start();
        IsRepaired(wrong);
    }

    [Fact]
    public void A_difference_without_a_majority_is_left_alone()
    {
        Begin(servers: 2);
        var wrong = _story.Followers[0];

        wrong.Corrupt();
        _story.RunFor(35 * Story.Second);

        Assert.Equal(ReplicaState.Differs, StatusOf(wrong).Replica);
        Assert.True(wrong.Memory!.IsCorrupt);
    }

    // Until the log no longer has its first entries.
    private void Begin(int servers = 3, bool heals = true, Breakage? breakage = null)
    {
        var node = new WorldSettings().Node with { Heals = heals };
        _story = new Story(servers, breakage: breakage, node: node, machine: RegisterWorkload.Store);
        World.StartServers();
        _story.Puts("ann", "k", times: 130);
    }

    private static void LosesState(SimulatedServer server, bool isWiped = true)
    {
        server.Kill("and loses its snapshots");
        if (isWiped) server.SnapshotDisk.Wipe();
        DamagesSnapshots(server);
        server.IsStateDamaged = true;
        server.Start();
    }

    private static void DamagesSnapshots(SimulatedServer server)
    {
        foreach (var (name, file) in server.SnapshotDisk.Files)
            if (SnapshotFileNames.IsAny(name)) file.Flip(file.Length / 2, 1);
    }

    private void WaitsWithoutState(SimulatedServer server)
    {
        server.SnapshotDisk.Faults.IsFull = true;
        LosesState(server);
        _story.RunFor(Story.Second);
        Assert.True(server.IsOutvoted);
    }

    private void Diverges(SimulatedServer server, TimeSpan? within = null, bool asks = true)
    {
        server.Corrupt();
        if (asks)
            _story.Leader.Ask(new VerifyReplicas(World.Cluster, World.Group, null, Force: false), _ => { });
        _story.RunUntil(() => server.IsOutvoted, "it is outvoted", within);
        _story.RunFor(TimeSpan.FromMilliseconds(30));
    }

    private void IsRepaired(SimulatedServer server)
    {
        _story.RunUntil(
            () => World.Leader is { IsOutvoted: false } leader && leader != server && !server.IsOutvoted
                && server.Applied == leader.Applied && !server.Memory!.IsCorrupt,
            $"{server.Id} is repaired", within: 20 * Story.Second);
        _story.RunFor(Story.Second);
        Assert.Empty(StatusOf(server).Problems);
    }

    private void Restart(SimulatedServer server)
    {
        server.LosePower("for a moment");
        server.Start();
        _story.RunFor(3 * Story.Second);
    }

    private ServerStatus StatusOf(SimulatedServer server) =>
        Ask<ServerStatus>(server, new AskStatus(World.Cluster, World.Group));

    private T Ask<T>(SimulatedServer server, object request)
    {
        object? answer = null;
        server.Ask(request, given => answer = given);
        _story.RunUntil(() => answer is not null, $"{server.Id} answers");
        return Assert.IsType<T>(answer);
    }

    // After the start has verified the snapshot.
    private sealed class DamageBeforeRestore : Breakage
    {
        public SimulatedServer? Victim { get; set; }

        public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
        {
            if (server != Victim || envelope.Message is not RestoreSnapshot) return true;

            DamagesSnapshots(server);
            Victim = null;
            return true;
        }
    }
}
