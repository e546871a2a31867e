using System.Text.RegularExpressions;
using System.Xml.Linq;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

/// <summary>The settings records, the tables of settings and reference.conf agree.</summary>
public sealed class ReferenceTests
{
    private const string RequiredOfNode = """
        raft {
          cluster-id = c
          id = n1
          members = [{ id = n1, address = "10.0.0.1:4051" }]
          data-directory = d
        }
        """;

    private const string RequiredOfClient = """
        raft {
          cluster-id = c
          client { seeds = ["10.0.0.1:4051"] }
        }
        """;

    [Fact]
    public void Every_property_has_a_row_in_its_table()
    {
        Assert.Equal(PropertiesOf(typeof(RaftNodeSettings)), SettingTables.Node.Settings.Select(row => row.Property).Order());
        Assert.Equal(PropertiesOf(typeof(RaftClientSettings)), SettingTables.Client.Settings.Select(row => row.Property).Order());
    }

    [Fact]
    public void The_reference_has_the_keys_of_the_tables_and_no_others() =>
        Assert.Equal(SettingKeys.All.Order(), ReferenceEntry.All.Select(entry => entry.Key).Order());

    [Theory]
    [MemberData(nameof(Rows))]
    public void A_key_has_a_reason_and_a_unit_in_the_reference_and_its_property_documents_the_default(
        string key, Type record, string property)
    {
        var entry = ReferenceEntry.All.Single(entry => entry.Key == key);

        Assert.True(entry.HasComment, "no comment above the entry");
        if (record.GetProperty(property)!.PropertyType == typeof(TimeSpan)) Assert.Matches(@"^\d+ (ms|s|m|h)$", entry.Value);
        if (property.Contains("Bytes", StringComparison.Ordinal)) Assert.Matches(@"^\d+ (B|KiB|MiB|GiB)$", entry.Value);

        // An empty value in the reference means that there is no default, or one that depends on other settings.
        var expected = entry.Value is "" or "[]" ? "(Required[.]|Default: )" : $"Default {Regex.Escape(entry.Value)}[.,]";
        Assert.Matches(new Regex(expected, RegexOptions.IgnoreCase), SummaryOf(record, property));
    }

    public static TheoryData<string, Type, string> Rows()
    {
        var rows = new TheoryData<string, Type, string>();
        foreach (var row in SettingTables.Node.Settings) rows.Add(row.Key, typeof(RaftNodeSettings), row.Property);
        foreach (var row in SettingTables.Client.Settings) rows.Add(row.Key, typeof(RaftClientSettings), row.Property);
        return rows;
    }

    [Fact]
    public void A_servers_defaults_are_those_of_the_reference()
    {
        // With the reference, every value comes from it. Without it, each property has its own default.
        var own = Written.Parse(RequiredOfNode);
        var fromReference = RaftConfiguration.NodeSettings(own.WithFallback(ReferenceConfig.Default), "reference");
        var fromProperties = RaftConfiguration.NodeSettings(own, "properties");

        Assert.Equal(fromProperties with { Members = [] }, fromReference with { Members = [] });
        var made = new RaftNodeSettings
        {
            Cluster = new ClusterId("c"), Server = new ServerId("n1"), DataDirectory = "d", Members = fromProperties.Members,
        };
        Assert.Equal(made, fromProperties);
    }

    [Fact]
    public void A_clients_defaults_are_those_of_the_reference()
    {
        var own = Written.Parse(RequiredOfClient);
        var fromReference = RaftConfiguration.ClientSettings(own.WithFallback(ReferenceConfig.Default), "reference");
        var fromProperties = RaftConfiguration.ClientSettings(own, "properties");

        Assert.Equal(fromProperties with { Seeds = [] }, fromReference with { Seeds = [] });
        var made = new RaftClientSettings { Cluster = new ClusterId("c"), Seeds = fromProperties.Seeds };
        Assert.Equal(made, fromProperties);
    }

    [Fact]
    public void The_reference_has_no_values_for_required_settings()
    {
        var node = Written.MistakesIn(() => RaftConfiguration.NodeSettings(ReferenceConfig.Default, "reference"));
        Assert.Equal(
            ["raft.cluster-id", "raft.id", "raft.members", "raft.data-directory"],
            node.Select(mistake => mistake[..mistake.IndexOf(' ', StringComparison.Ordinal)]));

        var client = Written.MistakesIn(() => RaftConfiguration.ClientSettings(ReferenceConfig.Default, "reference"));
        Assert.Equal(
            ["raft.cluster-id", "raft.client.seeds"],
            client.Select(mistake => mistake[..mistake.IndexOf(' ', StringComparison.Ordinal)]));
    }

    private static IEnumerable<string> PropertiesOf(Type settings) =>
        settings.GetProperties().Select(property => property.Name).Order();

    // The text of a property's summary. A reference to an enum value becomes the word that a configuration has for it.
    private static string SummaryOf(Type record, string property)
    {
        var documentation = XDocument.Load(Path.ChangeExtension(record.Assembly.Location, "xml"));
        var summary = documentation.Descendants("member")
            .Single(member => member.Attribute("name")!.Value == $"P:{record.FullName}.{property}").Element("summary")!;
        foreach (var reference in summary.Elements("see").ToArray())
        {
            var name = reference.Attribute("cref")!.Value.Split('.')[^1];
            reference.ReplaceWith(Regex.Replace(name, "(?<=[a-z])(?=[A-Z])", "-"));
        }

        return Regex.Replace(summary.Value, @"\s+", " ");
    }
}
