using System.Diagnostics;
using Akka;
using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>A coordinator's write needs the answer of each member that it does not know to exit.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ExitingInstanceTests : InstancesTest
{
    [Fact]
    public async Task Shards_get_homes_while_the_coordinator_has_not_heard_of_an_exit()
    {
        // The lowest address leads Akka's cluster, so the second instance learns of its own exit first.
        var ports = FreePorts.Find(2).Order().ToList();
        var first = await StartReadyAsync(ports[1], "");
        await first.ClientOf<Usher>().ExecuteAsync("0", new ShowIn("ann"));
        var second = await StartReadyAsync(ports[0], LossyAdapter.Losing(LossyAdapter.Nothing));
        await AwaitMembersAsync(first, 2);
        var (older, younger) =
            (Akka.Cluster.Cluster.Get(first.System), Akka.Cluster.Cluster.Get(second.System));
        var exiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        CoordinatedShutdown.Get(second.System).AddTask(CoordinatedShutdown.PhaseClusterExiting, "test", () =>
        {
            exiting.SetResult();
            return Task.FromResult(Done.Instance);
        });

        LossyAdapter.MuteGossip(second.System);
        var leaving = Stopwatch.StartNew();
        older.Leave(younger.SelfAddress);
        await exiting.Task.WaitAsync(Patience.Limit);
        var answers = await Task.WhenAll(Enumerable.Range(1, 4)
            .Select(id => first.ClientOf<Usher>().ExecuteAsync($"{id}", new ShowIn("bea"))));

        Assert.All(answers, answer => Assert.Equal(1, answer));

        // On a busy machine, the calls can outlast the step that keeps the instance.
        var hasStayed =
            !younger.IsTerminated && older.State.Members.Any(member => member.Status == MemberStatus.Leaving);
        Assert.True(hasStayed || leaving.Elapsed >= StopSteps.AwaitOlderNodes.Limit);
        LossyAdapter.UnmuteGossip(second.System);
        await Within.Eventually("it is removed", () => older.State.Members.Count == 1);
    }

    private async Task<AggregateApplication> StartReadyAsync(int port, string settings)
    {
        var application = await StartAsync(
            services => services.AddAggregate<Usher>("usher", Patient),
            $"akka.remote.dot-netty.tcp.port = {port}\n{settings}");
        await Within.Eventually("it is ready", (await RegionOf<Usher>(application)).Caller.MayHost);
        return application;
    }
}
