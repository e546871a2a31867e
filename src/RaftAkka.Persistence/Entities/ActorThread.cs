using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>Runs our code between two messages of an actor.</summary>
internal static class ActorThread
{
    // Akka tells nobody that an asynchronous handler has ended.
    private static readonly TimeSpan HandlerCheckInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The actor's scheduler sends such a task as a system message, which overtakes the mailbox. The task
    /// never ends if the actor has stopped.
    /// </summary>
    public static Task RunBeforeNextMessage(LocalCell cell, Action action) => Task.Factory.StartNew(
        action, CancellationToken.None, TaskCreationOptions.LongRunning, cell.TaskScheduler);

    /// <summary>Ends when no asynchronous handler runs. Call it on the actor's thread.</summary>
    public static async Task AwaitHandlerAsync(LocalCell cell)
    {
        while (cell.TaskScheduler.CurrentMessage is not null)
            await Task.Delay(HandlerCheckInterval).ConfigureAwait(continueOnCapturedContext: true);
    }
}
