using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>Turns the code blocks of the tutorial into the commands that its reader would run.</summary>
/// <param name="packages">This build's packages, which stand in for the reader's 'dotnet pack'.</param>
/// <param name="ports">Six free ports, which stand in for those of the page.</param>
internal sealed partial class TutorialScript(string packages, IReadOnlyList<int> ports)
{
    public const string Page = "docs/tutorial.md";

    private const string Pack = "dotnet pack ../RaftAkka/RaftAkka.sln -c Release -o packages\n";

    private readonly Dictionary<string, string> _files = [];
    private readonly List<string> _shownPorts = [];

    /// <summary>The commands for each block. The sentence before a file's block ends with its name.</summary>
    public List<string> Steps() =>
    [
        .. Block().Matches(Port().Replace(MarkdownPage.Read(Page).Text, FreePort)).Select(block =>
            StepOf(block.Groups["language"].Value, block.Groups["file"].Value, block.Groups["code"].Value)),
    ];

    private string StepOf(string language, string file, string code) => language switch
    {
        "sh" when code == Pack => $"ln -s '{packages}' packages",
        "sh" => Prints().Replace(code, "test \"$$(${command})\" = '${output}'"),
        "diff" => Write(file, Patched(_files[file], code)),
        _ => Write(file, code),
    };

    private string Write(string file, string text)
    {
        Assert.True(file.Length > 0, $"{Page} does not name the file for this block:\n{text}");
        _files[file] = text;
        return $"mkdir -p \"$(dirname {file})\"\ncat >{file} <<'END_OF_FILE'\n{text}END_OF_FILE";
    }

    private static string Patched(string text, string diff)
    {
        foreach (var hunk in diff.Split("@@\n"))
        {
            var before = Without('+', hunk);
            Assert.Contains(before, text, StringComparison.Ordinal);
            text = text.Replace(before, Without('-', hunk), StringComparison.Ordinal);
        }
        return text;
    }

    private static string Without(char sign, string hunk) => string.Concat(
        hunk.TrimEnd('\n').Split('\n').Where(line => line[0] != sign).Select(line => $"{line[1..]}\n"));

    private string FreePort(Match shown)
    {
        if (!_shownPorts.Contains(shown.Value)) _shownPorts.Add(shown.Value);
        return ports[_shownPorts.IndexOf(shown.Value)].ToString(CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(
        @"(`(?<file>[^`\n]+)`:\n\n)?```(?<language>\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("^(?<command>.*?) +# prints (?<output>.*)$", RegexOptions.Multiline)]
    private static partial Regex Prints();

    [GeneratedRegex(@"\b(406|500)\d\b")]
    private static partial Regex Port();
}
