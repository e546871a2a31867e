namespace RaftAkka.Processes.Support;

/// <summary>The executable as a child process, in the environment of these tests.</summary>
internal static class RunningTool
{
    public static ChildProcess Start(params IEnumerable<string> arguments) => new(LaunchOf(arguments));

    /// <summary>Starts a program that starts the executable in turn.</summary>
    public static ChildProcess StartProgram(string program, params IEnumerable<string> arguments) =>
        new(LaunchOf(arguments, program));

    /// <summary>Runs the executable to its end.</summary>
    public static Task<Ended> RunAsync(params IEnumerable<string> arguments) =>
        ChildProcess.RunAsync(LaunchOf(arguments));

    public static Launch LaunchOf(IEnumerable<string> arguments, string? program = null) =>
        new([program ?? Built.Executable, .. arguments])
        {
            Variables =
            {
                // So that colours and their absence do not depend on who runs the tests.
                ["NO_COLOR"] = null,
                ["TERM"] = "xterm",

                // These processes end before it pays to compile methods again. Hexadecimal; by default 30.
                ["DOTNET_TC_CallCountThreshold"] = "1000",
            },
        };
}
