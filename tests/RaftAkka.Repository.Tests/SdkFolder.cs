using RaftAkka.Testing.Harness;

namespace RaftAkka.Repository.Tests;

/// <summary>A temporary folder in which tests run the SDK, and the programs that it builds.</summary>
public class SdkFolder : IDisposable
{
    /// <summary>The limit of a wait for a line of a launched program, which may build first.</summary>
    public static readonly TimeSpan LineTimeout = TimeSpan.FromMinutes(3);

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
    internal ChildProcess Launch(string folder, string program, params string[] arguments) =>
        new(LaunchOf(folder, Path.Combine(folder, program), arguments));

    /// <summary>Starts a command of the SDK in a folder, and leaves it running.</summary>
    internal ChildProcess LaunchDotNet(string folder, params string[] arguments) =>
        new(LaunchOf(folder, DotNet, arguments));

    private Launch LaunchOf(string folder, string program, string[] arguments) => new([program, .. arguments])
    {
        Folder = folder,
        Variables =
        {
            ["NUGET_PACKAGES"] = Path.Combine(Root, "installed"),
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["MSBUILDDISABLENODEREUSE"] = "1",
        },
    };

    private (int Status, string Output) Start(string program, string[] arguments)
    {
        var ended = ChildProcess.Run(LaunchOf(Root, program, arguments), WaitMax);
        return (ended.Status, ended.Out + ended.Error);
    }
}
