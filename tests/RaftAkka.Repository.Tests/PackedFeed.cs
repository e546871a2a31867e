using System.Diagnostics;
using System.Reflection;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// A folder with the packages of this build, and a folder for applications that use them. Their NuGet reads what the build has
/// downloaded, and writes nothing there.
/// </summary>
public sealed class PackedFeed : IDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    // The one that runs this test, where there are several.
    private static readonly string DotNet = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    private readonly string _root = Directory.CreateTempSubdirectory("raftakka-packages-").FullName;

    public PackedFeed()
    {
        Directory.CreateDirectory(Packages);
        var downloaded = Metadata("NuGetPackageRoot");
        File.WriteAllText(Path.Combine(_root, "NuGet.config"), $"""
            <configuration>
              <packageSources><add key="packed" value="{Packages}" /></packageSources>
              <fallbackPackageFolders><clear /><add key="downloaded" value="{downloaded}" /></fallbackPackageFolders>
            </configuration>
            """);

        // One process for all projects, which takes a fifth of the time.
        var projects = Path.Combine(_root, "pack.proj");
        File.WriteAllText(projects, $"""
            <Project>
              <ItemGroup><Packed Include="{Repository.PathOf("src")}/*/*.csproj" /></ItemGroup>
              <Target Name="Pack">
                <MSBuild Projects="@(Packed)" Targets="Pack"
                         Properties="NoBuild=true;Configuration={Configuration};PackageOutputPath={Packages}" />
              </Target>
            </Project>
            """);
        try
        {
            RunDotNet("msbuild", projects, "-t:Pack", "-nologo", "-v:q", "-nodeReuse:false");
        }
        catch
        {
            Dispose();   // xunit only disposes a fixture that was constructed.
            throw;
        }
    }

    public string Packages => Path.Combine(_root, "packages");

    private static string Configuration =>
        typeof(RaftNode).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    /// <summary>A new folder for an application.</summary>
    public string NewFolder(string name) => Directory.CreateDirectory(Path.Combine(_root, name)).FullName;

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
        Assert.True(status == 0, $"{program} {string.Join(' ', arguments)} ended with status {status}:\n{output}");
        return output;
    }

    /// <summary>Starts a program in a folder, and leaves it running.</summary>
    public RunningApplication Launch(string folder, string program, params string[] arguments)
    {
        var start = StartInfo(Path.Combine(folder, program), arguments);
        start.WorkingDirectory = folder;
        return new RunningApplication(start);
    }

    private ProcessStartInfo StartInfo(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _root, RedirectStandardOutput = true, RedirectStandardError = true, RedirectStandardInput = true,
        };

        // 'dotnet test' sets variables that lead another MSBuild astray.
        foreach (var name in start.Environment.Keys.Where(IsOfBuild).ToList()) start.Environment.Remove(name);
        start.Environment["NUGET_PACKAGES"] = Path.Combine(_root, "installed");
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
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} did not end within {WaitMax}.");
        }

        return (process.ExitCode, output.GetAwaiter().GetResult() + errors.GetAwaiter().GetResult());
    }

    private static bool IsOfBuild(string name) =>
        name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase) || name.StartsWith("VSTEST", StringComparison.Ordinal);

    private static string Metadata(string key) =>
        typeof(PackedFeed).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().First(one => one.Key == key).Value!;
}
