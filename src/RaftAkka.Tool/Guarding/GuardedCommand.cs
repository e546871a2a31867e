using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Cluster;

/// <summary>Runs a program for at most as long as a lock or a leadership is held.</summary>
internal static class GuardedCommand
{
    public const string TokenVariable = "RAFTAKKA_TOKEN";

    private const int KillSignal = 9;
    private const int TerminateSignal = 15;

    private static readonly TimeSpan OrphanPollInterval = TimeSpan.FromMilliseconds(100);

    /// <param name="command">The program and its arguments.</param>
    /// <param name="hold">Its loss kills the program at once, because the next holder does not wait.</param>
    /// <param name="stop">Asks the program to end. The hold lasts until it and its children do.</param>
    /// <returns>The program's exit status.</returns>
    public static async Task<int> RunAsync(string[] command, Hold hold, CancellationToken stop)
    {
        var descendants = new MarkedProcesses();
        using var process = Start(command, hold.Token, descendants.Variable);
        using var stopping = stop.Register(() => Terminate(process));
        await process.WaitForExitAsync(hold.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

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
            KillOrphans(descendants);
        }

        await process.WaitForExitAsync(CancellationToken.None);
        throw Lost(hold, "The command was killed if it still ran; how far it got is unknown.");
    }

    public static ToolException Lost(Hold hold, string consequence) => ToolException.Unknown(
        $"The hold '{hold.Key}' with token {hold.Token} is lost: it was revoked, or not renewed in time. {consequence} "
        + "Check the cluster, or use a longer --ttl.");

    private static Process Start(string[] command, long token, string mark)
    {
        var start = new ProcessStartInfo(command[0], command[1..]);
        start.Environment[TokenVariable] = token.ToString(CultureInfo.InvariantCulture);
        start.Environment[mark] = "1";
        try
        {
            return Process.Start(start)!;
        }
        catch (Exception failure) when (failure is Win32Exception or InvalidOperationException)
        {
            throw ToolException.Usage($"The command '{command[0]}' did not start, so the hold is released. {failure.Message}");
        }
    }

    private static bool DiedOfSignal(Process process) => process.ExitCode - 128 is > 0 and <= TerminateSignal;

    private static async Task StopOrphansAsync(MarkedProcesses orphans, Hold hold)
    {
        foreach (var id in orphans.Find()) _ = SendSignal(id, TerminateSignal);
        while (hold.IsHeld && orphans.Find() is not [])
            await Task.Delay(OrphanPollInterval, hold.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A process can start another one between the search and the signal.
    private static void KillOrphans(MarkedProcesses orphans)
    {
        var seen = new HashSet<int>();
        while (Array.FindAll(orphans.Find(), seen.Add) is [_, ..] found)
            foreach (var id in found) _ = SendSignal(id, KillSignal);
    }

    // On Windows, the program gets Ctrl+C from the shared console.
    private static void Terminate(Process process)
    {
        if (!OperatingSystem.IsWindows() && !process.HasExited) _ = SendSignal(process.Id, TerminateSignal);
    }

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);
}
