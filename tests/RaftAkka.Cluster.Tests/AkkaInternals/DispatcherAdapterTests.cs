using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.TestKit.TestActors;
using RaftAkka.AkkaInternals;
using RaftAkka.TestKit.AkkaInternals;

namespace RaftAkka.Cluster.Tests.AkkaInternals;

/// <summary>Akka loads dispatchers and executors that derive from our adapters.</summary>
public sealed class DispatcherAdapterTests() : TimerlessTestKit($"""
    changing.type = "{typeof(ChangingConfigurator).AssemblyQualifiedName}"
    borrowing.executor = "{typeof(BorrowingConfigurator).AssemblyQualifiedName}"
    """)
{
    [Theory, InlineData("changing", "word for echo"), InlineData("borrowing", "word")]
    public void An_actor_gets_its_messages_through_the_dispatcher(string dispatcher, string expected)
    {
        var props = Props.Create<SimpleEchoActor>().WithDispatcher(dispatcher);

        Sys.ActorOf(props, "echo").Tell("word", TestActor);

        ExpectMsg(expected);
    }

    [Fact]
    public void A_watcher_learns_of_a_stop_when_its_dispatcher_delivers_that()
    {
        var watched = Sys.ActorOf(Props.Empty);
        Sys.EventStream.Subscribe(TestActor, typeof(HeldTermination));
        var props = Props.Create(() => new Watcher(watched, TestActor)).WithDispatcher("changing");
        Sys.ActorOf(props, "watcher");

        Sys.Stop(watched);

        ExpectMsg<HeldTermination>().Deliver();
        Assert.EndsWith(" for watcher", ExpectMsg<string>(), StringComparison.Ordinal);
    }

    private sealed record HeldTermination(Action Deliver);

    private sealed class Watcher(IActorRef watched, IActorRef probe) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(watched);

        protected override void OnReceive(object message) => probe.Tell(message);
    }

    private sealed class BorrowingConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorConfiguratorBase(config, prerequisites)
    {
        public override ExecutorService Produce(string id) =>
            ProduceOther(SystemConfig.GetString("akka.actor.default-dispatcher.executor"), id);
    }

    private sealed class ChangingConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : MessageDispatcherConfigurator(config, prerequisites)
    {
        public override MessageDispatcher Dispatcher() => new ChangingDispatcher(this);
    }

    private sealed class ChangingDispatcher(MessageDispatcherConfigurator configurator)
        : InterceptingDispatcher(configurator)
    {
        protected override void Intercept(IActorContext receiver, Envelope envelope) => Deliver(
            receiver, new Envelope($"{envelope.Message} for {receiver.Self.Path.Name}", envelope.Sender));

        protected override void InterceptTermination(Action deliver) =>
            Configurator.Prerequisites.EventStream.Publish(new HeldTermination(deliver));

        protected override void ExecuteTask(IRunnable run) => _ = Task.Run(run.Run);

        protected override void OnShutdown()
        {
            // This dispatcher owns no thread.
        }
    }
}
