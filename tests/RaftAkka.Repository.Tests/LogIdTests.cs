using System.Text.RegularExpressions;
using RaftAkka.Telemetry;

namespace RaftAkka.Repository.Tests;

/// <summary>Log lines have event ids, and the documentation lists them.</summary>
public sealed partial class LogIdTests
{
    private const string Page = "docs/reference/log-events.md";

    private const string Generate =
        "dotnet test tests/RaftAkka.Repository.Tests --filter FullyQualifiedName~LogIdTests -e GENERATE=1";

    private const string Introduction = $"""
        # Log events

        A server logs what changes, such as leaders, members, snapshots and the health of its peers and its disk. Each event
        is one line, and an idle cluster logs nothing.

        | where Raft runs | where the log goes |
        |---|---|
        | `raftakka node` | standard error; `--log-format json` adds the event's id and name |
        | `AddRaft`, `WithRaft`, and their clients | your `ILogger`, with event ids, in categories that begin with `RaftAkka` |
        | `WithRaftInSharedSystem`, `WithRaftClientInSharedSystem` | the loggers of your actor system |
        | aggregates, reminders, projections, views and leases | the same; `RaftLogger` adds their event ids |

        `--log-level` sets how much a server process logs. SIGUSR1 switches a running server to `debug`, and the next one switches back.
        Under systemd, each line has its priority, so `journalctl -p warning` works.

        ## In your own actor system

        Akka.Remote warns at every attempt to reach a dead peer, up to ten times a second. `RaftLogger` lowers these warnings to the level
        debug, for all remote systems, and adds categories and event ids. Use it in place of Akka.Hosting's `LoggerFactoryLogger`:

        ```csharp
        using Akka.Hosting;
        using RaftAkka.Hosting;

        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>());
        ```

        ## Events

        Base alerts on the ids and names, which never change. The wording of a line can. Ids below 100 belong to
        the host, such as those of leader services, and are unique only within their category.

        The table is generated from `src/RaftAkka.Runtime/Telemetry/LogId.cs` by this command:

        ```sh
        {Generate}
        ```

        | id | name | meaning |
        |---:|---|---|

        """;

    [Fact]
    public void The_page_of_events_is_generated_from_the_code()
    {
        var source = File.ReadAllText(Checkout.PathOf("src", "RaftAkka.Runtime", "Telemetry", "LogId.cs"));
        var generated = Introduction + string.Concat(
            Member().Matches(source).Select(member => member.Result("| ${id} | `${name}` | ${meaning} |\n")));
        if (Environment.GetEnvironmentVariable("GENERATE") == "1")
            File.WriteAllText(Checkout.PathOf(Page), generated);

        Assert.True(MarkdownPage.Read(Page).Text == generated, $"{Page} is out of date. Run: {Generate}");
    }

    // A member without a comment is missing from the generated page.
    [Fact]
    public void The_table_of_events_is_that_of_the_code()
    {
        var ids = typeof(RaftTelemetry).Assembly.GetType("RaftAkka.Telemetry.LogId", throwOnError: true)!;

        Assert.Equal(
            Enum.GetValues(ids).Cast<Enum>().Select(id => $"{id:D} `{id}`"),
            MarkdownPage.Read(Page).Rows("id", "name", "meaning").Select(row => $"{row[0]} {row[1]}"));
    }

    [Fact]
    public void Every_line_above_the_level_debug_has_an_event_id() => Assert.Empty(
        Checkout.CoreSources
            .Where(file => LineWithoutId().IsMatch(File.ReadAllText(file))).Select(Checkout.Shown));

    [Fact]
    public void Every_warning_and_error_of_every_package_has_an_event_id() => Assert.Empty(
        Checkout.Files(Checkout.PathOf("src"), ".cs")
            .Where(file => WarningWithoutId().IsMatch(File.ReadAllText(file))).Select(Checkout.Shown));

    [GeneratedRegex(@"([lL]og|GetLogger\(.*\))\s*\.(Warning|Error)\((?!\s*(LogId\.|id,))")]
    private static partial Regex WarningWithoutId();

    [GeneratedRegex(@"([lL]og|GetLogger\(\))\.(Info|Warning|Error)\((?!\s*(LogId\.|id,))")]
    private static partial Regex LineWithoutId();

    [GeneratedRegex(@"(?<name>\w+) = (?<id>\d+), +// (?<meaning>.+)")]
    private static partial Regex Member();
}
