using RaftAkka.Client;
using RaftAkka.Cluster.Groups;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Groups;

public sealed class ClockCheckTests
{
    private static readonly ClusterStatus BeaIsAhead = new(new ServerId("ann"), new Term(1), HasQuorum: true,
    [
        Server("ann"),
        Server("bea") with { ClockNote = "Its clock is ahead." },
        Server("cleo") with { Note = "It does not hear the leader." },
    ]);

    [Theory, InlineData("ann"), InlineData("bea")]
    public async Task A_wrong_clock_degrades_its_node_and_that_of_the_leader(string node)
    {
        var problem = Assert.Single(await ProblemsOfAsync(node, Task.FromResult(BeaIsAhead)));

        Assert.Equal(ProblemSeverity.Degraded, problem.Severity);
        Assert.Equal("The server bea: Its clock is ahead.", problem.Text);
    }

    [Theory, InlineData("ann"), InlineData("bea")]
    public async Task That_also_holds_for_servers_that_have_been_replaced(string node)
    {
        var status = new ClusterStatus(new ServerId("ann.gen2"), new Term(1), HasQuorum: true,
            [Server("ann.gen2"), Server("bea.gen3") with { ClockNote = "Its clock is ahead." }]);

        Assert.Single(await ProblemsOfAsync(node, Task.FromResult(status)));
    }

    [Fact]
    public async Task A_follower_that_agrees_with_the_leader_stays_healthy() =>
        Assert.Empty(await ProblemsOfAsync("cleo", Task.FromResult(BeaIsAhead)));

    [Fact]
    public async Task Without_a_status_nothing_is_said_about_clocks()
    {
        var stopped = Task.FromException<ClusterStatus>(new QueryFailedException("The client is stopped."));

        Assert.Empty(await ProblemsOfAsync("bea", stopped));
    }

    private static MemberStatus Server(string id) => new(new ServerId(id), $"{id}:4051", null, null);

    private static Task<IEnumerable<Problem>> ProblemsOfAsync(string node, Task<ClusterStatus> status) =>
        new ClockCheck(new ServerId(node), (_, _) => status).FindProblemsAsync(CancellationToken.None);
}
