using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Simulation.Workloads;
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

        // Users still reach the follower, and some wait there. It misses more than a snapshot has, so it gets one.
        story.RunFor(Story.Second);
        var follower = story.Followers[0];
        story.Isolate(follower);
        for (var round = 0; round < 70; round++)
        {
            story.EachCallsPut(keys);
            story.RunUntil(() => keys.All(key => !story.User(key).IsWaiting), "all puts have ended");
        }

        world.Network.MendAll();
        story.RunUntil(() => follower.Applied == world.Machines.CommandsApplied, "the follower has caught up");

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

    /// <summary>After a snapshot was installed, the watches that wait continue with its revision.</summary>
    private sealed class SkipsInstalled : Breakage
    {
        public override IStateMachine Machine(IStateMachine machine) => new Skipping(machine);

        private sealed class Skipping(IStateMachine machine) : IStateMachine, ILongPolling
        {
            private int _installed;

            public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => machine.Apply(command);

            public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

            public ISnapshotSource CaptureSnapshot() => machine.CaptureSnapshot();

            public void Restore(Stream snapshot)
            {
                _installed++;
                machine.Restore(snapshot);
            }

            public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) =>
                ((ILongPolling)machine).BeginPoll(query, wake) is { } poll ? new Poll(this, poll, _installed) : null;

            private sealed class Poll(Skipping machine, ILongPoll poll, int installed) : ILongPoll
            {
                public bool TryAnswer(out ReadOnlyMemory<byte> answer)
                {
                    if (machine._installed == installed) return poll.TryAnswer(out answer);

                    answer = Answer();
                    return true;
                }

                public ReadOnlyMemory<byte> Answer() => machine._installed == installed
                    ? poll.Answer()
                    : machine.Query(Request.Watching(new(new WatchQuery(KeyRange.All), new(-1))));

                public void Dispose() => poll.Dispose();
            }
        }
    }
}
