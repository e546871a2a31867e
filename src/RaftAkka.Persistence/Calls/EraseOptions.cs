using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>What the caller of an erase knows about the id, and how long it waits.</summary>
internal sealed record EraseOptions
{
    /// <summary>The id's recipient, if its aggregate class is registered in this process.</summary>
    public string? Aggregate { get; init; }

    public NamedRecipient? Named { get; init; }

    /// <summary>Whether to drop the pending messages to the id instead of waiting for them.</summary>
    public bool DropsMessages { get; init; }

    /// <summary>How long the erase is retried while a message is pending.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>Null unless a handler of the id's own aggregate has called the erase.</summary>
    public IOwnHandler? Handler { get; init; }

    // The simulator replaces these two.
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<TimeSpan, CancellationToken, Task> DelayAsync { get; init; } = Task.Delay;
}

/// <summary>A running handler that erases its own aggregate.</summary>
internal interface IOwnHandler
{
    /// <summary>The message being handled; null if the handler is running a command.</summary>
    StoredReminder? Message { get; }

    /// <summary>Defers the erase, so that it takes effect with the handler's decision.</summary>
    /// <param name="eraseBeforeLevel7">
    /// Erases the id below feature level 7; null at level 7 and above.
    /// </param>
    /// <returns>False if the handler has returned already.</returns>
    bool TryDeferErase(Func<Task>? eraseBeforeLevel7);
}
