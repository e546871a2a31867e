using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

public sealed class LeaderElections
{
    // The winning votes, the server's own durable vote, and early commands of clients all wait in its mailbox. The seed
    // decides their order.
    [Theory, Numbers(1, 20)]
    public void Commands_that_arrive_during_an_election_reach_the_new_leader(int seed)
    {
        string[] users = ["ann", "bea", "cid", "dan"];
        var story = Story.WithServers(3, (ulong)seed);
        story.EachPuts(users);
        var followers = story.Followers;
        story.Leader.Kill("for an election");
        story.EachCallsPut(users);

        story.RunUntil(() => followers.Any(VotesForItself), "a follower campaigns");
        var candidate = followers.First(VotesForItself);
        candidate.Host!.Pause();
        story.RunFor(Story.Second / 5);
        candidate.Host.Resume();

        story.RunUntil(() => users.All(user => !story.User(user).IsWaiting), "all hear of their puts");
        Assert.All(users, user => Assert.Equal(Outcome.Known, story.User(user).LastOutcome));
        story.EndsWell();

        bool VotesForItself(SimulatedServer server) => story.World.Protocol[server.Id].State.Vote == server.Id;
    }
}
