using System.Net.Sockets;

namespace RaftAkka.Tcp;

/// <summary>Tries several ways to connect, and takes the first one that succeeds (RFC 8305).</summary>
internal static class ConnectionRace
{
    /// <summary>Starts an attempt whenever an earlier one has failed, or its head start is over.</summary>
    /// <param name="targets">What to try, the best first; at least one.</param>
    /// <param name="connect">Makes one attempt.</param>
    /// <param name="headStart">Waits for the time that an attempt gets before the next one starts.</param>
    /// <param name="timeout">Ends all attempts.</param>
    public static async Task<Socket> RunAsync<T>(
        IReadOnlyList<T> targets, Func<T, CancellationToken, Task<Socket>> connect, Func<Task> headStart,
        CancellationToken timeout)
    {
        using var losers = CancellationTokenSource.CreateLinkedTokenSource(timeout);
        var started = new List<Task<Socket>>();
        var running = new List<Task<Socket>>();
        while (started.Count < targets.Count || running.Count > 0)
        {
            if (started.Count < targets.Count)
            {
                started.Add(connect(targets[started.Count], losers.Token));
                running.Add(started[^1]);
            }

            Task[] events = started.Count < targets.Count ? [.. running, headStart()] : [.. running];
            if (await Task.WhenAny(events).ConfigureAwait(false) is not Task<Socket> ended) continue;

            running.Remove(ended);
            if (!ended.IsCompletedSuccessfully)
            {
                _ = DiscardAsync(ended);
                continue;
            }

            foreach (var loser in running) _ = DiscardAsync(loser);
            await losers.CancelAsync().ConfigureAwait(false);
            return await ended.ConfigureAwait(false);
        }

        // Most names have addresses of one family only, so the other family's failure says nothing.
        var telling = started.Find(
            attempt => attempt.Exception?.InnerException is not { } e || !HostNames.IsUnresolved(e));
        return await (telling ?? started[0]).ConfigureAwait(false);
    }

    private static async Task DiscardAsync(Task<Socket> attempt)
    {
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully) (await attempt.ConfigureAwait(false)).Dispose();
    }
}
