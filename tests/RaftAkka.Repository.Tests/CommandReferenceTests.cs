using System.CommandLine;
using RaftAkka.Persistence.Server;
using RaftAkka.Tool;
using RaftAkka.Tool.Output;
using Verb = System.CommandLine.Command;

namespace RaftAkka.Repository.Tests;

/// <summary>The command reference says what the help of both tools says.</summary>
public sealed class CommandReferenceTests
{
    private const string Page = "docs/reference/commands.md";

    // An option of more verbs than this is described once.
    private const int RepeatsMax = 3;

    [Fact]
    public void It_is_up_to_date()
    {
        var console = new ToolConsole(Stream.Null, Stream.Null, Stream.Null);
        RootCommand[] tools =
        [
            new CommandLine(console, new(null!, null!, null!, null!)).Root,
            JournalProgram.Make(console, CancellationToken.None).Root,
        ];
        string[] introduction =
        [
            "# Command reference",
            "This page lists the commands of both tools. `CommandReferenceTests` generates it from their "
                + "help.",
        ];
        var fresh = string.Join("\n\n", introduction.Concat(tools.SelectMany(Describe))) + "\n";
        var path = Repository.PathOf(Page);
        if (File.Exists(path) && File.ReadAllText(path) == fresh) return;

        File.WriteAllText(path, fresh);
        Assert.Fail($"{Page} was stale, and is rewritten now. Commit it.");
    }

    private static IEnumerable<string> Describe(RootCommand tool)
    {
        var verbs = Below(tool.HelpName!, tool).ToList();
        var shared = verbs.SelectMany(found => OptionsOf(found.Verb)).CountBy(Item)
            .Where(item => item.Value > RepeatsMax).Select(item => item.Key).ToList();

        yield return $"## {tool.HelpName}";
        yield return $"{Escaped(tool.Description)} Many commands share these options:";
        yield return string.Join('\n', shared);
        foreach (var (name, verb) in verbs)
        {
            yield return $"### {name}";
            yield return Escaped(verb.Description);

            var options = OptionsOf(verb).ToLookup(option => shared.Contains(Item(option)));
            List<string> items = [.. verb.Arguments.Select(Item), .. options[false].Select(Item)];
            if (options[true].Any())
                items.Add($"- Shared: {string.Join(", ", options[true].Select(one => $"`{one.Name}`"))}.");
            if (items.Count > 0) yield return string.Join('\n', items);
        }
    }

    private static IEnumerable<(string Name, Verb Verb)> Below(string name, Verb parent) =>
        from verb in parent.Subcommands
        where !verb.Hidden
        from found in Below($"{name} {verb.Name}", verb).Prepend(($"{name} {verb.Name}", verb))
        select found;

    private static IEnumerable<Option> OptionsOf(Verb verb) => verb.Options.Where(option => !option.Hidden);

    private static string Item(Symbol symbol) =>
        $"- `{(symbol is Option ? symbol.Name : $"<{symbol.Name}>")}`: {Escaped(symbol.Description)}";

    private static string Escaped(string? text) => (text ?? "").ReplaceLineEndings(" ")
        .Replace("<", "\\<", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal);
}
