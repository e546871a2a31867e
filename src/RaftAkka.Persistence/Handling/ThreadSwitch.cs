using System.Runtime.CompilerServices;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Continues the method that awaits it in a work item of its own. A task could not promise that: if it ends
/// before it is awaited, its caller stays on the thread.
/// </summary>
internal readonly struct ThreadSwitch(HandlerPlan plan) : INotifyCompletion
{
    public bool IsCompleted => false;

    public ThreadSwitch GetAwaiter() => this;

    public void OnCompleted(Action continuation) => plan.Queue(continuation);

    public void GetResult()
    {
        // The switch has no result, and cannot fail.
    }
}
