using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>Turns the code blocks of the tutorial into the commands that its reader would run.</summary>
/// <remarks>tests/operations/reader.sh compiles this file alone, without the other tests.</remarks>
internal sealed partial class TutorialScript
{
    public const string Page = "docs/tutorial.md";

    private const string Pack = "dotnet pack ../RaftAkka/RaftAkka.sln -c Release -o packages\n";

    private readonly Dictionary<string, string> _files = [];

    /// <summary>The commands for each block. The sentence before a file's block ends with its name.</summary>
    public static List<string> Steps(string page)
    {
        var script = new TutorialScript();
        return [.. Block().Matches(page).Select(block => script.StepOf(
            block.Groups["language"].Value, block.Groups["file"].Value, block.Groups["code"].Value))];
    }

    /// <summary>The page with this build's packages for 'dotnet pack', and free ports for its six.</summary>
    public static string Adapted(string page, string packages, IReadOnlyList<int> ports)
    {
        var shown = Port().Matches(page).Select(port => port.Value).Distinct().ToList();
        return Port()
            .Replace(page, port => ports[shown.IndexOf(port.Value)].ToString(CultureInfo.InvariantCulture))
            .Replace(Pack, $"ln -s '{packages}' packages\n", StringComparison.Ordinal);
    }

    private string StepOf(string language, string file, string code) => language switch
    {
        "sh" => Prints().Replace(code, "test \"$$(${command})\" = '${output}'"),
        "diff" => Write(file, Patched(_files[file], code)),
        _ => Write(file, code),
    };

    private string Write(string file, string text)
    {
        if (file.Length == 0)
            throw new FormatException($"{Page} does not name the file for this block:\n{text}");
        _files[file] = text;
        return $"mkdir -p \"$(dirname {file})\"\ncat >{file} <<'END_OF_FILE'\n{text}END_OF_FILE";
    }

    private static string Patched(string text, string diff)
    {
        foreach (var hunk in diff.Split("@@\n"))
        {
            var before = Without('+', hunk);
            if (!text.Contains(before, StringComparison.Ordinal))
                throw new FormatException($"{Page} changes lines that its file does not have:\n{before}");
            text = text.Replace(before, Without('-', hunk), StringComparison.Ordinal);
        }
        return text;
    }

    private static string Without(char sign, string hunk) => string.Concat(
        hunk.TrimEnd('\n').Split('\n').Where(line => line[0] != sign).Select(line => $"{line[1..]}\n"));

    [GeneratedRegex(
        @"(`(?<file>[^`\n]+)`:\n\n)?```(?<language>\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("^(?<command>.*?) +# prints (?<output>.*)$", RegexOptions.Multiline)]
    private static partial Regex Prints();

    [GeneratedRegex(@"\b(406|500)\d\b")]
    private static partial Regex Port();
}
