using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>A reader finds a symptom by searching the page for the words of a message.</summary>
public sealed partial class TroubleshootingTests
{
    [Fact]
    public void Every_quoted_message_is_in_the_code()
    {
        var code = Concatenation().Replace(
            string.Concat(Checkout.Files(Checkout.PathOf("src"), ".cs").SelectMany(File.ReadLines)
                .Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal))), "");
        var quoted = MarkdownPage.Read("docs/operating/troubleshooting.md").Rows("message", "what to do")
            .SelectMany(row => row[0].Trim('"').Split("\", \"")).ToList();

        Assert.NotEmpty(quoted);
        Assert.All(quoted, words => Assert.True(
            code.Contains(words, StringComparison.Ordinal),
            $"docs/operating/troubleshooting.md quotes \"{words}\", and no message has these words. "
            + "Was it reworded?"));
    }

    [GeneratedRegex(@"""\s*\+\s*\$?""")]
    private static partial Regex Concatenation();
}
