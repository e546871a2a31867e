using System.Collections.Concurrent;
using System.Reflection;
using Akka.Actor;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Hosting.Tests;

[Needs(Need.RealTime)]
public sealed class StopStepsTests
{
    private const string WithoutShutdown = """
        akka.coordinated-shutdown { run-by-actor-system-terminate = off, terminate-actor-system = off }
        """;

    private readonly ConcurrentQueue<StopStep> _ran = new();

    [Fact]
    public void The_list_has_each_step_in_the_order_of_its_declaration() => Assert.Equal(
        typeof(StopSteps).GetFields(BindingFlags.Public | BindingFlags.Static)
            .OrderBy(field => field.MetadataToken).Select(field => field.GetValue(null)),
        StopSteps.InOrder);

    [Fact]
    public async Task Steps_run_once_and_in_the_order_of_the_list_however_they_were_added()
    {
        var system = SystemWith(StopSteps.InOrder.Reverse());
        system.RegisterOnTermination(() => { });   // Akka waits only for the last callback.

        await system.Terminate().WaitAsync(Patience.Limit);

        Assert.Equal(StopSteps.InOrder.Select(MomentOf), _ran.Select(MomentOf));
        Assert.Equal(StopSteps.InOrder.ToHashSet(), _ran.ToHashSet());

        // The steps of one phase run at the same time.
        static string MomentOf(StopStep step) => step is InPhase { Phase: var phase } ? phase : step.Name;
    }

    [Fact]
    public async Task Without_the_coordinated_shutdown_the_steps_that_free_something_still_run()
    {
        var system = SystemWith(StopSteps.InOrder.Reverse(), WithoutShutdown);

        await system.Terminate().WaitAsync(Patience.Limit);

        Assert.Equal(StopSteps.InOrder.Where(step => step is not InPhase { IsRequired: false }), _ran);
    }

    [Theory]
    [InlineData(""), InlineData(WithoutShutdown)]
    public async Task An_action_that_hangs_or_throws_does_not_keep_the_later_steps_from_running(string config)
    {
        var system = SystemWith([StopSteps.StopClusterGroups], config);
        var (runtime, hung) = (NodeRuntime.Of(system), new TaskCompletionSource());
        foreach (var step in (StopStep[])[StopSteps.StopViews, StopSteps.ReleaseLeases])
        {
            runtime.OnStop(step, () => hung.Task, configured: -step.Limit);
            runtime.OnStop(step, () => throw new IOException("The disk is gone."), configured: -step.Limit);
        }

        await system.Terminate().WaitAsync(Patience.Limit);

        Assert.Equal([StopSteps.StopClusterGroups], _ran);
    }

    [Fact]
    public async Task What_starts_after_the_end_is_stopped_at_once()
    {
        var system = SystemWith([StopSteps.StopViews]);
        var runtime = NodeRuntime.Of(system);
        await system.Terminate().WaitAsync(Patience.Limit);

        Assert.Throws<InvalidOperationException>(
            () => runtime.OnStop(StopSteps.StopJournals, () => _ran.Enqueue(StopSteps.StopJournals)));

        Assert.Equal([StopSteps.StopViews, StopSteps.StopJournals], _ran);
    }

    private ActorSystem SystemWith(IEnumerable<StopStep> steps, string config = "")
    {
        var system = ActorSystem.Create("shop", $"{Patience.Akka}akka.loglevel = OFF\n{config}");
        foreach (var step in steps) NodeRuntime.Of(system).OnStop(step, () => _ran.Enqueue(step));
        return system;
    }
}
