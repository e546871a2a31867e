using Akka;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Runs the actions of the <see cref="StopSteps"/> when an actor system stops, each at most once. The actions
/// of one step run at the same time. One that fails or takes too long does not hold up the later steps.
/// </summary>
internal sealed class NodeStop(ActorSystem system)
{
    private readonly Lock _changing = new();
    private readonly List<StopAction> _actions = [];
    private bool _haveUserActorsStopped;
    private volatile Task _lastSteps = Task.CompletedTask;

    /// <summary>Ends with the steps that run now, after the actors. It has ended if there are none.</summary>
    public Task LastSteps => _lastSteps;

    /// <inheritdoc cref="NodeRuntime.OnStop(StopStep, Func{Task}, TimeSpan)"/>
    public void Add(StopStep step, Func<Task> action, TimeSpan configured)
    {
        var added = new StopAction(step, new Lazy<Task>(() => StartAsync(action)), step.Limit + configured);
        if (!TryAdd(added))
        {
            if (step is not InPhase { IsRequired: false }) Run([added]);
            throw new InvalidOperationException($"The actor system {system.Name} has terminated.");
        }

        if (step is InPhase { Phase: var phase })
            CoordinatedShutdown.Get(system).AddTask(phase, $"raft-{step.Name}", () => RunInPhaseAsync(added));
    }

    // Turns an exception that the action throws at once into a failed task.
    private static async Task StartAsync(Func<Task> action) => await action().ConfigureAwait(false);

    private bool TryAdd(StopAction action)
    {
        lock (_changing)
        {
            if (_haveUserActorsStopped) return false;

            try
            {
                if (_actions.Count == 0) SystemEnd.Run(system, OnUserActorsStopped);
            }
            catch (InvalidOperationException)
            {
                return false;
            }

            _actions.Add(action);
            return true;
        }
    }

    // Akka logs a failure, and ends the phase after its own timeout.
    private async Task<Done> RunInPhaseAsync(StopAction action)
    {
        var running = action.Running.Value;
        await running.WaitAsync(action.Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (running.IsCompleted) await running.ConfigureAwait(false);
        else LogOverdue(action);
        return Done.Instance;
    }

    private void OnUserActorsStopped()
    {
        lock (_changing) _haveUserActorsStopped = true;

        // Akka runs the last registered callback first, and waits for no earlier one. So ours is registered
        // at the very end, and only if it is needed.
        if (_actions.Exists(action => action.Step is AfterAllActors))
            system.RegisterOnTermination(() => RunInOrder(step => step is AfterAllActors));
        RunInOrder(step => step is AfterUserActors or InPhase { IsRequired: true });
    }

    private void RunInOrder(Func<StopStep, bool> isDue)
    {
        var ended = new TaskCompletionSource();
        _lastSteps = ended.Task;
        foreach (var step in StopSteps.InOrder.Where(isDue))
            Run(_actions.FindAll(action => action.Step == step && !action.Running.IsValueCreated));
        ended.SetResult();
    }

    // Akka waits for no task at these two moments, so this blocks.
    private void Run(List<StopAction> actions)
    {
        if (actions.Count == 0) return;

        var all = Task.WhenAll(actions.Select(action => action.Running.Value));
        var longest = actions.MaxBy(action => action.Limit)!;
        if (Task.WaitAny([all], longest.Limit) < 0) LogOverdue(longest);
        else if (all.Exception?.InnerException is { } failure)
            Logging.GetLogger(system, typeof(NodeStop)).Warning(
                LogId.StopStepFailed,
                failure, "The step {0} has failed. The node continues to stop.", longest.Step.Name);
    }

    private void LogOverdue(StopAction action) => Logging.GetLogger(system, typeof(NodeStop)).Info(
        "The step {0} has not ended within {1} s. The node continues to stop.",
        action.Step.Name, action.Limit.TotalSeconds);

    private sealed record StopAction(StopStep Step, Lazy<Task> Running, TimeSpan Limit);
}
