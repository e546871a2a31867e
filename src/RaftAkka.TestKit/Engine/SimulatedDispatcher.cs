using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using RaftAkka.TestKit.AkkaInternals;

namespace RaftAkka.TestKit.Engine;

/// <summary>Gives every actor of a host's system the one dispatcher that only queues.</summary>
internal sealed class SimulatedDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly SimulatedDispatcher _dispatcher;

    public SimulatedDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new SimulatedDispatcher(this, Host.Running);

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>Hands runnable mailboxes to the host instead of to threads.</summary>
internal sealed class SimulatedDispatcher : InterceptingDispatcher
{
    private readonly Host _host;

    public SimulatedDispatcher(MessageDispatcherConfigurator configurator, Host host)
        : base(configurator)
    {
        _host = host;
        Id = "simulated";
        Throughput = 1;
        // With throughput 1 a mailbox runs two messages a turn; a deadline that is always over makes it one.
        ThroughputDeadlineTime = 1;
        ShutDownAfter(TimeSpan.FromSeconds(1));
    }

    protected override void Intercept(IActorContext receiver, Envelope envelope)
    {
        // If a turn has waited, observers and the receiver see its messages after the wait.
        if (_host.IsStalled) _host.AfterStall(() => Send(receiver, envelope));
        else Send(receiver, envelope);
    }

    // As in Akka, the end of an actor must not overtake its last message.
    protected override void InterceptTermination(Action deliver)
    {
        if (_host.IsStalled) _host.AfterStall(deliver);
        else deliver();
    }

    protected override void ExecuteTask(IRunnable run) => _host.Submit(run);

    protected override void OnShutdown()
    {
    }

    private void Send(IActorContext receiver, Envelope envelope)
    {
        if (_host.MaySend(receiver.Self, ref envelope)) Deliver(receiver, envelope);
    }
}
