using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using RaftAkka.Tool.Up;

namespace RaftAkka.Repository.Tests;

/// <summary>The packages of this build, as their users get them.</summary>
[Collection(nameof(PackedFeed))]
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed partial class PackageTests(PackedFeed feed)
{
    public static TheoryData<string> Projects => [.. Checkout.ProjectsWithCode];

    [Theory, MemberData(nameof(Projects))]
    public void A_package_has_a_description_a_readme_an_icon_and_symbols(string project)
    {
        var package = Assert.Single(Directory.EnumerateFiles(feed.Packages, $"{project}.*.nupkg"), IsOf(project));
        var specification = Specification(package);

        Assert.Equal("README.md", Value(specification, "readme"));
        Assert.Equal("icon.png", Value(specification, "icon"));
        Assert.Contains("raft", Value(specification, "tags"), StringComparison.Ordinal);
        Assert.NotEqual("Package Description", Value(specification, "description"));
        Assert.Superset(new HashSet<string> { "README.md", "icon.png" }, Names(package));
        Assert.Contains(
            Names(Path.ChangeExtension(package, ".snupkg")), name => name.EndsWith($"/{project}.pdb", StringComparison.Ordinal));
    }

    // A file for all frameworks would let NuGet accept the package for older ones, without its assembly.
    [Theory, InlineData("RaftAkka")]
    public void The_build_files_of_a_package_are_only_for_its_framework(string project)
    {
        var files = Names(Path.Combine(feed.Packages, $"{project}.{VersionOf(project)}.nupkg"))
            .Where(name => name.StartsWith("build", StringComparison.Ordinal)).ToList();

        Assert.Contains($"buildTransitive/net11.0/{project}.targets", files);
        Assert.All(files, name => Assert.StartsWith("buildTransitive/net11.0/", name, StringComparison.Ordinal));
    }

    // Versions that only our build needs would force themselves on every application.
    [Theory, MemberData(nameof(Projects))]
    public void A_package_needs_only_what_its_project_references(string project)
    {
        var package = Assert.Single(Directory.EnumerateFiles(feed.Packages, $"{project}.*.nupkg"), IsOf(project));
        var needed = Specification(package).Descendants().Where(element => element.Name.LocalName == "dependency")
            .Select(element => element.Attribute("id")!.Value);
        var file = XDocument.Load(Checkout.PathOf("src", project, $"{project}.csproj"));
        var referenced = file.Descendants("PackageReference").Where(reference => reference.Attribute("PrivateAssets") is null)
            .Select(reference => reference.Attribute("Include")!.Value)
            .Concat(file.Descendants("ProjectReference").Where(reference => reference.Attribute("PrivateAssets") is null)
                .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value)));

        // A tool contains what it needs.
        Assert.Equal(
            file.Descendants("PackAsTool").Any() ? [] : referenced.Order(StringComparer.Ordinal), needed.Order(StringComparer.Ordinal));
    }

    [Theory, MemberData(nameof(Projects))]
    public void A_package_needs_our_others_in_its_own_version_and_Akka_in_the_tested_line(string project)
    {
        var version = VersionOf(project);
        var package = Specification(Path.Combine(feed.Packages, $"{project}.{version}.nupkg"));
        var ranges = package.Descendants().Where(element => element.Name.LocalName == "dependency").ToLookup(
            needed => needed.Attribute("id")!.Value.Split('.')[0], needed => needed.Attribute("version")!.Value);

        Assert.All(ranges["RaftAkka"], range => Assert.Equal($"[{version}]", range));
        Assert.All(ranges["Akka"], range => Assert.Equal("[1.5.74, 1.6.0-0)", range));
    }

    [SkippableFact]
    public async Task The_state_machine_tutorial_runs_word_for_word_as_a_single_file_beside_Akka_Cluster_and_cannot_be_trimmed()
    {
        TutorialReader.RequireCurl();
        var (folder, ports) = (feed.NewFolder("tutorial/reader"), FreePorts.Find(7));
        AddAkkaClusterAbove(folder);
        var page = MarkdownPage.Read(TutorialScript.ActorsPage).Text;
        var steps = TutorialScript.Steps(TutorialScript.Adapted(page, feed.Packages, ports));

        using var reader = await TutorialReader.FollowAsync(
            feed, folder, [$"export Raft__Client__Timeout=60s Shop__SeedPort={ports[6]}", .. steps]);

        Assert.EndsWith(
            "3 of 3 servers answer", await reader.RestOfLineAsync("leader n"), StringComparison.Ordinal);
        Assert.Matches("Failed: +0, Passed: +1,", await reader.RestOfLineAsync("Passed!"));
        Assert.All(["n1.log", "n2.log", "n3.log"], log => Assert.Contains("Packed order A-1", File.ReadLines(Path.Combine(folder, log))));
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(folder, "bin/web"), "*.dll"));
        Assert.Contains(
            VersionOf("RaftAkka.Tool"), feed.Run(Path.Combine(folder, "tools/raftakka"), "--version"), StringComparison.Ordinal);
        Assert.Contains(
            "RaftAkka does not work in a trimmed application",
            feed.FailDotNet("publish", Path.Combine(folder, "web"), "--no-build", "-p:PublishTrimmed=true"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_journals_tool_installs_with_RocksDB()
    {
        var folder = feed.NewFolder("journal");
        var tool = Path.Combine(folder, "raftakka-journal");
        feed.RunDotNet("tool", "install", "RaftAkka.Persistence.Server", "--tool-path", folder, "--source", feed.Packages);

        Assert.Contains(VersionOf("RaftAkka.Persistence.Server"), feed.Run(tool, "--version"), StringComparison.Ordinal);
        Assert.NotEmpty(Directory.EnumerateFiles(folder, "*rocksdb.dylib", SearchOption.AllDirectories));
        Assert.NotEmpty(Directory.EnumerateFiles(folder, "librocksdb.so", SearchOption.AllDirectories));
    }

    // From outside the reader's folder, so that it holds only what the tutorial writes.
    private static void AddAkkaClusterAbove(string folder) => File.WriteAllText(Path.Combine(folder, "../Directory.Build.props"), $"""
        <Project>
          <ItemGroup Condition="'$(MSBuildProjectName)' == 'web'">
            <PackageReference Include="Akka.Cluster" Version="{PinnedVersionOf("Akka.Cluster")}" />
            <Compile Include="{Checkout.PathOf("tests/RaftAkka.Repository.Tests/Examples/ShopCluster.cs")}" />
          </ItemGroup>
        </Project>
        """);

    private static Predicate<string> IsOf(string project) =>
        file => PackageFile().Match(Path.GetFileName(file)) is { Success: true } name && name.Groups[1].Value == project;

    private string VersionOf(string project) => PackageFile()
        .Match(Path.GetFileName(Directory.EnumerateFiles(feed.Packages, $"{project}.*.nupkg").Single(file => IsOf(project)(file))))
        .Groups[2].Value;

    private static string PinnedVersionOf(string name) => XDocument.Load(Checkout.PathOf("Directory.Packages.props"))
        .Descendants("PackageVersion").Single(package => package.Attribute("Include")?.Value == name).Attribute("Version")!.Value;

    private static XDocument Specification(string package)
    {
        using var archive = ZipFile.OpenRead(package);
        using var file = archive.Entries.Single(entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return XDocument.Load(file);
    }

    private static string Value(XDocument specification, string name) =>
        specification.Descendants().FirstOrDefault(element => element.Name.LocalName == name)?.Value ?? "";

    private static HashSet<string> Names(string package)
    {
        using var archive = ZipFile.OpenRead(package);
        return [.. archive.Entries.Select(entry => entry.FullName)];
    }

    [GeneratedRegex(@"^(.+?)\.(\d+\.\d+\.\d+.*)\.nupkg$")]
    private static partial Regex PackageFile();
}
