using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

[Needs(Need.RealTime)]
public sealed class RegionDispatcherTests
{
    [Theory]
    [InlineData("raft-aggregate-account", true), InlineData("raft-aggregate-accountProxy", true)]
    [InlineData("raft-aggregate-accountCoordinator", false), InlineData("orders", false)]
    public async Task Only_the_regions_of_aggregates_run_on_the_thread_of_a_socket(string name, bool isOwn)
    {
        using var system = ActorSystem.Create("shop", $"{Patience.Akka}\n{RegionDispatcher.Hocon}");
        var props = RegionDispatcher.Join(system, Props.Create<ThreadReporter>());
        var guardian = ((ExtendedActorSystem)system).SystemActorOf(props, "sharding");
        var region = await guardian.Ask<IActorRef>(name, Patience.Limit);

        // A message that finds the mailbox still running on the pool is handled there.
        var threads = new List<Thread>();
        for (var n = 0; n < 100; n++) threads.Add(await TellFromSocketAsync(region));

        Assert.Equal(isOwn, threads.Exists(thread => thread.Name == "socket"));
    }

    private static Task<Thread> TellFromSocketAsync(IActorRef region)
    {
        Task<Thread>? answer = null;
        var socket = new Thread(() =>
        {
            var actors = RunQueue.TryEnter()!;
            answer = region.Ask<Thread>(0, Patience.Limit);
            actors.Drain();
        })
        {
            Name = "socket",
        };
        socket.Start();
        socket.Join();
        return answer!;
    }

    // As Akka's guardian does, it gives its dispatcher to its children.
    private sealed class ThreadReporter : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(
            message is string child ? Context.ActorOf(Context.Props, child) : Thread.CurrentThread);
    }
}
