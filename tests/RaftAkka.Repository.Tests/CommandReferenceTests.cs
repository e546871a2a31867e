using RaftAkka.Persistence.Server;
using RaftAkka.Tool;
using RaftAkka.Tool.Output;

namespace RaftAkka.Repository.Tests;

/// <summary>The command reference has the summaries and option names of both tools' help.</summary>
public sealed class CommandReferenceTests
{
    private const string Page = "docs/reference/commands.md";

    [Fact]
    public void It_is_up_to_date()
    {
        var console = new ToolConsole(Stream.Null, Stream.Null, Stream.Null);
        var main = new ToolChapter(new CommandLine(console, new(null!, null!, null!, null!)).Root);
        var journal = new ToolChapter(JournalProgram.Make(console, CancellationToken.None).Root, main);
        string[] paragraphs =
        [
            "# Command reference",
            "This page lists the commands of both tools, with their arguments and options. A command's "
                + "`--help` explains each of those, and has its exit statuses and examples. "
                + "`CommandReferenceTests` generates this page from that help.",
            .. main.Paragraphs(),
            .. journal.Paragraphs(),
        ];
        var fresh = string.Join("\n\n", paragraphs) + "\n";
        var path = Checkout.PathOf(Page);
        if (File.Exists(path) && File.ReadAllText(path) == fresh) return;

        File.WriteAllText(path, fresh);
        Assert.Fail($"{Page} was stale, and is rewritten now. Commit it.");
    }
}
