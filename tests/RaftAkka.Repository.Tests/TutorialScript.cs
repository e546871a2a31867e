using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>Turns the code blocks of a tutorial into the commands that its reader would run.</summary>
/// <remarks>tests/campaigns/operations/reader.sh compiles this file alone, without the other tests.</remarks>
internal static partial class TutorialScript
{
    public const string TemplatePage = "docs/learning/tutorial.md";
    public const string ActorsPage = "docs/learning/tutorial-actors.md";

    private const string Pack = "dotnet pack ../RaftAkka/RaftAkka.sln -c Release -o packages\n";

    public static string[] Pages => [TemplatePage, ActorsPage];

    /// <summary>The commands for each block. The sentence before a file's block ends with its name.</summary>
    public static List<string> Steps(string page) =>
    [
        .. Block().Matches(page).Select(block => block.Groups)
            .Select(block => StepOf(block["language"].Value, block["file"].Value, block["code"].Value)),
    ];

    /// <summary>The page with this build's packages for 'dotnet pack', and free ports for its six.</summary>
    public static string Adapted(string page, string packages, IReadOnlyList<int> ports)
    {
        var shown = Port().Matches(page).Select(port => port.Value).Distinct().ToList();
        return Port()
            .Replace(page, port => ports[shown.IndexOf(port.Value)].ToString(CultureInfo.InvariantCulture))
            .Replace(Pack, $"ln -s '{packages}' packages\n", StringComparison.Ordinal);
    }

    /// <summary>The main tutorial with free ports for its three copies: for Raft, HTTP and private.</summary>
    public static string WithPortsOfCopies(string page, IReadOnlyList<int> ports) =>
        PortOfCopy().Replace(page, port =>
        {
            var first = port.Groups["kind"].Value switch { "406" => 0, "500" => 3, _ => 6 };
            var ofCopies = ports.Skip(first).Take(3);
            return $"$(echo {string.Join(' ', ofCopies)} | cut -d' ' -f{port.Groups["copy"].Value})";
        });

    /// <summary>The main tutorial with this build's assembly of raftakka, in place of its project.</summary>
    public static string WithBuiltTool(string page, string assembly) => page.Replace(
        "dotnet run --project \"$clone/src/RaftAkka.Tool\" --", $"dotnet '{assembly}'",
        StringComparison.Ordinal);

    /// <summary>
    /// The main tutorial with a wait for the backups in place of its pause, which is too short for a
    /// busy machine. The first new piece of a group's log may have been cut before the last write.
    /// </summary>
    public static string WithWaitForBackups(string page) => page.Replace(
        "\nsleep 10\n",
        """

        for piece in 1 2; do
          touch ../before-piece
          for group in raft leases; do
            until find backups/$group -name 'log-*.v?' -newer ../before-piece | grep -q .; do sleep 0.5; done
          done
        done

        """,
        StringComparison.Ordinal);

    private static string StepOf(string language, string file, string code) => language switch
    {
        "sh" => Prints().Replace(code, "test \"$$(${command})\" = '${output}'"),
        _ when file.Length == 0 => throw new FormatException($"No file is named for this block:\n{code}"),
        "diff" => string.Join('\n', code.Split("@@\n").Select(hunk => Patch(file, hunk))),
        _ => $"mkdir -p \"$(dirname {file})\"\ncat >{file} <<'END_OF_FILE'\n{code}END_OF_FILE",
    };

    private static string Patch(string file, string hunk) => $$"""
        text=$(<{{file}}) before={{Quoted(Without('+', hunk))}} after={{Quoted(Without('-', hunk))}}
        [[ $text == *"$before"* ]] || { echo "{{file}} lacks these lines: $before"; exit 1; }
        printf '%s\n' "${text/"$before"/"$after"}" >{{file}}
        """;

    private static string Quoted(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Without(char sign, string hunk) => string.Join(
        '\n', hunk.TrimEnd('\n').Split('\n').Where(line => line[0] != sign).Select(line => line[1..]));

    [GeneratedRegex(
        @"(`(?<file>[^`\n]+)`:\n\n)?```(?<language>\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("^(?<command>.*?) +# prints (?<output>.*)$", RegexOptions.Multiline)]
    private static partial Regex Prints();

    [GeneratedRegex(@"\b(406|500)\d\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"\b(?<kind>406|500|510)(?<copy>[123]\b|\$2)")]
    private static partial Regex PortOfCopy();
}
