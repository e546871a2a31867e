using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

public sealed class DivergingReplicas
{
    private readonly Story _story = Story.WithServers(3);

    public DivergingReplicas() => _story.Puts("ann", "k");

    private World World => _story.World;

    [Fact]
    public void A_leader_with_bad_memory_is_outvoted_within_the_interval_and_hands_over()
    {
        var wrong = _story.Leader;

        wrong.Corrupt();

        _story.RunUntil(() => wrong.IsOutvoted, "it is outvoted", within: 31 * Story.Second);
        _story.RunUntil(() => World.Leader != wrong, "another one leads", within: Story.Second);
        var status = StatusOf(wrong);
        Assert.Contains(
            $"{wrong.Id} has diverged: at index {status.ComparedIndex} ", status.Problems.Single());
        Assert.True(Repair(wrong).Comparison.AreEqual);
        _story.EndsWell();
    }

    [Fact]
    public void The_verdict_and_the_repair_survive_a_power_loss()
    {
        var wrong = Outvoted(_story.Followers[0]);

        Restart(wrong);
        Assert.Equal(ReplicaState.Outvoted, StatusOf(wrong).Replica);
        Assert.Contains(
            "diverged", Ask<SnapshotTaken>(wrong, new TakeSnapshot(World.Cluster, World.Group)).Problem);

        Assert.Equal("", Repair(wrong).Problem);
        Restart(wrong);
        Assert.Equal(ReplicaState.Equal, StatusOf(wrong).Replica);
    }

    [Fact]
    public void A_wrong_snapshot_is_found_soon_after_it_is_restored()
    {
        var wrong = _story.Followers[0];
        wrong.Corrupt();
        _story.Puts("ann", "k", times: 50);
        Assert.False(wrong.IsOutvoted);

        Restart(wrong);

        Assert.True(wrong.IsOutvoted);
    }

    [Fact]
    public void An_outvoted_server_with_the_only_complete_log_passes_it_on()
    {
        var (leader, behind, wrong) = (_story.Leader, _story.Followers[0], Outvoted(_story.Followers[1]));
        behind.Kill("for a while");
        _story.Puts("ann", "k");

        leader.Kill("for good");
        behind.Start();

        _story.RunUntil(() => World.Leader == behind, "the intact server leads");
        _story.Puts("ann", "k");
        Assert.Equal("", Repair(wrong).Problem);
        _story.EndsWell();
    }

    [Fact]
    public void An_outvoted_server_sends_no_snapshot_even_if_the_cluster_has_to_wait()
    {
        var (leader, behind, wrong) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        behind.Kill("for long");
        wrong.Corrupt();
        _story.Puts("ann", "k", times: 130);
        Ask<ReplicasVerified>(leader, Request(null));
        leader.Ask(Request(wrong, force: true), _ => { });
        _story.RunUntil(() => wrong.IsOutvoted, "the operator overrules it");

        leader.Kill("before the repair");
        behind.Start();
        _story.RunFor(8 * Story.Second);

        Assert.Same(wrong, World.Leader);
        Assert.False(behind.Memory!.IsCorrupt);
        leader.Start();
        _story.RunUntil(() => World.Leader == leader, "the intact server leads");
    }

    [Fact]
    public void A_wrong_leader_and_a_copy_of_its_snapshot_do_not_outvote_the_server_that_is_right()
    {
        var (wrong, copy, right) = (_story.Leader, _story.Followers[0], _story.Followers[1]);
        copy.Kill("for long");
        wrong.Corrupt();
        _story.Puts("ann", "k", times: 130);

        Restart(copy);

        Assert.True(copy.Memory!.IsCorrupt);
        Assert.All(World.Servers, server => Assert.Equal(ReplicaState.Differs, StatusOf(server).Replica));
        Assert.Contains("do not prove", Repair(right).Problem);
    }

    [Fact]
    public void The_last_servers_with_the_right_state_cannot_be_removed()
    {
        var (leader, right) = (_story.Leader, _story.Followers[0]);
        Outvoted(_story.Followers[1]);
        MemberChange[] both = [new MemberChange.Remove(leader.Id), new MemberChange.Remove(right.Id)];

        var answer =
            Ask<MembersNotChanged>(leader, new ChangeMembership(World.Cluster, World.Group, 1, both));

        Assert.Equal(MembershipRefusal.NoVoterLeft, answer.Reason);
    }

    [Fact]
    public void A_repair_ends_although_a_server_joins_while_the_snapshot_is_on_its_way()
    {
        var (leader, wrong) = (_story.Leader, Outvoted(_story.Followers[0]));
        _story.Puts("ann", Enumerable.Range(0, 20).Select(key => $"k{key}"));
        wrong.SnapshotDisk.Faults.IsFull = true;
        leader.Ask(Request(wrong), _ => { });
        _story.RunFor(Story.Second);

        var joiner = World.AddServer();
        var joins = new MemberChange.Add(new Member(joiner.Id, joiner.Addresses[0], MemberRole.Replica));
        Ask<MembersChanged>(leader, new ChangeMembership(World.Cluster, World.Group, 1, [joins]));
        _story.RunFor(Story.Second);
        wrong.SnapshotDisk.Faults.Heal();

        _story.RunUntil(() => !wrong.Memory!.IsCorrupt, "it is repaired");
    }

    // Only the old voters have the right state, and a transfer of leadership can only go to a new one.
    [Fact]
    public void An_outvoted_leader_steps_down_if_all_new_voters_wait_for_a_snapshot()
    {
        var (wrong, old) = (_story.Leader, _story.Followers);
        _story.Puts("ann", "k", times: 130);
        SimulatedServer[] joiners = [World.AddServer(), World.AddServer()];
        foreach (var joiner in joiners)
        {
            joiner.Start();
            _story.RunFor(Story.Second / 10);
            joiner.SnapshotDisk.Faults.IsFull = true;
            var joins = new MemberChange.Add(new Member(joiner.Id, joiner.Addresses[0], MemberRole.Learner));
            Ask<MembersChanged>(wrong, new ChangeMembership(World.Cluster, World.Group, 1, [joins]));
            _story.RunFor(Story.Second);
        }

        // The leader would refuse such voters, unless they are silent and get new addresses.
        foreach (var joiner in joiners) World.Network.CutBothWays(wrong.Name, joiner.Name);
        _story.RunFor(3 * Story.Second);
        foreach (var joiner in joiners)
            joiner.Addresses = [joiner.Addresses[0], World.AddressAt($"{joiner.Name}-1")];
        MemberChange[] replace =
        [
            .. joiners.Select(one => new MemberChange.SetAddress(one.Id, one.Addresses[1])),
            .. joiners.Select(one => new MemberChange.SetRole(one.Id, MemberRole.Voter)),
            .. old.Select(one => new MemberChange.Remove(one.Id)),
        ];
        wrong.Corrupt();
        wrong.Ask(Request(null), _ => { });
        _story.RunUntil(() => wrong.IsOutvoted, "it is outvoted", within: 31 * Story.Second);

        wrong.Ask(new ChangeMembership(World.Cluster, World.Group, 1, replace), _ => { });
        _story.RunFor(Story.Second / 1000);
        World.Network.MendAll();
        _story.RunFor(Story.Second / 10);
        foreach (var joiner in joiners) joiner.SnapshotDisk.Faults.Heal();

        _story.RunUntil(() => joiners.Contains(World.Leader), "a new voter leads");
        _story.Puts("ann", "k");
    }

    private SimulatedServer Outvoted(SimulatedServer server)
    {
        server.Corrupt();
        Ask<ReplicasVerified>(_story.Leader, Request(null));
        _story.RunFor(Story.Second / 10);
        Assert.True(server.IsOutvoted);
        return server;
    }

    private void Restart(SimulatedServer server)
    {
        server.LosePower("for a moment");
        server.Start();
        _story.RunFor(3 * Story.Second);
    }

    private VerifyReplicas Request(SimulatedServer? repair, bool force = false) =>
        new(World.Cluster, World.Group, repair?.Id, force);

    private ReplicasVerified Repair(SimulatedServer server) =>
        Ask<ReplicasVerified>(_story.Leader, Request(server));

    private ServerStatus StatusOf(SimulatedServer server) =>
        Ask<ServerStatus>(server, new AskStatus(World.Cluster, World.Group));

    private T Ask<T>(SimulatedServer server, object request)
    {
        object? answer = null;
        server.Ask(request, given => answer = given);
        _story.RunUntil(() => answer is not null, $"{server.Id} answers");
        return Assert.IsType<T>(answer);
    }
}
