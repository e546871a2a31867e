using System.Collections.Concurrent;
using RaftAkka.Client;

namespace RaftAkka.Persistence.Calls;

/// <summary>A view that is registered with the application's services, and starts with its host.</summary>
/// <param name="JournalPluginId">The path of its journal's section.</param>
/// <param name="Start">Starts it, unless it runs already.</param>
internal sealed record HostedView(string JournalPluginId, Action Start);

/// <summary>
/// Keeps a client's deletes from overtaking a view of its process that the journal may not know yet. All
/// members are thread-safe.
/// </summary>
internal sealed class DeleteGuard
{
    private readonly ConcurrentQueue<(Task IsSafe, TimeSpan Timeout, Func<string> Describe)> _views = new();
    private Lazy<Task> _hostedStart = new(Task.CompletedTask);

    /// <summary>
    /// Lets the first delete start the views of the host. The host may start them after Akka, whose startup
    /// can delete events and wait for that.
    /// </summary>
    public void Expect(Func<IEnumerable<HostedView>> views) => _hostedStart = new(() => Task.Run(() =>
    {
        foreach (var view in views()) view.Start();
    }));

    /// <param name="isSafe">Ends when deletes cannot harm the view. If it is canceled, they fail.</param>
    /// <param name="timeout">How long each delete waits for that.</param>
    /// <param name="describe">Says how the view is doing.</param>
    public void Add(Task isSafe, TimeSpan timeout, Func<string> describe) =>
        _views.Enqueue((isSafe, timeout, describe));

    /// <exception cref="CommandNotAppliedException">The delete could harm a view.</exception>
    public async Task WaitAsync(CancellationToken token)
    {
        var start = _hostedStart.Value;
        await start.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        if (start.Exception?.InnerException is { } error)
            throw new CommandNotAppliedException(
                $"Nothing was deleted, because a view of this process has not started: {error.Message}");

        foreach (var (isSafe, timeout, describe) in _views)
        {
            await isSafe.WaitAsync(timeout, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
            if (!isSafe.IsCompletedSuccessfully)
                throw new CommandNotAppliedException(
                    "Nothing was deleted, because the journal has not confirmed that it keeps the events for "
                    + $"a view of this process. {describe()} Delete again once the view runs.");
        }
    }
}
