using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Watches of the whole store: each user gets every revision, once and in order.</summary>
public sealed class Watches
{
    [Theory, Numbers(1, 2)]
    public void Watches_survive_leaders_installed_snapshots_and_connections(int seed)
    {
        var story = Story.WithServers(3, (ulong)seed);

        var watchers = Watch(story);

        Assert.All(watchers, watcher => Assert.Equal(WatchingUser.AllOf(story.Leader), watcher.Seen));
    }

    [Fact]
    public void A_server_that_skips_what_a_snapshot_has_brought_is_found()
    {
        var story = Story.WithServers(3, seed: 1, new SkipsInstalled());

        var watchers = Watch(story);

        Assert.Contains(watchers, watcher => !watcher.Seen.SequenceEqual(WatchingUser.AllOf(story.Leader)));
    }

    private static List<WatchingUser> Watch(Story story)
    {
        var world = story.World;
        string[] keys = ["a", "b", "c", "d", "e"];
        string[] names = ["ann", "bob", "cho", "dan", "eli", "fay"];
        var watchers = names.Select(name => new WatchingUser(world, world.AddClient(name, Settings.ReadFrom.Any))).ToList();
        foreach (var watcher in watchers) watcher.Watch();
        story.RunFor(2 * Story.Second);   // Until all of them know all servers.
        for (var round = 0; round < 4; round++) story.Puts("writer", keys);

        // The follower misses more than a snapshot has, so it gets one. The users miss the same changes.
        story.RunFor(Story.Second);
        var follower = story.Followers[0];
        story.Isolate(follower);
        foreach (var name in names) story.CutsOff(name);
        for (var round = 0; round < 70; round++)
        {
            story.EachCallsPut(keys);
            story.RunUntil(() => keys.All(key => !story.User(key).IsWaiting), "all puts have ended");
        }

        world.Network.MendAll();
        foreach (var name in names) story.CutsOff(name);
        story.RunUntil(() => follower.Applied == world.Machines.CommandsApplied, "the follower has caught up");
        world.Network.MendAll();
        foreach (var other in world.Servers.Except([follower])) world.Network.CutBothWays(other.Name, "fay");
        story.RunFor(15 * Story.Second);   // Until the users have continued, and Fay at the follower.
        world.Network.MendAll();

        var leader = story.Leader;
        leader.Kill("with the watches that wait there");
        story.CutsOff("ann");
        for (var round = 0; round < 4; round++) story.Puts("writer", keys);
        world.Network.MendAll();
        leader.Start();

        story.EndsWell();
        var last = RevisionOf(story.Leader);
        story.RunUntil(() => watchers.All(watcher => watcher.Through >= last), "all users have seen the end", within: 30 * Story.Second);
        return watchers;
    }

    private static long RevisionOf(SimulatedServer server) =>
        ReplyReader.Watch(server.Query(Request.Watching(new(new WatchQuery(KeyRange.All), new(-1)))))!.Next.After;

    /// <summary>After a snapshot was installed, watches continue with its revision.</summary>
    private sealed class SkipsInstalled : Breakage
    {
        public override IStateMachine Machine(IStateMachine machine) => new Skipping(machine);

        private sealed class Skipping(IStateMachine machine) : MachineDecorator(machine)
        {
            private WatchCursor _installed;

            public override void Restore(Stream snapshot)
            {
                base.Restore(snapshot);
                _installed = new WatchCursor(ReplyReader.StoreStatus(Query(Request.Status()))!.Revision);
            }

            public override ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => base.BeginPoll(
                Request.TryDecode(query.Span, out var request) && request.Watch.Cursor.After < _installed.After
                    ? Request.Watching(request.Watch with { Cursor = _installed })
                    : query,
                wake);
        }
    }
}
