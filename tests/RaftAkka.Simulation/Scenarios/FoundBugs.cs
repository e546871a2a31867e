using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Simulation.Cli;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// Bugs that seeds found in this code. A seed's run changes with the code, so each bug is a story with named
/// events: here, or in RaftAkka.Tests if one server or client shows it.
/// </summary>
public sealed class FoundBugs
{
    private static readonly string First = SegmentHeader.NameOf(1);
    private static readonly string Second = SegmentHeader.NameOf(2);

    // The follower restarted in the old term, so the old leader could replace entries that the new one considered matched.
    [Fact]
    public void Entries_are_not_acknowledged_before_the_new_term_is_on_disk()
    {
        var story = Story.WithServers(5);
        story.Puts("ann", "k");
        var follower = story.Followers[0];
        story.RunUntil(() => follower.Applied == story.World.Machines.CommandsApplied, "it has what the others have");

        // Another leader is elected without it, and that leader's first entry does not reach it.
        story.Isolate(follower);
        var old = story.Leader;
        old.Kill("for an election");
        story.RunUntil(() => story.World.Leader is { } leader && leader != old, "another server leads");
        var term = story.World.Protocol[story.Leader.Id].State.Term;
        story.RunFor(Story.Second / 20);

        // The follower gets a heartbeat, and loses its power in the two seconds before the new term is durable.
        follower.Disk.Faults.SlowedBy = 2 * Story.Second;
        follower.Disk.Faults.CrashMode = CrashMode.LoseUnsynced;
        story.World.Network.MendAll();
        story.RunUntil(() => story.World.Protocol[follower.Id].State.Term == term, "it hears of the term");
        story.RunFor(Story.Second);
        Assert.True(story.World.Protocol[follower.Id].PromisedIn < term);
        follower.LosePower("before the term is on its disk");

        follower.Disk.Faults.SlowedBy = TimeSpan.Zero;
        story.EndsWell();
    }

    // The candidate asked again just after a voter's sync, which ended that voter's back-off. It campaigned
    // while the last vote was still being written, and deposed the winner. SlowClusterTests has the story.
    [Fact]
    public void A_slow_cluster_keeps_the_leader_that_had_to_ask_again_for_its_votes()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(["--workload", "slow", "--seeds", "785976948"], output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
    }

    // A removed server passed on the leader's members. The leader lost that entry in a power cut, and the
    // check then took those members for invented.
    [Fact]
    public void A_removed_server_may_pass_on_members_that_the_leader_loses_later()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(["--seeds", "1799528819777..1799528819777"], output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
    }

    // A volume was rolled back to before its server's repair. The old id then counted the pre-votes that its
    // successor had asked for.
    [Fact]
    public void A_server_does_not_campaign_with_the_pre_votes_of_another_generation()
    {
        var output = new StringWriter();

        var exit = SimulateCommand.Run(
            ["--seeds", "1799588434981..1799588434981", "--steps", "20000", "--workload", "healing"],
            output, output);

        Assert.True(exit == SimulateCommand.Held, output.ToString());
    }

    // Seed 1799519016474: the read for a lagging voter waited behind the leader's sync. Nothing committed
    // until the leader gave up its disk after 7 s.
    [Fact]
    public void A_leader_transfers_leadership_soon_if_its_majority_waits_for_reads_from_its_stalled_disk()
    {
        var (story, leader) = WithLaggingVoter(servers: 3);
        leader.Disk.Faults.SlowedBy = 6 * Story.Second;

        PutWhileTheVoterReturns(story, within: 2 * Story.Second);

        Assert.NotEqual(leader, story.Leader);
        leader.Disk.Faults.SlowedBy = TimeSpan.Zero;
        story.EndsWell();
    }

    [Fact]
    public void A_leader_with_a_stalled_disk_keeps_leading_if_its_majority_needs_no_reads()
    {
        var (story, leader) = WithLaggingVoter(servers: 5);
        leader.Disk.Faults.SlowedBy = 3 * Story.Second;

        PutWhileTheVoterReturns(story, within: Story.Second);
        story.Puts("ann", "k", times: 20, pause: Story.Second / 20);

        Assert.Equal(leader, story.Leader);
    }

    [Fact]
    public void A_leader_keeps_leading_if_its_majority_waits_for_reads_from_a_disk_that_is_always_slow()
    {
        var (story, leader) = WithLaggingVoter(servers: 3);
        leader.Disk.Faults.SlowedBy = Story.Second;
        story.Puts("ann", "k", times: 3);

        PutWhileTheVoterReturns(story, within: 5 * Story.Second);

        Assert.Equal(leader, story.Leader);
    }

    // The seal promises a next segment. Without that, no start was possible ever after.
    [Fact]
    public void Recovery_seals_a_segment_only_after_the_next_ones_name_is_durable()
    {
        var (story, server) = Alone();
        server.Host!.CrashWhen((step, name) => (step, name) == ("renamed", Second), server.Kill);
        PutUntilItStops(story, server);
        Assert.False(server.Disk.DurableFiles.ContainsKey(Second));

        // The new process sees the name, which only the kernel knows so far, and gets as far as the seal.
        server.Start();
        server.Host!.CrashWhen((step, name) => (step, name) == ("synced", First), server.LosePower);
        story.RunUntil(() => !server.IsUp, "it seals the first segment");

        story.EndsWell();
    }

    // The log does not sync a mark, but the next header's end offset includes it.
    [Fact]
    public void A_mark_is_on_disk_before_the_next_segments_header_relies_on_it()
    {
        var (story, server) = Alone();
        server.Host!.CrashWhen(
            (step, _) => step == "synced directory" && server.Disk.DurableFiles.ContainsKey(Second), server.LosePower);

        // One after another: each is followed by its mark, and one of the marks by a new segment.
        PutUntilItStops(story, server);

        story.EndsWell();
    }

    // Only one of the client's known servers remained, and it always named a leader without an address.
    [Fact]
    public void A_client_that_reaches_only_a_wiped_server_learns_the_members_from_it()
    {
        var story = Story.WithServers(3);
        story.Puts("last", "k");
        var wiped = story.Followers[0];
        Replace(story, [.. story.World.Servers.Where(server => server != wiped)]);
        wiped.Kill("to lose its disks");
        wiped.Disk.Wipe();
        wiped.SnapshotDisk.Wipe();
        story.World.Protocol.OnWiped(wiped.Id);

        // All members that it knew are gone, and it trusts no others: its operator writes the current members.
        wiped.Named = [.. story.World.Protocol.Members.Servers.Select(
            member => new MemberAddress(member.Id, story.World[member.Id].Addresses[^1]))];
        wiped.Start();

        story.Puts("ann", "k");   // Ann's file names the three servers of the beginning.

        wiped.TakeAway();
        story.EndsWell();
    }

    // The client had replaced its addresses by those from a lagging server, which then disappeared too.
    [Fact]
    public void A_client_with_only_outdated_members_returns_to_former_addresses()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        story.Puts("last", "k");
        var away = story.Followers[0];
        var cluster = Replace(story, [.. story.World.Servers.Where(server => server != away)], away);
        story.Puts("ann", "k");
        story.Puts("last", "k");
        Story.Kills(cluster, "in a blackout");
        story.User("ann").Put("k");
        story.RunUntil(() => !story.User("ann").IsWaiting, "nobody can take the command", 30 * Story.Second);

        away.TakeAway();
        Story.Starts(cluster);

        story.Puts("ann", "k");
        story.EndsWell();
    }

    /// <summary>New servers take the place of others, one after the other.</summary>
    /// <param name="story">The story.</param>
    /// <param name="goes">The servers to remove.</param>
    /// <param name="away">A server that misses the changes.</param>
    private static List<SimulatedServer> Replace(Story story, SimulatedServer[] goes, SimulatedServer? away = null)
    {
        var came = new List<SimulatedServer>();
        foreach (var server in goes)
        {
            var next = story.World.AddServer();
            if (away is not null) story.Isolate(away);
            next.Start();
            Change(story, new MemberChange.Add(new(next.Id, next.Addresses[0], MemberRole.Learner)));
            story.RunUntil(() => story.World.Protocol.Members.IsVoter(next.Id), $"{next.Name} has caught up");
            Change(story, new MemberChange.Remove(server.Id));
            server.TakeAway();
            came.Add(next);
        }

        return came;
    }

    private static void Change(Story story, MemberChange change)
    {
        object? answer = null;
        for (var attempt = 0; attempt < 20 && answer is not MembersChanged; attempt++)
        {
            story.Leader.Ask(new ChangeMembership(story.World.Cluster, story.World.Group, 1, [change]), given => answer = given);
            story.RunFor(Story.Second / 5);
        }

        Assert.IsType<MembersChanged>(answer);
    }

    // An isolated voter lacks entries that have left the leader's cache.
    private static (Story Story, SimulatedServer Leader) WithLaggingVoter(int servers)
    {
        var story = new Story(servers, node: new WorldSettings().Node with { CacheBytesMax = 1 });
        story.World.StartServers();
        story.Isolate(story.Followers[0]);
        story.Puts("ann", "k", times: 5);
        return (story, story.Leader);
    }

    private static void PutWhileTheVoterReturns(Story story, TimeSpan within)
    {
        story.User("ann").Put("k");
        story.RunFor(Story.Second / 10);
        story.World.Network.MendAll();
        story.RunUntil(() => !story.User("ann").IsWaiting, "ann hears of the put", within);
    }

    private static (Story Story, SimulatedServer Server) Alone()
    {
        var tiny = new WorldSettings().Node with { SegmentBytes = 4 * 1024 };
        var story = new Story(servers: 1, node: tiny);
        story.Start(1);
        story.World[1].Disk.Faults.CrashMode = CrashMode.LoseUnsynced;
        return (story, story.World[1]);
    }

    private static void PutUntilItStops(Story story, SimulatedServer server)
    {
        var ann = story.User("ann");
        while (server.IsUp)
        {
            ann.Put("k");
            story.RunUntil(() => !server.IsUp || !ann.IsWaiting, "the put ends, or the server");
        }
    }
}
