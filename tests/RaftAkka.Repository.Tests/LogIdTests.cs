using System.Text.RegularExpressions;
using RaftAkka.Telemetry;

namespace RaftAkka.Repository.Tests;

/// <summary>Log lines have event ids, and the documentation lists them.</summary>
public sealed partial class LogIdTests
{
    [Fact]
    public void The_table_of_events_is_that_of_the_code()
    {
        var ids = typeof(RaftTelemetry).Assembly.GetType("RaftAkka.Telemetry.LogId", throwOnError: true)!;

        Assert.Equal(
            Enum.GetValues(ids).Cast<Enum>().Select(id => $"{id:D} `{id}`"),
            MarkdownPage.Read("docs/logs.md").Rows("id", "name", "meaning").Select(row => $"{row[0]} {row[1]}"));
    }

    [Fact]
    public void Every_line_above_the_level_debug_has_an_event_id() => Assert.Empty(
        Repository.Files(Repository.PathOf("src", "RaftAkka"), ".cs")
            .Where(file => LineWithoutId().IsMatch(File.ReadAllText(file))).Select(Repository.Shown));

    [GeneratedRegex(@"([lL]og|GetLogger\(\))\.(Info|Warning|Error)\((?!\s*(LogId\.|id,))")]
    private static partial Regex LineWithoutId();
}
