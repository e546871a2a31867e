using RaftAkka.Simulation.Breaks;
using RaftAkka.Simulation.Cli;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Tests;

/// <summary>What the documentation says of the simulator.</summary>
public sealed class SimulatorDocumentationTests
{
    [Fact]
    public void Every_documented_command_is_valid()
    {
        var shown = MarkdownPage.All.SelectMany(page => page.Commands())
            .Where(command => command.Contains("--project tests/RaftAkka.Simulation -- ", StringComparison.Ordinal))
            .Select(command => command.Split(" -- ")[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();

        Assert.NotEmpty(shown);
        Assert.All(shown.Where(arguments => arguments[0] != JudgeCommand.Verb && arguments is not ["--help"]),
            arguments => Assert.NotNull(SimulatorArguments.Parse(arguments)));
    }

    [Fact]
    public void The_tables_of_rules_have_every_break()
    {
        var page = MarkdownPage.Read("docs/internals/rules.md");
        var shown = page.Rows("§", "rule", "code", "tests", "break").Concat(page.Rows("rule", "code", "tests", "break"))
            .Select(row => row[^1]).Where(cell => cell.Length > 0).Select(cell => cell.Split('`')[1]);

        Assert.Equal(AllBreaks.Names.Order(StringComparer.Ordinal), shown.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_table_of_known_bugs_has_every_break() => Assert.Equal(
        AllBreaks.Names.Order(StringComparer.Ordinal),
        MarkdownPage.Read("tests/RaftAkka.Simulation/README.md").Rows("name", "what is wrong")
            .Select(row => row[0].Trim('`')));
}
