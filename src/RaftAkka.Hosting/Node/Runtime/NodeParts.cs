namespace RaftAkka.Hosting.Runtime;

/// <summary>A part of a node that other packages find in its <see cref="NodeRuntime"/>.</summary>
internal interface INodePart;

/// <summary>The clock and directory that a test gives a node. Absent outside tests.</summary>
internal interface ITestEnvironment : INodePart
{
    /// <summary>The current time for reminders, which overrides all clocks.</summary>
    DateTimeOffset Now { get; }

    /// <summary>The temporary directory for the files of views; null if views use their own
    /// directories.</summary>
    string? Directory { get; }
}

/// <summary>The reminders that a node sends.</summary>
internal interface IReminderWork : INodePart
{
    /// <summary>Stores the acknowledgements so far, and sends all reminders that are due.</summary>
    Task DeliverAsync(CancellationToken token);

    /// <summary>
    /// Finds the reminder that runs next, among those for this node that are due by a time.
    /// </summary>
    Task<PendingReminder?> FindFirstAsync(DateTimeOffset end, CancellationToken token);
}

/// <summary>A reminder that is not acknowledged.</summary>
/// <param name="Id">New for each repetition and each replacement.</param>
/// <param name="Time">Its due time; or the time of its next attempt, if it has failed.</param>
/// <param name="Name">Its key and its recipient, for error messages.</param>
internal sealed record PendingReminder(Guid Id, DateTimeOffset Time, string Name)
{
    /// <summary>
    /// Whether an aggregate has reported that its handler failed in the last attempt.
    /// </summary>
    public bool HasFailed { get; init; }
}

/// <summary>The projections that a node has started.</summary>
internal interface IProjectionWork : INodePart
{
    /// <summary>Waits until a projection has handled all events so far.</summary>
    Task WaitForEndAsync(string name, CancellationToken token);
}

/// <summary>The views that a node has started.</summary>
internal interface IViewWork : INodePart
{
    /// <summary>Waits until a view has the rows of all events so far.</summary>
    Task WaitForEndAsync(string name, CancellationToken token);

    /// <summary>Builds a view from the same events in different batches, and compares the rows.</summary>
    /// <returns>The test's failure message; null if all builds have the same rows.</returns>
    Task<string?> FindProblemAsync(
        string name, IReadOnlyList<GivenEvent> events, DateTimeOffset start, CancellationToken token);
}

/// <summary>An event with which a test checks a view.</summary>
internal sealed record GivenEvent(
    string PersistenceId, object Event, IReadOnlyDictionary<string, string>? Headers);
