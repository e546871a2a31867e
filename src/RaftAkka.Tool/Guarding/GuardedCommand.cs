using System.Diagnostics;
using System.Globalization;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Guarding;

/// <summary>Runs a program for at most as long as a lock or a leadership is held.</summary>
internal static class GuardedCommand
{
    public const string TokenVariable = "RAFTAKKA_TOKEN";

    private static readonly TimeSpan OrphanPollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ReportIntervalMin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan ReportIntervalMax = TimeSpan.FromHours(1);

    /// <param name="command">The program and its arguments.</param>
    /// <param name="hold">Its loss kills the program at once, because the next holder does not wait.</param>
    /// <param name="watchdog">Takes over if this process dies or stands still. It ends with this call.</param>
    /// <param name="stop">Says that a signal has asked for the end. The hold then lasts until the program's children end, too.</param>
    /// <returns>The program's exit status.</returns>
    public static async Task<int> RunAsync(string[] command, Hold hold, Watchdog watchdog, CancellationToken stop)
    {
        await watchdog.WaitUntilReadyAsync(stop);
        using var signals = new ProgramSignals(watchdog.Forward);
        using var ended = new CancellationTokenSource();
        var reports = ReportDeadlinesAsync(hold, watchdog, ended.Token);
        try
        {
            using var process = watchdog.Guard(() =>
            {
                stop.ThrowIfCancellationRequested();
                if (!hold.IsHeld) throw Lost(hold, "Nothing was run.");

                var token = hold.Token.ToString(CultureInfo.InvariantCulture);
                return ProgramStart.Start(command, (TokenVariable, token), (watchdog.Descendants.Variable, "1"));
            });
            return await SuperviseAsync(process, hold, watchdog, stop);
        }
        finally
        {
            await ended.CancelAsync();
            await reports;
            watchdog.Dispose();
        }
    }

    public static ToolException Lost(Hold hold, string consequence) => ToolException.Unknown(
        $"The hold '{hold.Key}' with token {hold.Token} is lost: it was revoked, or not renewed in time. {consequence} "
        + "Check the cluster, or use a longer --ttl.");

    private static async Task<int> SuperviseAsync(Process process, Hold hold, Watchdog watchdog, CancellationToken stop)
    {
        var descendants = watchdog.Descendants;
        await process.WaitForExitAsync(hold.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (process.HasExited) watchdog.OnProgramEnded();

        // A shell dies of a signal without passing it on to the program that it waits for.
        if (hold.IsHeld && (stop.IsCancellationRequested || DiedOfSignal(process))) await StopOrphansAsync(descendants, hold);
        if (hold.IsHeld) return process.ExitCode;

        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (AggregateException refused)
        {
            throw Lost(hold, $"The command could not be killed: {refused.Message} Stop process {process.Id} and its children.");
        }
        finally
        {
            descendants.Kill();
        }

        await process.WaitForExitAsync(CancellationToken.None);
        throw Lost(hold, "The command was killed if it still ran; how far it got is unknown.");
    }

    // The watchdog's deadline lies between this process's own and that of the store.
    private static async Task ReportDeadlinesAsync(Hold hold, Watchdog watchdog, CancellationToken ended)
    {
        while (!ended.IsCancellationRequested && hold.Remaining is { Ticks: > 0 } remaining)
        {
            watchdog.KillAfter(remaining + (hold.TimeToLive / 20));
            var pause = new TimeSpan(Math.Clamp(remaining.Ticks / 4, ReportIntervalMin.Ticks, ReportIntervalMax.Ticks));
            await Task.Delay(pause, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static bool DiedOfSignal(Process process) => process.ExitCode - 128 is > 0 and <= ProgramSignals.Terminate;

    private static async Task StopOrphansAsync(MarkedProcesses orphans, Hold hold)
    {
        foreach (var id in orphans.Find()) ProgramSignals.Send(id, ProgramSignals.Terminate);
        while (hold.IsHeld && orphans.Find() is not [])
            await Task.Delay(OrphanPollInterval, hold.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
