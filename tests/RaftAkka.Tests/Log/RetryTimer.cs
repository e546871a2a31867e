using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Log;

/// <summary>Fires the timer after which a log repeats an operation that the disk has refused.</summary>
internal static class RetryTimer
{
    public static void FireRetries(this TimerlessTestKit test, IActorRef log, int times = 1)
    {
        var probe = test.CreateTestProbe();
        LetWork();
        Repeat.Times(times, _ =>
        {
            ((TestScheduler)test.Sys.Scheduler).Advance(new LogSettings().NoSpaceRetryInterval);
            LetWork();
        });

        // The log works by messages to itself. Each answer shows that it has taken another step.
        void LetWork() => Repeat.Times(10, step =>
        {
            log.Tell(new Identify(step), probe);
            probe.ExpectMsg<ActorIdentity>();
        });
    }
}
