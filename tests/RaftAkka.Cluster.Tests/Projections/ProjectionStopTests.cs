using Akka;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Tests.Reminders;
using RaftAkka.TestKit;
using static Akka.Actor.CoordinatedShutdown;

namespace RaftAkka.Cluster.Tests.Projections;

[Needs(Need.RealTime)]
public sealed class ProjectionStopTests
{
    // A worker that outlasts the journal logs its failed calls as warnings.
    [Fact]
    public async Task A_projection_stops_before_the_applications_actors_and_so_before_its_journal()
    {
        var config = ConfigurationFactory.ParseString(PatientApplication.Journal + "akka.loglevel = WARNING");
        using var system = ActorSystem.Create("ending", config.WithFallback(JournalTestKit.Config()));
        var (handling, canceled) = (new TaskCompletionSource(), new TaskCompletionSource<Done>());
        RaftProjections.Get(system).Start("sales", (_, context) =>
        {
            context.CancellationToken.Register(() => canceled.TrySetResult(Done.Instance));
            handling.TrySetResult();
            return canceled.Task;
        });
        system.ActorOf(Props.Create<Planner>("ann", system.DeadLetters, "")).Tell(new Planner.Step("one"));
        await handling.Task.WaitAsync(Patience.Limit);
        var wasStopped = false;
        CoordinatedShutdown.Get(system).AddTask(PhaseBeforeActorSystemTerminate, "wait", () => canceled.Task);
        CoordinatedShutdown.Get(system).AddTask(PhaseActorSystemTerminate, "look", () =>
        {
            wasStopped = canceled.Task.IsCompleted;
            return Task.FromResult(Done.Instance);
        });

        await system.Terminate();

        Assert.True(wasStopped);
    }
}
