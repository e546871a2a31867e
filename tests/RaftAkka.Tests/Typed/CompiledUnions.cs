using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.FSharp.Reflection;

namespace RaftAkka.Tests.Typed;

/// <summary>Unions.fs, as the SDK's compiler builds it. A project would slow every build down.</summary>
public sealed class CompiledUnions
{
    private static readonly string[] References =
    [
        "System.Private.CoreLib", "System.Runtime", "netstandard", "System.Text.Json", "System.Collections",
        "System.Runtime.Numerics", "System.Net.Requests", "System.Net.WebClient",
    ];

    public CompiledUnions()
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-unions-");
        try
        {
            var output = Path.Combine(folder.FullName, "Unions.dll");
            Compile(output);
            Assembly = Assembly.Load(File.ReadAllBytes(output));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public Assembly Assembly { get; }

    private static void Compile(string output)
    {
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        string[] arguments =
        [
            (string)AppContext.GetData("FSharpCompiler")!,
            "--target:library", "--targetprofile:netcore", "--noframework", $"--out:{output}",
            $"-r:{typeof(FSharpType).Assembly.Location}",
            .. References.Select(name => $"-r:{Path.Combine(runtime, name)}.dll"),
            Path.Combine(AppContext.BaseDirectory, "Typed", "Unions.fs"),
        ];
        using var compiler =
            Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardError = true })!;
        var errors = compiler.StandardError.ReadToEnd();
        compiler.WaitForExit();
        Assert.True(compiler.ExitCode == 0, errors);
    }
}
