using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Options;
using RaftAkka.Hosting;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// What the documentation shows works, and what it names exists. Commands of <c>raftakka</c> run in
/// <c>RaftAkka.Processes</c>, those of the simulator are checked in <c>RaftAkka.Simulation</c>.
/// </summary>
public sealed partial class DocumentationTests : IDisposable
{
    // The journal's tests import the block of JSON lines.
    private static readonly string[] Tested = ["sh", "console", "csharp", "hocon", "json", "jsonl", "mermaid"];

    private static readonly Lazy<HashSet<string>> NamesInCode = new(() =>
    [
        .. Checkout.Files(Checkout.Root, ".cs", ".csproj", ".props", ".conf", ".proto")
            .SelectMany(file => Word().Matches(File.ReadAllText(file))).Select(match => match.Value),
    ]);

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-docs-").FullName;

    public static TheoryData<string> Pages => [.. MarkdownPage.All.Select(page => page.File)];

    // TutorialScript builds and runs every block of a tutorial.
    public static TheoryData<string> PagesButTheTutorials =>
        [.. MarkdownPage.All.Select(page => page.File).Except(TutorialScript.Pages)];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory, MemberData(nameof(PagesButTheTutorials))]
    public void A_code_block_has_a_language_that_is_tested(string page) =>
        Assert.Empty(MarkdownPage.Read(page).Languages().Except(Tested));

    [Theory, MemberData(nameof(PagesButTheTutorials))]
    public void A_program_is_compiled_as_an_example(string page)
    {
        var samples = Checkout.Files(Checkout.PathOf("docs/samples"), ".cs")
            .Concat(Checkout.Files(Checkout.Templates, ".cs")).Select(File.ReadAllText).ToList();

        Assert.All(MarkdownPage.Read(page).Blocks("csharp"), program => Assert.True(
            samples.Exists(sample => HasUsingsOf(sample, program) && Shows(sample, Usings().Replace(program, ""))),
            $"{page}: no sample or file of the template has these using lines and this code:\n{program}"));
    }

    [Theory, MemberData(nameof(Pages))]
    public void A_configuration_is_accepted(string page)
    {
        foreach (var sample in Directory.EnumerateFiles(Checkout.PathOf("hocon"), "*.conf"))
            File.Copy(sample, Path.Combine(_folder, Path.GetFileName(sample)));
        var file = Path.Combine(_folder, "shown.conf");

        Assert.All(MarkdownPage.Read(page).Blocks("hocon"), shown =>
        {
            // A list of servers excludes members. With an own address, its example hosts are not looked up.
            var basis = shown.Contains("\n  servers = ", StringComparison.Ordinal)
                ? """raft { cluster-id = demo, address = "127.0.0.1:4051", data-directory = data }"""
                : "include \"node1.conf\"";
            File.WriteAllText(file, $"{basis}\n{shown}");
            Assert.NotNull(RaftConfigFile.Load(file).NodeSettings());
            Assert.All(SettingOfAkka().Matches(shown), key => Assert.True(
                ReferenceConfig.Default.HasPath(key.Value), $"{page}: reference.conf has no {key.Value}"));
        });
    }

    [Theory, MemberData(nameof(Pages))]
    public void An_applications_settings_are_accepted(string page) => Assert.All(MarkdownPage.Read(page).Blocks("json"), shown =>
    {
        using var json = new MemoryStream(Encoding.UTF8.GetBytes(shown));
        var services = new ServiceCollection()
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().AddJsonStream(json).Build());
        services.AddRaft(raft => raft.StateMachine = () => throw new NotSupportedException());
        using var provider = services.BuildServiceProvider();

        // Reading options with mistakes throws.
        Assert.NotEmpty(provider.GetRequiredService<IOptions<RaftOptions>>().Value.Cluster);
        Assert.Null(provider.GetRequiredService<IOptions<RaftClientOptions>>().Value.Tune);
    });

    [Theory, MemberData(nameof(PagesButTheTutorials))]
    public void A_command_exists(string file)
    {
        var page = MarkdownPage.Read(file);
        var runs = page.Commands().Any(command => command.StartsWith("raftakka ", StringComparison.Ordinal)
            || command.Contains("| raftakka ", StringComparison.Ordinal));

        foreach (var command in page.Commands())
        {
            var words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.True(runs || words[0] == "dotnet" || words[0].Contains('/', StringComparison.Ordinal),
                $"{file}: no test runs '{command}'. Only pages with commands of raftakka are run as scripts.");

            var own = words.TakeWhile(word => word != "--").Select(word => word.Trim('"')).ToList();
            if (own[0] == "dotnet" || !runs)
                Assert.All(own.Where(word => IsPath(word) && word != "out/raftakka"), AssertExists);
            foreach (var filter in own.Where(word => word.StartsWith("FullyQualifiedName~", StringComparison.Ordinal)))
                Assert.Contains(filter["FullyQualifiedName~".Length..], NamesInCode.Value);
            if (own.Contains("tests/benchmarks/RaftAkka.Benchmarks") && words.Length > own.Count + 1)
                Assert.Contains($"\n  {words[own.Count + 1]} ", BenchmarkUsage(), StringComparison.Ordinal);
        }
    }

    [Theory, MemberData(nameof(Pages))]
    public void A_link_has_a_target(string file)
    {
        var page = MarkdownPage.Read(file);
        foreach (Match link in Link().Matches(page.Prose))
        {
            var (target, heading) = (link.Groups[1].Value, link.Groups[2].Value);
            var path = target.Length == 0 ? file : Path.Combine(Path.GetDirectoryName(file)!, target);
            AssertExists(path);
            if (heading.Length > 0)
                Assert.Contains(heading[1..], Headings().Matches(MarkdownPage.Read(path).Prose).Select(Anchor));
        }
        Assert.All(Reference().Matches(page.Prose), reference =>
            Assert.Contains($"\n{reference.Value}: ", page.Text, StringComparison.Ordinal));
    }

    [Theory, MemberData(nameof(Pages))]
    public void Names_in_code_style_exist(string file)
    {
        var page = MarkdownPage.Read(file);
        var inPictures = page.Blocks("mermaid").SelectMany(picture => NameInPicture().Matches(picture)).Select(name => name.Value);
        var code = page.InlineCode.Concat(inPictures).ToList();

        Assert.All(code.Where(IsPath), AssertExists);
        Assert.All(code.Where(name => Identifier().IsMatch(name)).SelectMany(name => name.Split('.')), name => Assert.True(
            NamesInCode.Value.Contains(name), $"{file} names `{name}`, and no code does. Was it renamed?"));
        Assert.All(code.Select(name => name.Split(' ')[0]).Where(name => Setting().IsMatch(name)), key => Assert.True(
            ReferenceConfig.Default.HasPath(key) || MetricNamesTests.Names.Contains(key),
            $"{file} names `{key}`, which is neither in reference.conf nor a metric."));
    }

    [Theory, MemberData(nameof(Pages))]
    public void Addresses_are_loopback_or_documentation_addresses(string page) => Assert.All(
        Address().Matches(MarkdownPage.Read(page).Text),
        found => Assert.Matches(@"^(127\.|0\.0\.0\.0|192\.0\.2\.|198\.51\.100\.|203\.0\.113\.)", found.Value));

    [Fact]
    public void The_diagram_of_projects_shows_their_references()
    {
        var shown = MarkdownPage.Read("docs/internals/architecture.md").Blocks("mermaid").First().Split('\n')
            .Where(line => line.Contains("-->", StringComparison.Ordinal)).Select(line => line.Trim());
        var references = Checkout.Files(Checkout.PathOf("src"), ".csproj")
            .Where(project => !Checkout.IsOfTemplate(project))
            .SelectMany(project => ProjectReference().Matches(File.ReadAllText(project))
                .Select(found => $"{Path.GetFileNameWithoutExtension(project)} --> {found.Groups[1].Value}"));

        Assert.Equal(references.Order(StringComparer.Ordinal), shown.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_table_of_test_projects_has_every_project() => Assert.Equal(
        Checkout.Files(Checkout.PathOf("tests"), ".csproj")
            .Where(project => File.ReadAllText(project).Contains("\"Microsoft.NET.Test.Sdk\"", StringComparison.Ordinal))
            .Select(project => Checkout.Shown(Path.GetDirectoryName(project)!)).Order(StringComparer.Ordinal),
        MarkdownPage.Read("tests/README.md").Rows("project", "what it tests")
            .Select(row => row[0].Trim('`')).Order(StringComparer.Ordinal));

    [Fact]
    public void The_table_of_dependencies_has_every_package()
    {
        var shown = MarkdownPage.Read("docs/internals/contributing.md").Rows("package", "why").SelectMany(row => row[0].Split(", "));
        var referenced = Checkout.Files(Checkout.Root, ".csproj", ".props").Where(project => !Checkout.IsOfTemplate(project))
            .SelectMany(project => Package().Matches(File.ReadAllText(project))).Select(found => found.Groups[1].Value).Distinct();

        Assert.Equal(referenced.Order(StringComparer.Ordinal), shown.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_glossary_has_its_terms_in_order()
    {
        var terms = MarkdownPage.Read("docs/learning/glossary.md").Rows("term", "meaning", "in code").Select(row => row[0]).ToList();

        Assert.NotEmpty(terms);
        Assert.Equal(terms.Distinct().Order(StringComparer.Ordinal), terms);
    }

    // A page may leave out using lines, but shows none that its sample lacks.
    private static bool HasUsingsOf(string example, string program) => Usings().Match(program).Value
        .Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .All(line => $"\n{example}".Contains($"\n{line}\n", StringComparison.Ordinal));

    // Lines of a file, as they are but for the indentation that all of them have in the file.
    private static bool Shows(string example, string program) => Enumerable.Range(0, 4).Any(depth =>
    {
        var indented = program.TrimEnd().Split('\n').Select(line => line.Length > 0 ? new string(' ', 4 * depth) + line : line);
        return $"\n{example}\n".Contains($"\n{string.Join('\n', indented)}\n", StringComparison.Ordinal);
    });

    private static bool IsPath(string text) => PathFromRoot().IsMatch(text);

    private static void AssertExists(string path)
    {
        if (Path.Exists(Checkout.PathOf(path))) return;

        var moved = Checkout.Files(Checkout.Root, Path.GetFileName(path)).Select(Checkout.Shown);
        Assert.Fail($"{path} does not exist. Files of that name: {string.Join(", ", moved.DefaultIfEmpty("none"))}");
    }

    private static string BenchmarkUsage() =>
        Regex.Replace(File.ReadAllText(Checkout.PathOf("tests/benchmarks/RaftAkka.Benchmarks/Usage.cs")), @"\n +", "\n  ");

    // As GitHub makes them: lower case, no punctuation, dashes for spaces.
    private static string Anchor(Match heading) =>
        Regex.Replace(heading.Groups[1].Value.ToLowerInvariant(), @"[^\w\- ]", "").Replace(' ', '-');

    [GeneratedRegex(@"\A(using [\w.]+;\n)+\n")]
    private static partial Regex Usings();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"^[A-Z]\w*[a-z]\w*(\.[A-Z]\w+)*$")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\b([A-Z][a-z]+){2,}\b")]
    private static partial Regex NameInPicture();

    [GeneratedRegex(@"^(src|tests|hocon|docs|\.ci)/[^\s*]*$|^\w+\.sln$")]
    private static partial Regex PathFromRoot();

    [GeneratedRegex(@"^raft(\.[a-z-]+)+$")]
    private static partial Regex Setting();

    [GeneratedRegex(@"^akka(\.[a-z-]+)+", RegexOptions.Multiline)]
    private static partial Regex SettingOfAkka();

    // [text](target), and [text]: target, which stands for every [text] of the page.
    [GeneratedRegex(@"(?:\]\(|^\[[^\]]+\]: )(?!https?:)([^)#\s]*)(#[^)\s]*)?", RegexOptions.Multiline)]
    private static partial Regex Link();

    [GeneratedRegex(@"\[`[^`]+`\](?![:(])")]
    private static partial Regex Reference();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Headings();

    [GeneratedRegex(@"\b\d{1,3}(\.\d{1,3}){3}\b")]
    private static partial Regex Address();

    [GeneratedRegex(@"<ProjectReference Include=""[^""]*/([\w.]+)\.csproj""")]
    private static partial Regex ProjectReference();

    [GeneratedRegex(@"<PackageReference Include=""([^""]+)""")]
    private static partial Regex Package();
}
