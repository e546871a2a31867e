using System.Text;
using RaftAkka.Dispatch;
using RaftAkka.Platform;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool;

/// <summary>The process of <c>raftakka</c>, and of programs like it for other state machines.</summary>
internal static class NodeProgram
{
    /// <summary>Call before the first socket exists.</summary>
    /// <param name="args">The command line.</param>
    public static void TuneProcess(string[] args)
    {
        OwnProcess.Declare();
        if (args is ["node", ..]) SpareThreads.StartInOwnProcess();
    }

    /// <summary>
    /// Opens the standard streams. Prints an error and returns null if an argument is not UTF-8.
    /// </summary>
    public static ToolConsole? OpenConsole(string name, string[] args)
    {
        // The tool reads and writes UTF-8, and a console of Windows starts with another code page.
        if (OperatingSystem.IsWindows() && !Console.IsInputRedirected) Console.InputEncoding = Encoding.UTF8;
        if (OperatingSystem.IsWindows() && !Console.IsOutputRedirected)
            Console.OutputEncoding = Encoding.UTF8;

        var console = ToolConsole.OfProcess();
        if (ArgumentRules.AreText(args)) return console;

        console.Error.WriteLine(
            $"{name}: An argument is not valid UTF-8. Nothing was done. Convert the script or the terminal "
            + "to UTF-8, or pass a binary value on standard input with '-'.");
        return null;
    }

    /// <param name="name">The program's name.</param>
    /// <param name="args">The command line.</param>
    /// <param name="verbs">
    /// Creates the subcommands, given the console and a token that signals cancel.
    /// </param>
    /// <returns>The exit status.</returns>
    public static async Task<int> RunAsync(
        string name, string[] args, Func<ToolConsole, CancellationToken, CommandLine> verbs)
    {
        TuneProcess(args);
        UnixSignals.IgnoreFileSize();

        // Subcommands that work on files get no signal handler. They are crash-safe, and a signal must end
        // them immediately, even at a confirmation prompt.
        using var signals = args is ["inspect" or "recover" or "restore", ..] ? null : new StopSignals();
        var stop = signals?.Token ?? CancellationToken.None;
        return OpenConsole(name, args) is { } console
            ? await verbs(console, stop).RunAsync(args, stop)
            : ExitCode.Usage;
    }
}
