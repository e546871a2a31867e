using Akka.Actor;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Dispatch;

[Needs(Need.RealTime)]
public sealed class BlockingPinnedDispatcherTests() : PatientTestKit(
    """
    own.type = "RaftAkka.Dispatch.BlockingPinnedDispatcherConfigurator, RaftAkka"
    own.shutdown-timeout = 1 ms
    brief.type = "RaftAkka.Dispatch.BlockingPinnedDispatcherConfigurator, RaftAkka"
    brief.idle-timeout = 1 ms
    """)
{
    [Fact]
    public void Each_actor_keeps_its_own_thread()
    {
        var (ann, bea) = (Worker(), Worker());

        var threadOfAnn = ThreadOf(ann);
        var threadOfBea = ThreadOf(bea);

        Assert.NotSame(threadOfAnn, threadOfBea);
        Assert.Same(threadOfAnn, ThreadOf(ann));
        Assert.True(threadOfAnn.IsBackground);   // It keeps no process alive.
        Assert.False(threadOfAnn.IsThreadPoolThread);
    }

    [Fact]
    public void Messages_from_several_threads_are_handled_in_order()
    {
        var worker = Sys.ActorOf(Props.Create(() => new Echo()).WithDispatcher("own"));

        Repeat.Times(10_000, n => worker.Tell(n));

        Repeat.Times(10_000, n => ExpectMsg(n));
    }

    [Fact]
    public void The_thread_ends_with_its_actor()
    {
        var worker = Worker();
        var thread = ThreadOf(worker);

        Watch(worker);
        Sys.Stop(worker);

        ExpectTerminated(worker);
        Assert.True(thread.Join(Patience.Limit));
    }

    [Fact]
    public void An_idle_thread_ends_and_the_next_message_starts_another()
    {
        var worker = Sys.ActorOf(Props.Create(() => new ReportsItsThread()).WithDispatcher("brief"));
        var first = ThreadOf(worker);

        Assert.True(first.Join(Patience.Limit));
        Assert.NotSame(first, ThreadOf(worker));
    }

    private IActorRef Worker() => Sys.ActorOf(Props.Create(() => new ReportsItsThread()).WithDispatcher("own"));

    private Thread ThreadOf(IActorRef worker)
    {
        worker.Tell("which?");
        return ExpectMsg<Thread>();
    }

    private sealed class ReportsItsThread : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(Thread.CurrentThread);
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
