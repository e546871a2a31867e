using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// A watch leaves a server that gets no more changes. With stale reads, no read index shows that it has to.
/// </summary>
public sealed class StrandedWatches
{
    private readonly Story _story = Story.WithServers(3);

    // Seed 9100208. The server stays in its own term, and never hears who leads next.
    [Fact]
    public void A_watch_leaves_a_leader_that_has_removed_itself()
    {
        var (ann, old) = (Watcher(ReadFrom.Leader), _story.Leader);

        Remove(old);
        _story.RunUntil(() => _story.World.Leader != old, "it has stepped down");
        _story.Isolate(old);

        GetsTheNextChangeSoon(ann);
    }

    // Seed 9101808. The removal notice has the new term, but the server follows nobody.
    [Fact]
    public void A_watch_leaves_a_former_leader_that_hears_only_of_its_removal()
    {
        var (ann, old) = (Watcher(ReadFrom.Leader), _story.Leader);
        _story.Isolate(old);
        _story.RunUntil(() => _story.World.Leader is { } next && next != old, "another server leads");
        _story.Puts("writer", "a");

        Remove(old);
        _story.RunFor(Story.Second);
        _story.World.Network.MendAll();

        GetsTheNextChangeSoon(ann);
    }

    [Fact]
    public void A_watch_that_reads_from_all_servers_avoids_one_that_is_cut_off()
    {
        var ann = Watcher(ReadFrom.Any);

        _story.Isolate(_story.Followers[0]);

        Testing.Repeat.Times(6, _ => GetsTheNextChangeSoon(ann));
    }

    private WatchingUser Watcher(ReadFrom from)
    {
        var ann = new WatchingUser(_story.World, _story.World.AddClient("ann", from), ReadConsistency.Stale);
        ann.Watch();
        GetsTheNextChangeSoon(ann);
        return ann;
    }

    private void Remove(SimulatedServer server) => _story.Leader.Ask(
        new ChangeMembership(
            _story.World.Cluster, _story.World.Group, 1, [new MemberChange.Remove(server.Id)]),
        _ => { });

    private void GetsTheNextChangeSoon(WatchingUser user)
    {
        _story.RunFor(2 * Story.Second);
        _story.Puts("writer", "a");
        _story.RunFor(Story.Second / 4);
        Assert.Equal(WatchingUser.AllOf(_story.Leader), user.Seen);
    }
}
