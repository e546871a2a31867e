using System.CommandLine;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Telemetry;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Shell;
using RaftAkka.Tool.Verbs;
using static RaftAkka.Testing.Checkout;

namespace RaftAkka.Tool.Tests.Released;

/// <summary>The names of this build that scripts, configuration files and dashboards depend on.</summary>
internal static partial class CurrentNames
{
    public static IEnumerable<string> All() =>
    [
        .. Commands(RootCommand(), "raftakka"),
        .. ShellCommands.ChoicesAfter([], []).Select(command => $"shell {command}"),
        .. typeof(ExitCode).GetFields().Select(status => $"exit {status.GetValue(null)} {status.Name}"),
        .. JsonFields.All(),
        .. Keys(ReferenceConfig.Default).Where(key => OurKey().IsMatch(key)).Select(key => $"hocon {key}"),
        .. Metrics(),
        .. typeof(TelemetryNames).GetFields().Where(name => name.IsLiteral)
            .Select(name => $"attribute {name.GetValue(null)}"),
        .. Activities(),
        .. Enum.GetValues<LogId>().Select(id => $"log {(int)id} {id}"),
    ];

    private static RootCommand RootCommand()
    {
        var console = new ToolConsole(Stream.Null, Stream.Null, Stream.Null);
        return new CommandLine(console, new Services(null!, null!, null!, null!)).Root;
    }

    // A command's line has what it requires, because a new requirement breaks scripts, too.
    private static IEnumerable<string> Commands(Command command, string path) =>
    [
        string.Join(' ', command.Options.Where(option => option.Required).Select(option => option.Name)
            .Order(StringComparer.Ordinal).Prepend($"command {path}")),
        .. command.Arguments.Select((argument, at) => $"argument {path} {at + 1}"
            + (argument.Arity.MinimumNumberOfValues == 0 ? " optional" : "")),
        .. from option in command.Options
           from name in option.Aliases.Append(option.Name)
           select $"flag {path} {name}{(option.Arity.MinimumNumberOfValues > 0 ? " VALUE" : "")}",
        .. from inner in command.Subcommands
           from name in inner.Aliases.Append(inner.Name)
           from line in Commands(inner, $"{path} {name}")
           select line,
    ];

    private static IEnumerable<string> Keys(Config? config) =>
        config is null ? [] : Keys("", config.Root).Concat(Keys(config.Fallback));

    private static IEnumerable<string> Keys(string path, HoconValue value) =>
        value.IsObject() && value.GetObject().Items is { Count: > 0 } items
            ? items.SelectMany(item => Keys($"{path}.{item.Key}", item.Value))
            : [path.TrimStart('.')];

    // Prometheus derives its names from the type and the unit.
    private static List<string> Metrics()
    {
        RuntimeHelpers.RunClassConstructor(typeof(Instruments).TypeHandle);
        var lines = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (metric, _) =>
        {
            if (metric.Meter.Name != RaftTelemetry.MeterName) return;

            var type = metric.GetType().Name.Split('`')[0].Replace("Observable", "");
            lines.Add($"metric {metric.Meter.Name} {metric.Name} {type} {metric.Unit}".TrimEnd());
        };
        listener.Start();
        return lines;
    }

    // An activity exists only during a request, so the names come from the source.
    private static IEnumerable<string> Activities() =>
        from file in CoreSources
        from call in TraceCall().Matches(File.ReadAllText(file))
        from name in QuotedName().Matches(call.Value)
        select $"activity {name.Groups[1].Value}";

    [GeneratedRegex(@"Traces\.\w+\([^;]*")]
    private static partial Regex TraceCall();

    [GeneratedRegex(@"^(raft|akka\.remote\.dot-netty\.tcp)\.")]
    private static partial Regex OurKey();

    [GeneratedRegex(@"""(raft(\.[a-z_]+)+)""")]
    private static partial Regex QuotedName();
}
