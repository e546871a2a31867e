using System.Diagnostics;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Queries;

/// <summary>An instance still runs the projection.</summary>
internal sealed class ProjectionRunsException(string message) : InvalidOperationException(message);

/// <summary>Distinguishes a live worker's claim from the claim of a process that has died.</summary>
internal static class WorkerProbe
{
    // A worker checks its claim every second, and waits up to two seconds for a canceled handler.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Ends the first worker's claim, and waits for a live worker to claim again. During a pause, workers
    /// hold no claims, so this asks that worker to confirm the pause again.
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
