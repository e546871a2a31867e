using System.Diagnostics;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Queries;

/// <summary>An instance still runs the projection.</summary>
internal sealed class ProjectionRunsException(string message) : InvalidOperationException(message);

/// <summary>Tells a live worker's claim from that of a process which has ended.</summary>
internal static class WorkerProbe
{
    // A worker looks at its claim every second, and waits for a canceled handler for two.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Ends the first worker's claim, which a live worker makes again. In a pause, workers hold no claims, so
    /// it asks that worker to confirm the pause again.
    /// </summary>
    public static async Task<bool> HasLiveWorkerAsync(
        this JournalClient journal, byte[] name, CancellationToken token)
    {
        if (await ReadAsync().ConfigureAwait(false) is not { Record: var before }
            || !(before.IsPaused || Array.Exists(before.Owners, owner => owner.Token != 0)))
            return false;
        if (before.IsPaused && !await journal.TryAdoptRulesAsync(token).ConfigureAwait(false)) return false;

        var end = new ClaimSlices(name, 0, Token: 0, before.Tag) { HasStrayHandler = before.IsPaused };
        await journal.ExecuteAsync(end, token).ConfigureAwait(false);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < AnswerTime;)
        {
            await Task.Delay(Interval, token).ConfigureAwait(false);
            if (await ReadAsync().ConfigureAwait(false) is not { Record.Owners: [var first, ..] }) break;
            if (first.Token != 0 || first.HasStrayHandler != before.IsPaused) return true;
        }

        return false;

        Task<ProjectionProgress?> ReadAsync() => journal.QueryAsync(new ReadProgress(name, Worker: 0), token);
    }
}
