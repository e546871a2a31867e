using System.Diagnostics;

namespace RaftAkka.Repository.Tests;

/// <summary>A temporary folder in which tests run the SDK, and the programs that it builds.</summary>
public class SdkFolder : IDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    // The one that runs this test, where there are several.
    private static readonly string DotNet =
        Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    protected string Root { get; } = Directory.CreateTempSubdirectory("raftakka-packages-").FullName;

    public void Dispose()
    {
        Directory.Delete(Root, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>A new folder for an application.</summary>
    public string NewFolder(string name) => Directory.CreateDirectory(Path.Combine(Root, name)).FullName;

    /// <summary>Runs a command of the SDK, and returns what it prints.</summary>
    public string RunDotNet(params string[] arguments) => Run(DotNet, arguments);

    /// <summary>Runs a command of the SDK that fails, and returns what it prints.</summary>
    public string FailDotNet(params string[] arguments)
    {
        var (status, output) = Start(DotNet, arguments);
        Assert.NotEqual(0, status);
        return output;
    }

    /// <summary>Runs a program to its end, and returns what it prints.</summary>
    public string Run(string program, params string[] arguments)
    {
        var (status, output) = Start(program, arguments);
        Assert.True(
            status == 0, $"{program} {string.Join(' ', arguments)} ended with status {status}:\n{output}");
        return output;
    }

    /// <summary>Starts a program in a folder, and leaves it running.</summary>
    public RunningApplication Launch(string folder, string program, params string[] arguments) =>
        LaunchIn(folder, StartInfo(Path.Combine(folder, program), arguments));

    /// <summary>Starts a command of the SDK in a folder, and leaves it running.</summary>
    public RunningApplication LaunchDotNet(string folder, params string[] arguments) =>
        LaunchIn(folder, StartInfo(DotNet, arguments));

    private static RunningApplication LaunchIn(string folder, ProcessStartInfo start)
    {
        start.WorkingDirectory = folder;
        return new RunningApplication(start);
    }

    private ProcessStartInfo StartInfo(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };

        // 'dotnet test' sets variables that lead another MSBuild astray.
        foreach (var name in start.Environment.Keys.Where(IsOfBuild).ToList()) start.Environment.Remove(name);
        start.Environment["NUGET_PACKAGES"] = Path.Combine(Root, "installed");
        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        return start;
    }

    private (int Status, string Output) Start(string program, string[] arguments)
    {
        using var process = Process.Start(StartInfo(program, arguments))!;
        process.StandardInput.Close();
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(WaitMax))
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            throw new TimeoutException(
                $"{program} {string.Join(' ', arguments)} did not end within {WaitMax}.");
        }

        return (process.ExitCode, output.GetAwaiter().GetResult() + errors.GetAwaiter().GetResult());
    }

    private static bool IsOfBuild(string name) =>
        name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("VSTEST", StringComparison.Ordinal);
}
