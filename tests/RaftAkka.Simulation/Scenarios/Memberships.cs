using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Members change, and leadership is transferred, while servers fail.</summary>
public sealed class Memberships
{
    [Fact]
    public void A_new_leader_completes_the_joint_configuration_of_a_dead_one()
    {
        var story = Serving(5);
        var leader = story.Leader;
        var goes = story.Followers[0];
        leader.Ask(Asks(new MemberChange.Remove(goes.Id)), _ => { });
        story.RunUntil(() => HaveJoint(story, atLeast: 3), "the joint configuration is on a majority");
        leader.Kill("half-way through a change");

        story.RunUntil(() => story.World.Protocol.Members is { IsJoint: false, Members.Length: 4 }, "the change is over");
        goes.TakeAway();
        story.EndsWell();
    }

    [Fact]
    public void A_leader_that_removes_itself_is_replaced_at_once()
    {
        var story = Serving(3);
        var leader = story.Leader;
        var answers = new List<object>();
        leader.Ask(Asks(new MemberChange.Remove(leader.Id)), answers.Add);

        story.RunUntil(() => answers.Count > 0, "the change is made");
        Assert.IsType<MembersChanged>(Assert.Single(answers));
        story.RunUntil(() => story.World.Leader is { } next && next != leader, "another one leads", Story.Second / 4);
        leader.TakeAway();
        story.EndsWell();
    }

    [Fact]
    public void In_a_partition_only_the_leader_with_a_majority_changes_members()
    {
        var story = Serving(5);
        var (old, friend) = (story.Leader, story.Followers[0]);
        var others = story.World.Servers.Where(server => server != old && server != friend).ToArray();
        story.World.Network.Split([old.Name, friend.Name], [.. others.Select(server => server.Name)]);
        old.Ask(Asks(new MemberChange.Remove(others[0].Id)), _ => { });
        story.RunUntil(() => story.World.Leader is { } leader && others.Contains(leader), "the larger side elects");

        var answers = new List<object>();
        story.RunUntil(() => Ask(), "the larger side changes members");
        story.RunFor(Story.Second);
        Assert.Null(story.World.Protocol.Members.Find(friend.Id));
        Assert.NotNull(story.World.Protocol.Members.Find(others[0].Id));
        friend.TakeAway();
        story.EndsWell();

        bool Ask()
        {
            if (answers.LastOrDefault() is MembersChanged) return true;
            if (answers.LastOrDefault() is MembersNotChanged or null)
            {
                answers.Clear();
                answers.Add("asked");
                story.World.Leader?.Ask(Asks(new MemberChange.Remove(friend.Id)), answers.Add);
            }

            return false;
        }
    }

    [Fact]
    public void A_leadership_transfer_to_a_dead_server_fails_and_the_leader_continues()
    {
        var story = Serving(3);
        var (leader, target) = (story.Leader, story.Followers[0]);
        target.Kill("before the transfer");
        var answers = new List<object>();

        leader.Ask(new TransferLeadership(story.World.Cluster, story.World.Group, 1, target.Id), answers.Add);
        story.User("bea").Put("k");
        story.RunUntil(() => !story.User("bea").IsWaiting, "writes go on", Story.Second / 10);
        story.RunUntil(() => answers.Count > 0, "the leader gives up", 0.4 * Story.Second);

        Assert.IsType<LeadershipNotTransferred>(Assert.Single(answers));
        Assert.Equal((Outcome.Known, leader), (story.User("bea").LastOutcome, story.Leader));
        story.EndsWell();
    }

    [Fact]
    public void A_leadership_transfer_loses_no_write_and_elects_once()
    {
        var story = Serving(3);
        var (leader, target) = (story.Leader, story.Followers[0]);
        var elections = story.World.Protocol.Elections;

        story.User("bea").Put("k");
        leader.Ask(new TransferLeadership(story.World.Cluster, story.World.Group, 1, target.Id), _ => { });
        story.RunUntil(() => story.World.Leader == target, "the target leads", Story.Second / 10);
        story.RunUntil(() => !story.User("bea").IsWaiting, "the write is done");

        Assert.Equal(Outcome.Known, story.User("bea").LastOutcome);
        Assert.Equal(elections + 1, story.World.Protocol.Elections);
        story.EndsWell();
    }

    [Fact]
    public void A_replica_never_leads_even_if_all_others_are_down()
    {
        var story = Serving(3);
        var replica = story.World.AddServer();
        replica.Start();
        story.Leader.Ask(Asks(new MemberChange.Add(new Member(replica.Id, replica.Addresses[0], MemberRole.Replica))), _ => { });
        story.RunUntil(() => story.World.Protocol.Members.Find(replica.Id) is not null, "it is a member");
        story.Puts("ann", "k");
        story.RunUntil(() => replica.Applied == story.World.Machines.CommandsApplied, "it has what the others have");

        Story.Kills(story.World.Servers.Where(server => server != replica), "to leave the replica alone");
        story.RunFor(10 * Story.Second);

        Assert.NotEqual(replica, story.World.Leader);
        story.EndsWell();
    }

    // The only remaining voter lacks the new configuration, and the servers that have it no longer vote.
    [Fact]
    public void Servers_that_a_change_removes_can_still_complete_it()
    {
        var story = Serving(3);
        var leader = story.Leader;
        var (goes, stays) = (story.Followers[0], story.Followers[1]);
        leader.Ask(Asks(new MemberChange.Remove(leader.Id), new MemberChange.Remove(goes.Id)), _ => { });
        story.RunUntil(() => HaveJoint(story, atLeast: 3), "all have the joint configuration");
        story.World.Network.Cut(leader.Name, stays.Name);   // Its messages still reach the leader.
        story.World.Network.Cut(goes.Name, stays.Name);
        story.RunUntil(() => story.World.Protocol.MembersOf(goes.Id) is { IsJoint: false, Members.Length: 1 }, "it is left");
        leader.Kill("before the voter that is left has heard");
        story.World.Network.MendAll();
        Assert.True(story.World.Protocol.MembersOf(stays.Id).IsJoint);

        story.RunUntil(() => story.World.Protocol.Members is { IsJoint: false, Members.Length: 1 }, "the change is over");
        leader.TakeAway();
        goes.TakeAway();
        story.EndsWell();
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    public void Beside_a_lost_server_only_that_one_can_be_removed(bool removesLeader, bool returnsEmpty)
    {
        var story = Serving(3);
        var (leader, running, lost) = (story.Leader, story.Followers[0], story.Followers[1]);
        lost.Kill("with its disks");
        lost.Disk.Wipe();
        lost.SnapshotDisk.Wipe();
        story.World.Protocol.OnWiped(lost.Id);
        if (returnsEmpty) lost.Start();
        story.RunFor(3 * Story.Second);

        var wrong = new MemberChange.Remove(removesLeader ? leader.Id : running.Id);
        var refused = Assert.IsType<MembersNotChanged>(AnswerTo(story, wrong));

        Assert.Equal(MembershipRefusal.NoQuorumLeft, refused.Reason);
        Assert.Contains($"nothing: {lost.Id}.", refused.Facts, StringComparison.Ordinal);
        story.Puts("ann", "k");
        Assert.IsType<MembersChanged>(AnswerTo(story, new MemberChange.Remove(lost.Id)));
        lost.TakeAway();
        story.EndsWell();
    }

    [Fact]
    public void A_replica_that_is_down_does_not_become_the_voter_that_a_majority_needs()
    {
        var story = Serving(3);
        story.Followers[0].Kill("so that a fourth voter is needed");
        var replica = story.World.AddServer();
        replica.Start();
        AnswerTo(story, new MemberChange.Add(new(replica.Id, replica.Addresses[0], MemberRole.Replica)));
        story.RunFor(Story.Second);
        replica.Kill("before its promotion");
        story.RunFor(3 * Story.Second);

        var answer = AnswerTo(story, new MemberChange.SetRole(replica.Id, MemberRole.Voter));

        Assert.Equal(MembershipRefusal.NoQuorumLeft, Assert.IsType<MembersNotChanged>(answer).Reason);
        story.EndsWell();
    }

    [Fact]
    public void A_new_leader_does_not_count_on_its_dead_predecessor()
    {
        var story = Serving(3);
        var dead = story.Leader;
        dead.Kill("just before the change");
        var other = story.Followers.Single(server => server != dead);

        MembershipRefusal? reason;
        do
        {
            var answer = AnswerTo(story, new MemberChange.Remove(other.Id));
            reason = Assert.IsType<MembersNotChanged>(answer).Reason;
        }
        while (reason == MembershipRefusal.NoOwnTermCommit);

        Assert.Equal(MembershipRefusal.NoQuorumLeft, reason);
        story.EndsWell();
    }

    [Fact]
    public void A_new_leader_does_not_count_on_a_voter_without_room_for_its_snapshot()
    {
        var story = Serving(3);
        var (first, second, full) = (story.Leader, story.Followers[0], story.Followers[1]);
        story.Isolate(full);
        story.RunFor(Story.Second);
        story.Puts("ann", "k", times: 130);
        full.SnapshotDisk.Faults.IsFull = true;
        story.World.Network.MendAll();
        first.Ask(new TransferLeadership(story.World.Cluster, story.World.Group, 1, second.Id), _ => { });
        story.RunFor(Story.Second);

        var answer = AnswerTo(story, new MemberChange.Remove(first.Id));

        Assert.Equal(MembershipRefusal.NoQuorumLeft, Assert.IsType<MembersNotChanged>(answer).Reason);
        story.Puts("ann", "k");
        full.SnapshotDisk.Faults.Heal();
        story.RunFor(2 * Story.Second);
        Assert.IsType<MembersChanged>(AnswerTo(story, new MemberChange.Remove(first.Id)));
    }

    [Theory, InlineData(0), InlineData(1000)]
    public void A_transfer_and_a_removal_succeed_while_writes_never_pause(int syncMilliseconds)
    {
        var story = Serving(3);
        var (first, second) = (story.Leader, story.Followers[0]);
        foreach (var server in story.World.Servers)
            server.Disk.Faults.SlowedBy = TimeSpan.FromMilliseconds(syncMilliseconds);
        var answers = new List<object>();
        WriteUntil(() => first.Applied > 30, "the load is steady");

        first.Ask(new TransferLeadership(story.World.Cluster, story.World.Group, 1, second.Id), answers.Add);
        WriteUntil(() => story.World.Leader == second, "the target leads");
        var applied = second.Applied;
        WriteUntil(() => second.Applied > applied + 10, "it serves");
        second.Ask(Asks(new MemberChange.Remove(first.Id)), answers.Add);
        WriteUntil(() => answers.Count == 2, "it answers");

        // A slow disk counts as stalled now and then. The client repeats its request, as this loop does.
        var deadline = story.World.Loop.Now + (10 * TimeSpan.FromMilliseconds(syncMilliseconds));
        while (answers[^1] is MembersNotChanged { Reason: MembershipRefusal.NoQuorumLeft }
            && story.World.Loop.Now < deadline)
        {
            var next = story.World.Loop.Now + (Story.Second / 20);
            answers.Clear();
            second.Ask(Asks(new MemberChange.Remove(first.Id)), answers.Add);
            WriteUntil(() => answers.Count > 0 && story.World.Loop.Now >= next, "it answers again");
        }

        Assert.IsType<MembersChanged>(answers[^1]);

        void WriteUntil(Func<bool> condition, string what) => story.RunUntil(
            () =>
            {
                foreach (var name in (string[])["ann", "bea", "cid"])
                    if (!story.User(name).IsWaiting) story.User(name).Put(name);
                return condition();
            },
            what, within: Story.Second * (syncMilliseconds == 0 ? 1 : 60));
    }

    private static object AnswerTo(Story story, MemberChange change)
    {
        object? answer = null;
        story.Leader.Ask(Asks(change), given => answer = given);
        story.RunUntil(() => answer is not null, "the leader answers");
        return answer!;
    }

    private static Story Serving(int servers)
    {
        var story = Story.WithServers(servers);
        story.Puts("ann", "k");
        return story;
    }

    private static ChangeMembership Asks(params MemberChange[] changes) =>
        new(new ClusterId("simulated"), new GroupName("raft"), 1, changes);

    private static bool HaveJoint(Story story, int atLeast) =>
        story.World.Servers.Count(server => story.World.Protocol.MembersOf(server.Id).IsJoint) >= atLeast;
}
