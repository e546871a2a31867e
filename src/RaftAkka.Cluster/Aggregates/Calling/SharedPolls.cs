using System.Text;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>
/// Lets history readers that wait for new events at the same id and offset share one long poll. Readers that
/// started at different offsets converge at the id's next event. Thread-safe.
/// </summary>
internal sealed class SharedPolls(JournalClient journal, WorkScheduler scheduler)
{
    private readonly Dictionary<(string Id, long Offset), List<TaskCompletionSource<Page>>> _open = [];

    /// <summary>
    /// Waits for new events. The task completes on a thread where the application's code may run.
    /// </summary>
    /// <param name="persistenceId">The id whose events end the poll.</param>
    /// <param name="offset">The journal offset up to which the reader has all events of the id.</param>
    /// <param name="token">Cancels only this reader's wait. The server ends the poll within seconds.</param>
    public async Task<Page> PollAsync(string persistenceId, long offset, CancellationToken token)
    {
        var (key, follower) = ((persistenceId, offset), new TaskCompletionSource<Page>());
        bool isFirst;
        lock (_open)
        {
            isFirst = _open.TryAdd(key, []);
            _open[key].Add(follower);
        }

        if (isFirst) _ = RunAsync(key);
        using (token.Register(() => follower.TrySetCanceled(token)))
            return await follower.Task.ConfigureAwait(false);
    }

    private async Task RunAsync((string Id, long Offset) key)
    {
        var poll = journal.PollAsync(
            new PollPage(Source.Id, Encoding.UTF8.GetBytes(key.Id), key.Offset), CancellationToken.None);
        await ((Task)poll).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        List<TaskCompletionSource<Page>>? followers;
        lock (_open) _open.Remove(key, out followers);
        foreach (var follower in followers!) scheduler.Post(() => follower.TrySetFromTask(poll));
    }
}
