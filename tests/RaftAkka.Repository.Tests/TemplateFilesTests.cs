using System.Xml.Linq;

namespace RaftAkka.Repository.Tests;

/// <summary>The template's files, as they are in the checkout.</summary>
public sealed class TemplateFilesTests
{
    [Fact]
    public void The_template_names_the_versions_that_we_test()
    {
        var (ours, named) = (VersionsIn(Repository.Root), VersionsIn($"{Repository.Templates}/content"));
        var shared = named.Where(package => ours.ContainsKey(package.Key)).ToList();

        Assert.NotEmpty(shared);
        Assert.All(shared, package => Assert.Equal(ours[package.Key], package.Value));
    }

    private static Dictionary<string, string> VersionsIn(string folder) =>
        XDocument.Load(Path.Combine(folder, "Directory.Packages.props")).Descendants("PackageVersion")
            .ToDictionary(one => one.Attribute("Include")!.Value, one => one.Attribute("Version")!.Value);
}
