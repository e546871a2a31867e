using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftAkka.Telemetry;

namespace RaftAkka.Repository.Tests;

/// <summary>The documentation and the dashboard name the metrics as they are.</summary>
public sealed partial class MetricNamesTests
{
    private static readonly string[] CommonAttributes = ["raft.cluster", "raft.group", "raft.server"];

    private static readonly Lazy<List<string>> Quoted = new(() =>
    [
        .. Checkout.CoreSources
            .Concat(Checkout.Files(Checkout.PathOf("src", "RaftAkka.Cluster", "Projections"), ".cs"))
            .Concat(Checkout.Files(Checkout.PathOf("src", "RaftAkka.Cluster", "Reminders"), ".cs"))
            .Concat(Checkout.Files(Checkout.PathOf("src", "RaftAkka.Cluster", "Aggregates"), ".cs"))
            .Concat(Checkout.Files(Checkout.PathOf("src", "RaftAkka.Views"), ".cs"))
            .SelectMany(file => QuotedName().Matches(File.ReadAllText(file))).Select(name => name.Groups[1].Value),
    ]);

    /// <summary>All names of metrics, attributes and activities in the code.</summary>
    internal static IReadOnlyCollection<string> Names => Quoted.Value;

    private static IEnumerable<string[]> Rows =>
        MarkdownPage.Read("docs/reference/metrics.md").Rows("name", "type", "unit", "further attributes", "description");

    [Fact]
    public void The_table_of_metrics_is_that_of_the_code()
    {
        var instruments = new List<Instrument>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == RaftTelemetry.MeterName) instruments.Add(instrument);
        };
        var all = typeof(RaftTelemetry).Assembly.GetType("RaftAkka.Telemetry.Instruments", throwOnError: true)!;
        RuntimeHelpers.RunClassConstructor(all.TypeHandle);
        listener.Start();

        Assert.NotEmpty(instruments);
        Assert.Equal(
            instruments.Select(metric => $"`{metric.Name}` {TypeOf(metric)} {metric.Unit} {metric.Description}")
                .Order(StringComparer.Ordinal),
            Rows.Select(row => $"{row[0]} {row[1]} {row[2]} {row[4]}"));
    }

    [Fact]
    public void The_activities_of_traces_are_those_of_the_code()
    {
        var shown = MarkdownPage.Read("docs/reference/metrics.md").Rows("activity", "kind", "from", "until")
            .SelectMany(row => row[0].Split(", ")).Select(name => name.Trim('`')).ToList();

        Assert.NotEmpty(shown);
        Assert.Empty(shown.Except(Names));
    }

    [Fact]
    public void The_dashboard_and_the_alerts_use_metrics_and_attributes_that_exist()
    {
        var known = Rows.SelectMany(row => NamesInPrometheus(row[0].Trim('`'), row[1], row[2]))
            .Concat(Rows.SelectMany(row => row[3].Split(", ")).Concat(CommonAttributes).Select(name => name.Trim('`').Replace('.', '_')))
            .Concat(NamesOfApplications()).Concat(NamesOfAggregates())
            .ToHashSet();
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Checkout.PathOf("docs", "deployment", "grafana.json")));
        var expressions = dashboard.RootElement.GetProperty("panels").EnumerateArray()
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .SelectMany(target => new[] { target.GetProperty("expr").GetString()!, target.GetProperty("legendFormat").GetString()! })
            .Concat(MarkdownPage.Read("docs/reference/metrics.md").Rows("expression", "what it means").Select(row => row[0])).ToList();
        var used = expressions.SelectMany(expression => PrometheusName().Matches(expression)).Select(name => name.Value).ToHashSet();

        Assert.True(used.Count > 20);
        Assert.Empty(used.Except(known));
    }

    // Other assemblies have these gauges and attributes, so only those count that the code spells.
    private static IEnumerable<string> NamesOfApplications() => MarkdownPage.Read("docs/reference/metrics.md")
        .Rows("gauge", "unit", "meaning").Select(row => (Name: row[0].Trim('`'), Unit: row[1]))
        .Concat([(Name: "raft.projection", Unit: ""), (Name: "raft.view", Unit: "")])
        .Where(one => Names.Contains(one.Name))
        .SelectMany(one => NamesInPrometheus(one.Name, "gauge", one.Unit));

    private static IEnumerable<string> NamesOfAggregates() => MarkdownPage.Read("docs/reference/metrics.md")
        .Rows("metric", "type", "unit", "meaning").Where(row => Names.Contains(row[0].Trim('`')))
        .SelectMany(row => NamesInPrometheus(row[0].Trim('`'), row[1], row[2])).Append("raft_aggregate");

    private static string TypeOf(Instrument metric) => metric.GetType().Name.Split('`')[0] switch
    {
        "UpDownCounter" => "up-down counter",
        "ObservableGauge" => "gauge",
        var type => type.ToLowerInvariant(),
    };

    private static IEnumerable<string> NamesInPrometheus(string name, string type, string unit)
    {
        var full = name.Replace('.', '_') + unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" };
        return type switch
        {
            "counter" => [$"{full}_total"],
            "histogram" => [$"{full}_bucket", $"{full}_sum", $"{full}_count"],
            _ => [full],
        };
    }

    [GeneratedRegex(@"""(raft(\.[a-z_]+)+)""")]
    private static partial Regex QuotedName();

    [GeneratedRegex(@"\braft_[a-z_]+")]
    private static partial Regex PrometheusName();
}
