using System.ComponentModel;
using System.Diagnostics;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Guarding;

/// <summary>Starts a program as a shell does.</summary>
internal static class ProgramStart
{
    private const int NoExecutableFormat = 8;   // ENOEXEC

    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Additions to the environment.</param>
    public static Process Start(string[] command, params (string Name, string Value)[] variables)
    {
        try
        {
            return StartOrInterpret(command, variables);
        }
        catch (Exception failure) when (failure is Win32Exception or InvalidOperationException)
        {
            throw ToolException.Usage(
                $"The command '{command[0]}' did not start, so the hold is released. {failure.Message}");
        }
    }

    private static Process StartOrInterpret(string[] command, (string Name, string Value)[] variables)
    {
        var (name, inPath) = (command[0], FindInPath(command[0]));
        try
        {
            // .NET looks beside this executable and in the current directory first. Otherwise it finds the
            // same file, and the program sees the name that the user gave.
            string?[] before = [Path.GetDirectoryName(Environment.ProcessPath), "."];
            var isShadowed = before.Any(folder => File.Exists(Path.Join(folder, name)));
            return Run(isShadowed ? inPath ?? FromHere(name) : name, command[1..]);
        }
        catch (Win32Exception failure)
            when (failure.NativeErrorCode == NoExecutableFormat && !OperatingSystem.IsWindows())
        {
            return Run("/bin/sh", [inPath ?? name, .. command[1..]]);   // A script without "#!".
        }

        Process Run(string program, string[] arguments)
        {
            var start = new ProcessStartInfo(program, arguments);
            foreach (var (variable, value) in variables) start.Environment[variable] = value;
            return Process.Start(start)!;
        }
    }

    private static string FromHere(string name) => File.Exists(name) ? Path.GetFullPath(name) : name;

    private static string? FindInPath(string name)
    {
        if (OperatingSystem.IsWindows() || name.Contains('/', StringComparison.Ordinal)) return null;

        foreach (var folder in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':'))
        {
            var file = Path.Join(folder, name);
            if (File.Exists(file) && (File.GetUnixFileMode(file) & Executable) != 0)
                return Path.GetFullPath(file);
        }

        return null;
    }
}
