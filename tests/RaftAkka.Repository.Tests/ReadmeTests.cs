namespace RaftAkka.Repository.Tests;

/// <summary>The README is the manual's table of contents.</summary>
public sealed class ReadmeTests
{
    private static readonly MarkdownPage Readme = MarkdownPage.Read("README.md");

    [Fact]
    public void It_links_to_every_page() => Assert.All(
        MarkdownPage.All.Where(page => page.File.StartsWith("docs/", StringComparison.Ordinal)),
        page => Assert.Contains($"]({page.File})", Readme.Text, StringComparison.Ordinal));
}
