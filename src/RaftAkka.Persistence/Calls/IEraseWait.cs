using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>Lets the messages from and to one aggregate arrive, before its erase would drop them.</summary>
internal interface IEraseWait
{
    /// <summary>The message whose handler has called the erase. It is pending, but has arrived.</summary>
    StoredReminder? InHandler { get; }

    /// <summary>All calls share one time limit.</summary>
    /// <param name="hasCanceled">Whether the erase has canceled reminders that others have scheduled.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>Whether all have arrived.</returns>
    /// <exception cref="RaftAkka.Client.CommandNotAppliedException">
    /// The erase must not drop the rest.
    /// </exception>
    Task<bool> RunAsync(bool hasCanceled, CancellationToken token);
}
