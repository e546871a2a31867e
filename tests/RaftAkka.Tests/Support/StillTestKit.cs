using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;

namespace RaftAkka.Tests.Support;

/// <summary>
/// A deterministic TestKit: only the test advances the time, and every actor runs on the test's thread. A message is
/// handled when <c>Tell</c> returns, so probes never have to wait.
/// </summary>
public abstract class StillTestKit : PatientTestKit
{
    private static readonly Config Still = ConfigurationFactory.ParseString(
        """
        akka.scheduler.implementation = "RaftAkka.Tests.Support.ManualScheduler, RaftAkka.Tests"
        akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        raft.machine-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.loglevel = WARNING
        raft.snapshot-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        """);

    [Exempt(Need.RealTime, "Only the test advances its scheduler.")]
    protected StillTestKit() : base(Still)
    {
    }

    protected void Pass(TimeSpan time) => ((ManualScheduler)Sys.Scheduler).Advance(time);

    /// <summary>Runs an action several times.</summary>
    protected static void Times(int count, Action happens)
    {
        for (var time = 0; time < count; time++) happens();
    }

    /// <summary>Advances the time, and runs an action at the end of each interval.</summary>
    protected void Every(TimeSpan interval, int times, Action happens) => Times(times, () =>
    {
        Pass(interval);
        happens();
    });

    /// <summary>Advances the time until a condition holds, for at most a minute.</summary>
    protected void PassUntil(Func<bool> holds)
    {
        for (var step = 0; step < 1200 && !holds(); step++) Pass(Milliseconds(50));
        Assert.True(holds());
    }

    protected IActorRef Start(Props props, string? name = null) =>
        new TestActorRef<ActorBase>(Sys, props, null, name);

    /// <summary>Starts an actor that stops at its first failure.</summary>
    protected IActorRef StartSupervised(Props props, Action<Exception> failed)
    {
        IActorRef child = ActorRefs.Nobody;
        Action<IActorRef> started = actor => child = actor;
        Func<Exception, Directive> decide = cause =>
        {
            failed(cause);
            return Directive.Stop;
        };
        Start(Props.Create(() => new Supervisor(props, started, decide)));
        return child;
    }

    protected static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);

    protected static TimeSpan Seconds(double count) => TimeSpan.FromSeconds(count);

    /// <summary>All messages so far have been handled, so there is no need to wait.</summary>
    protected static void AssertNothingFor(TestProbe probe) => Assert.False(probe.HasMessages);
}
