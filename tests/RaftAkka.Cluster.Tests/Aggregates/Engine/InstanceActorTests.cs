using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Sharding;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The calls of an instance end with its actor system, and no earlier.</summary>
public sealed class InstanceActorTests() : TimerlessTestKit("akka.loglevel = OFF")
{
    [Fact]
    public async Task A_restart_keeps_the_calls_open_and_a_stop_closes_them()
    {
        var calls = new CallTable(FloodControl.Scheduler);
        var shards = new Dictionary<string, int> { ["cart"] = 30 };
        var instance = ((ExtendedActorSystem)Sys).SystemActorOf(
            Props.Create<InstanceActor>(calls, shards), InstanceActor.Name);

        instance.Tell("cart", new FailingSender(((ExtendedActorSystem)Sys).Provider));
        instance.Tell("cart", TestActor);

        await ExpectMsgAsync("30");
        Assert.False(calls.IsClosed);

        await WatchAsync(instance);
        instance.Tell(PoisonPill.Instance);

        await ExpectTerminatedAsync(instance);
        Assert.True(calls.IsClosed);
    }

    private sealed class FailingSender(IActorRefProvider provider) : MinimalActorRef
    {
        public override IActorRefProvider Provider => provider;

        public override ActorPath Path { get; } = provider.TempPath();

        protected override void TellInternal(object message, IActorRef sender) =>
            throw new InsufficientMemoryException();
    }
}
