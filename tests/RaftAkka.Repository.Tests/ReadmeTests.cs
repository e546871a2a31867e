namespace RaftAkka.Repository.Tests;

/// <summary>The README is a landing page. Everything longer has its place in <c>docs</c>.</summary>
public sealed class ReadmeTests
{
    private const int WordsMax = 1000;
    private const int LinesMax = 150;
    private const int ExampleLinesMax = 10;

    private static readonly MarkdownPage Readme = MarkdownPage.Read("README.md");

    [Fact]
    public void It_is_short()
    {
        var words = Readme.Text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
        var lines = Readme.Text.Count(character => character == '\n');

        Assert.True(words <= WordsMax && lines <= LinesMax,
            $"README.md has {words} words and {lines} lines; the limits are {WordsMax} and {LinesMax}. Move details to docs/.");
    }

    [Fact]
    public void It_shows_a_picture_real_output_and_four_short_examples()
    {
        Assert.Single(Readme.Blocks("mermaid"));
        Assert.Single(Readme.Blocks("console"));   // RaftAkka.Processes compares it with what the program prints.
        var examples = Readme.Blocks("hocon").Concat(Readme.Blocks("csharp")).ToList();
        Assert.Equal(4, examples.Count);
        Assert.All(examples, example => Assert.InRange(example.AsSpan().Count('\n'), 1, ExampleLinesMax));
    }

    [Fact]
    public void It_links_to_every_page() => Assert.All(
        MarkdownPage.All.Where(page => page.File.StartsWith("docs/", StringComparison.Ordinal)),
        page => Assert.Contains($"]({page.File})", Readme.Text, StringComparison.Ordinal));

    [Fact]
    public void The_changelog_has_the_headings_of_Keep_a_Changelog() => Assert.Empty(
        File.ReadLines(Repository.PathOf("CHANGELOG.md"))
            .Where(line => line.StartsWith("### ", StringComparison.Ordinal)).Select(line => line[4..])
            .Except(["Added", "Changed", "Deprecated", "Removed", "Fixed", "Security"]));
}
