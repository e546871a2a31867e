using Akka.Actor;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>What linearizable reads at followers cost, in messages between the servers.</summary>
public sealed class ReadsAtFollowers
{
    private const int Reads = 20;

    [Theory]
    [InlineData(3, 0)]
    [InlineData(5, Reads)]
    public void A_read_takes_one_round_trip_and_no_round_among_three_servers(int servers, int rounds)
    {
        var wire = new PeerMessages();
        var story = Story.WithServers(servers, breakage: wire);
        var client = story.World.AddClient("ann", ReadFrom.Any);
        var ann = new KeyValueUser(story.World, story.History, client, process: 99);
        story.Puts("writer", "k");
        Gets(story, ann);
        story.World.Network.CutBothWays(story.Leader.Name, "ann");
        Testing.Repeat.Times(servers, _ => Gets(story, ann));   // The client gives up the leader.
        story.RunFor(Story.Second / 4);
        var before = wire.Arrived.OfType<AppendEntries>().Max(append => append.Round);
        wire.Arrived.Clear();

        Testing.Repeat.Times(Reads, _ => Gets(story, ann));

        Assert.Equal(Reads, wire.Arrived.OfType<AskReadIndex>().Count());
        Assert.Equal(Reads, wire.Arrived.OfType<ReadIndexReply>().Count());
        Assert.Equal(rounds, wire.Arrived.OfType<AppendEntries>().Where(append => append.Round > before)
            .DistinctBy(append => append.Round).Count());
        story.EndsWell();
    }

    private static void Gets(Story story, KeyValueUser user)
    {
        user.Get("k");
        story.RunUntil(() => !user.IsWaiting, "the user hears of the get");
    }

    private sealed class PeerMessages : Breakage
    {
        public List<IPeerMessage> Arrived { get; } = [];

        public override object Arriving(
            World world, Host to, object message, IActorRef receiver, IActorRef sender)
        {
            if (message is IPeerMessage peer) Arrived.Add(peer);
            return message;
        }
    }
}
