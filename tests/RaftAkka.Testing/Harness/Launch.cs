using System.Diagnostics;
using System.Text;

namespace RaftAkka.Testing.Harness;

/// <summary>How to start a <see cref="ChildProcess"/>.</summary>
/// <param name="Command">The program and its arguments.</param>
internal sealed record Launch(params string[] Command)
{
    /// <summary>The working directory. The default is that of <see cref="Log"/>, or else ours.</summary>
    public string? Folder { get; init; }

    /// <summary>Changes to our environment. Null removes a variable.</summary>
    public Dictionary<string, string?> Variables { get; } = [];

    /// <summary>A file to which the output is appended.</summary>
    public string? Log { get; init; }

    /// <summary>Gets each line, and returns whether to omit it from the output and the log.</summary>
    public Func<string, bool>? Consume { get; init; }

    /// <summary>Whether the process writes to our standard error, which is then not captured.</summary>
    public bool ShowsErrors { get; init; }

    public ProcessStartInfo ToStartInfo()
    {
        var start = new ProcessStartInfo(Command[0], Command[1..])
        {
            WorkingDirectory = Folder ?? Path.GetDirectoryName(Log),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = !ShowsErrors,
            StandardInputEncoding = new UTF8Encoding(false),
        };

        // 'dotnet test' sets variables that lead another MSBuild astray.
        foreach (var name in start.Environment.Keys.Where(IsOfBuild).ToList()) start.Environment.Remove(name);
        foreach (var (name, value) in Variables)
        {
            if (value is null) start.Environment.Remove(name);
            else start.Environment[name] = value;
        }

        return start;
    }

    public override string ToString() => string.Join(' ', Command);

    private static bool IsOfBuild(string name) =>
        name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("VSTEST", StringComparison.Ordinal);
}
