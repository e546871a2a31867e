using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The stories of <see cref="HealingGuards"/> against a second cluster.</summary>
internal static class FoundingGuards
{
    // The planted bug tells each server that the others found a cluster.
    public static void OnlyInitFounds(bool isPlanted)
    {
        var cluster = new HealingStory(discovers: true);
        var founders = cluster.World.Protocol.Members;
        if (isPlanted)
            cluster.Changes = message =>
                message is JoinAnswer answer
                    ? answer with { Standing = Standing.Founds, Members = founders }
                    : message;

        cluster.Waits(cluster.World[1], "run 'raftakka init --cluster");

        Assert.Null(cluster.World.Leader);
    }

    // The planted servers tell no founding id.
    public static void ClientRefuses(bool isPlanted)
    {
        var cluster = new HealingStory(discovers: true);
        var (world, story) = (cluster.World, cluster.Story);
        if (isPlanted)
            cluster.Changes = message => message switch
            {
                ClientConnected connected =>
                    connected with { View = connected.View with { Founding = null } },
                KeepAliveReply reply => reply with { View = reply.View with { Founding = null } },
                _ => message,
            };
        HealingWorkload.Found(world, world[1]);
        cluster.InUse();

        world.TearDown();
        world.SetUpAnew();
        world.StartServers();
        HealingWorkload.Found(world, world[1]);
        story.Puts("bea", "a");
        story.RunFor(10 * Story.Second);
        story.User("ann").Get("a");
        story.RunUntil(() => !story.User("ann").IsWaiting, "ann's call ends", within: 30 * Story.Second);

        Assert.NotEqual(Outcome.Known, story.User("ann").LastOutcome);
    }

    // One message comes from a later term of another cluster. The planted sender tells no founding id.
    public static void ServerIgnores(bool isPlanted)
    {
        var cluster = new HealingStory().InUse();
        var (other, terms) = (isPlanted ? FoundingId.None : new FoundingId(7), new List<Term>());
        cluster.Changes = message =>
        {
            if (message is not AppendEntries append) return message;

            terms.Add(append.Header.Term);
            return terms.Count > 1
                ? append
                : append with { Header = append.Header with { Term = new Term(50), Founding = other } };
        };

        cluster.Story.RunFor(3 * Story.Second);

        Assert.Single(terms.Distinct());
    }
}
