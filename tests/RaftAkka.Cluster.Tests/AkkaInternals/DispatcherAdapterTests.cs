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

        protected override void ExecuteTask(IRunnable run) => _ = Task.Run(run.Run);

        protected override void OnShutdown()
        {
            // This dispatcher owns no thread.
        }
    }
}
