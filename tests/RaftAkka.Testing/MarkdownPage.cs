using System.Text.RegularExpressions;

namespace RaftAkka.Testing;

/// <summary>A page of the documentation.</summary>
/// <param name="File">Its path from the repository's root.</param>
/// <param name="Text">All of it.</param>
internal sealed partial record MarkdownPage(string File, string Text)
{
    /// <summary>Every page of the repository but the changelog, which also names what no longer exists.</summary>
    public static IReadOnlyList<MarkdownPage> All { get; } =
    [
        .. Checkout.Files(Checkout.Root, ".md").Select(Checkout.Shown).Where(file => file != "CHANGELOG.md").Select(Read),
    ];

    /// <summary>The text without code blocks.</summary>
    public string Prose => Fence().Replace(Text, "");

    /// <summary>What stands between single backticks, outside code blocks.</summary>
    public IEnumerable<string> InlineCode => Backticks().Matches(Prose).Select(match => match.Groups[1].Value);

    public static MarkdownPage Read(string file) => new(file, System.IO.File.ReadAllText(Checkout.PathOf(file)));

    /// <summary>The code blocks of a language.</summary>
    public IEnumerable<string> Blocks(string language) =>
        Fence().Matches(Text).Where(match => match.Groups[1].Value == language).Select(match => match.Groups[2].Value);

    public IEnumerable<string> Languages() => Fence().Matches(Text).Select(match => match.Groups[1].Value).Distinct();

    /// <summary>The lines of all shell blocks, in order, without comments.</summary>
    public IEnumerable<string> Commands() => Blocks("sh").SelectMany(block => block.Split('\n'))
        .Select(line => Comment().Replace(line, "").Trim()).Where(line => line.Length > 0);

    /// <summary>The cells of every row of the tables with these column names.</summary>
    public IEnumerable<string[]> Rows(params string[] columns)
    {
        var isInTable = false;
        foreach (var cells in Text.Split('\n').Select(Cells))
        {
            if (isInTable && cells.Length == columns.Length && !cells[0].StartsWith("---", StringComparison.Ordinal))
                yield return cells;
            isInTable = cells.SequenceEqual(columns) || (isInTable && cells.Length == columns.Length);
        }
    }

    public override string ToString() => File;

    private static string[] Cells(string line) => [.. line.Trim().Trim('|').Split('|').Select(cell => cell.Trim())];

    [GeneratedRegex(@"^```(\w*)\n(.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();

    [GeneratedRegex(@"`([^`\n]+)`")]
    private static partial Regex Backticks();

    [GeneratedRegex(@"(^|\s)#.*$")]
    private static partial Regex Comment();
}
