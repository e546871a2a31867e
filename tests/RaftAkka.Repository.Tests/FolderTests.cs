using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// A folder is a namespace. Each project lists its folders from the top layer down, and a folder uses only
/// those after it, so there is no cycle. "." is the project's own folder.
/// </summary>
public sealed partial class FolderTests
{
    private static readonly ConcurrentDictionary<string, Source[]> SourcesByPath = new();
    private static readonly ConcurrentDictionary<string, string> RootNamespaces = new();
    private static readonly string[] Parents = ["src", "tests", "tests/benchmarks", "tests/campaigns"];

    private static readonly Dictionary<string, string> Layers = new()
    {
        ["RaftAkka.Protocol"] = "Rules Messages.Clients Messages.Peers Sessions Membership Entries Engines .",
        ["RaftAkka.Runtime"] = "Settings UserCode Hocon Dispatch Telemetry Platform Memory AkkaInternals",
        ["RaftAkka.Values"] = "Code Json Shapes",
        ["RaftAkka.Storage"] = "Operations Snapshots Backups Targets Log",
        ["RaftAkka"] = """
            . Sessions Actors Typed Client Tcp Server Server.Admission Server.Handlers Server.Archiving
            Client.Connections Inbound Server.Roles Server.Healing Server.Startup Server.Leadership
            Server.StateMachine Server.Reads Server.Membership Server.State Server.Messages Machine Digests
            Snapshots Peers Hosts Tls Access Wire Settings
            """,
        ["RaftAkka.KeyValue"] = "Actors Recipes Etcd . Wire Storage Data",
        ["RaftAkka.Cluster"] = """
            . Reporting Entities Aggregates.Sharding Aggregates.Routing Aggregates.Delivering
            Aggregates.Calling Aggregates.Copies Aggregates.Deciding Aggregates.Storing Aggregates.Diagnosis
            Aggregates.Overload Aggregates.Requests Aggregates.Values Aggregates.Naming Lifetime Formation
            HandOver Groups Projections Aggregates Reminders Erasing ValueChecks Rollout AkkaInternals
            """,
        ["RaftAkka.AspNetCore"] = ".",
        ["RaftAkka.Coordination"] = ". Store",
        ["RaftAkka.Etcd"] = ". Http Services Calls Import Auth Configuration",
        ["RaftAkka.Journal"] = """
            Storage Wire Copying Erasing Views Projections Decisions Reminders Snapshots Events Catalog State
            Headers Formats Rocks
            """,
        ["RaftAkka.Persistence"] = """
            . Handling Connections Inspecting Entities Moving Purging Queries Catalog Shapes Calls Headers
            Json Mending AkkaInternals
            """,
        ["RaftAkka.Persistence.Server"] = ". Groups",
        ["RaftAkka.Views"] = ". Checking Models Following Reading Files Translating",
        ["RaftAkka.Hosting"] = ". Runtime Systems Plans Health Leadership AkkaInternals",
        ["RaftAkka.TestKit"] = """
            . Local Users Runs Faults Worlds Checks Disks Network Engine Chance AkkaInternals
            """,
        ["RaftAkka.Tool"] = ". Verbs Up Shell Node Http Live Bench Certificates Guarding Cluster Output Cli",
    };

    private static readonly Dictionary<string, string> LayersOfTests = new()
    {
        ["RaftAkka.Testing"] = "Disks Judging Model Network . Harness",
        ["RaftAkka.Tests"] = """
            . Access Backups Client.Connections Client Dispatch Hocon Inbound Machine Digests Operations Peers
            Platform Server Server.Leadership Server.Membership Server.Reads Server.Roles Server.State
            Server.StateMachine Server.Healing Server.Startup Server.Cast Sessions Settings Snapshots Log
            Targets Tcp Telemetry Tls Typed UserCode Wire Support
            """,
        ["RaftAkka.Protocol.Tests"] = ". Entries Rules Membership Sessions",
        ["RaftAkka.Simulation"] = """
            . Exhaustive Judging Scenarios Tests Cli Breaks Workloads Releasing Restoring Operating
            """,
        ["RaftAkka.Processes"] = ". S3 Support",
        ["RaftAkka.Benchmarks"] = ". Counters Growth Heal Micro Scale Compare Peers State Watch",
        ["RaftAkka.Campaigns"] = """
            . Year Year.Steps Year.Running Year.Checking Messages Overload Links Counting Deploys Healing
            Sharding Shopping Stress Long Load Servers Fleet Watch
            """,
        ["RaftAkka.Fuzzing"] = ". Tests Targets",
    };

    public static TheoryData<string> Projects => [.. Layers.Keys, .. LayersOfTests.Keys];

    [Theory, MemberData(nameof(Projects))]
    public void Every_folder_has_one_place_among_the_layers(string project) => Assert.Equal(
        Folders(project).Order(StringComparer.Ordinal), LayersOf(project).Order(StringComparer.Ordinal));

    [Theory, MemberData(nameof(Projects))]
    public void A_folder_uses_only_folders_below_it(string project)
    {
        var layers = LayersOf(project);

        var upward = Folders(project).SelectMany(folder => UsedBy(project, folder)
            .Where(used => layers.IndexOf(used) < layers.IndexOf(folder))
            .Select(used => $"'{folder}' uses '{used}'")).ToList();

        Assert.True(
            upward.Count == 0,
            $"Against the order of layers, {string.Join(", ", upward)}. Move the code, or change the order.");
    }

    [Theory, MemberData(nameof(Projects))]
    public void A_namespace_has_the_name_of_its_folder(string project) =>
        Assert.All(
            Sources(project).Where(source => source.Namespace.Length > 0),
            source => Assert.Equal(source.Folder, source.Namespace));

    private static IEnumerable<string> Folders(string project) =>
        Sources(project).Select(source => NameOf(project, source.Folder)).Distinct();

    private static List<string> LayersOf(string project) =>
    [
        .. (Layers.GetValueOrDefault(project) ?? LayersOfTests[project])
            .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries),
    ];

    // The build removes unnecessary usings. Types of an outer namespace need no using.
    private static IEnumerable<string> UsedBy(string project, string folder)
    {
        var sources = Sources(project).ToList();
        var folders = sources.Select(source => source.Folder).ToHashSet();
        var inside = sources.Where(source => NameOf(project, source.Folder) == folder).ToList();
        var imported = inside.SelectMany(source => source.Usings).Where(folders.Contains).Select(name => NameOf(project, name));
        var outer = sources.Where(source => inside[0].Folder.StartsWith(source.Folder + ".", StringComparison.Ordinal))
            .Where(source => source.Types.Any(type => inside.Any(file => file.Names(type))))
            .Select(source => NameOf(project, source.Folder));
        return imported.Concat(outer).Distinct().Where(name => name != folder);
    }

    private static string NameOf(string project, string folder) =>
        folder[RootNamespaceOf(project).Length..] is ['.', .. var name] ? name : ".";

    private static string RootNamespaceOf(string project) => RootNamespaces.GetOrAdd(project, _ =>
        XDocument.Load(Path.Combine(PathOf(project), $"{project}.csproj"))
            .Descendants("RootNamespace").SingleOrDefault()?.Value ?? project);

    // A folder that only groups others adds nothing to the namespace.
    private static string NamespaceOf(string project, string file)
    {
        var folder = Path.GetDirectoryName(file)![PathOf(project).Length..];
        var path = GroupingFolder().Replace(project + folder, "");
        return RootNamespaceOf(project) + path[project.Length..].Replace('/', '.');
    }

    private static Source[] Sources(string project) => SourcesByPath.GetOrAdd(
        PathOf(project),
        path => [.. Checkout.Files(path, ".cs").Select(file => new Source(file, NamespaceOf(project, file)))]);

    private static string PathOf(string project) =>
        Parents.Select(parent => Checkout.PathOf(parent, project))
            .Single(folder => File.Exists(Path.Combine(folder, $"{project}.csproj")));

    [GeneratedRegex("(?<=^RaftAkka/)(Applications|Remoting)/|(?<=^RaftAkka.Hosting/)Node/")]
    private static partial Regex GroupingFolder();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex(@"^using (?:static )?(?:\w+ = )?([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex UsingLine();

    [GeneratedRegex(
        @"^(?:(?:public|internal|static|sealed|abstract|readonly|unsafe) )*(?:partial )?"
        + @"(?:class|struct|interface|enum|record(?: struct)?) (\w+)", RegexOptions.Multiline)]
    private static partial Regex TypeLine();

    // Names after a dot are members. Names in comments and strings are not uses.
    [GeneratedRegex(@"//[^\n]*|""(?:\\.|[^""\\\n])*""|(?<name>(?<![.\w])[A-Z]\w*)")]
    private static partial Regex Word();

    private sealed class Source
    {
        private readonly HashSet<string> _words;

        public Source(string file, string folder)
        {
            var text = File.ReadAllText(file);
            Folder = folder;
            Namespace = NamespaceLine().Match(text).Groups[1].Value;
            Usings = [.. UsingLine().Matches(text).Select(found => found.Groups[1].Value)];
            Types = [.. TypeLine().Matches(text).Select(found => found.Groups[1].Value)];
            _words = [.. Word().Matches(text).Select(found => found.Groups["name"].Value)];
        }

        public string Folder { get; }

        public string Namespace { get; }

        public IReadOnlyList<string> Usings { get; }

        public IReadOnlyList<string> Types { get; }

        public bool Names(string type) => _words.Contains(type);
    }
}
