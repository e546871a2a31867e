using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace RaftAkka.Repository.Tests;

/// <summary>The template's files, as they are in the checkout.</summary>
public sealed class TemplateFilesTests
{
    [Fact]
    public void The_template_names_the_versions_that_we_test()
    {
        var (ours, named) = (VersionsIn(Checkout.Root), VersionsIn($"{Checkout.Templates}/content"));
        var shared = named.Where(package => ours.ContainsKey(package.Key)).ToList();

        Assert.NotEmpty(shared);
        Assert.All(shared, package => Assert.Equal(ours[package.Key], package.Value));
    }

    [Theory]
    [InlineData("RaftAkka.Tool"), InlineData("RaftAkka.Persistence.Server")]
    public void A_tool_contains_the_versions_that_we_test(string project)
    {
        var ours = VersionsIn(Checkout.Root);
        var file = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("src", project, "packages.lock.json")))!;
        var locked = file["dependencies"]!["net11.0"]!.AsObject().Where(one => ours.ContainsKey(one.Key));

        Assert.Contains(locked, package => package.Key == "Akka");
        Assert.All(locked, package => Assert.Equal(ours[package.Key], $"{package.Value!["resolved"]}"));
    }

    // A file of variables from Windows ends each value with a carriage return, which the library removes.
    [Fact]
    public void The_template_trims_each_setting_that_the_library_reads_too()
    {
        var program = File.ReadAllText($"{Checkout.Templates}/content/app/Program.cs");
        var reads = Regex.Matches(program, """Configuration\["RaftCluster:\w+"\]\S*""");

        Assert.NotEmpty(reads);
        Assert.All(reads, read => Assert.EndsWith("?.Trim()", read.Value, StringComparison.Ordinal));
    }

    private static Dictionary<string, string> VersionsIn(string folder) =>
        XDocument.Load(Path.Combine(folder, "Directory.Packages.props")).Descendants("PackageVersion")
            .Where(one => one.Attribute("Include") is not null)
            .ToDictionary(one => one.Attribute("Include")!.Value, one => one.Attribute("Version")!.Value);
}
