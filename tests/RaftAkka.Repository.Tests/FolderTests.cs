using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// A folder is a namespace, and uses only types of the folders below it in this list. The list has every folder of each
/// project, with all the folders that it uses.
/// </summary>
public sealed partial class FolderTests
{
    private static readonly ConcurrentDictionary<string, Source[]> SourcesByPath = new();

    private static readonly Dictionary<string, string> Plans = new()
    {
        ["RaftAkka.Protocol"] = """
            Rules            : Messages.Peers Sessions Membership Entries Engines .
            Messages.Clients : Messages.Peers Sessions Membership .
            Messages.Peers   : Membership Entries .
            Sessions         : Entries .
            Membership       : .
            Entries          : .
            Engines          : .
            .                :
            """,
        ["RaftAkka"] = """
            .                   : Server Sessions Server.Healing Server.State Server.Messages Machine Snapshots Peers
                                  Log Settings Dispatch Memory Telemetry Hosts Operations Backups Targets
                                  Server.Archiving Wire AkkaInternals
            Sessions            : Client Server.Messages Machine Snapshots Peers Log UserCode Settings Dispatch Telemetry
                                  Hosts Memory Wire AkkaInternals
            Actors              : Typed Client Telemetry
            Typed               : Client Typed.Json Typed.Shapes UserCode Telemetry
            Typed.Json          : Typed.Shapes
            Typed.Shapes        :
            Client              : Client.Connections Inbound Hosts Tls Operations Snapshots Log Settings Dispatch Telemetry Wire
                                  Platform AkkaInternals
            Tcp                 : Hosts Tls Inbound Access Dispatch Telemetry Wire Settings Platform AkkaInternals
            Server              : Server.Admission Server.Handlers Server.Roles Server.Archiving Server.State
                                  Settings Dispatch Telemetry
            Server.Admission    : Server.Roles Server.Membership Server.State Telemetry
            Server.Handlers     : Server.Roles Server.Archiving Server.Healing Server.StateMachine
                                  Server.State Server.Messages Machine Snapshots Peers Log Digests Dispatch
                                  Telemetry
            Server.Archiving    : Server.Messages Backups Targets Machine Snapshots Peers Log Settings Dispatch
                                  Telemetry Server.State
            Operations          : Snapshots Log Backups Targets
            Client.Connections  : UserCode Settings Dispatch Telemetry Wire
            Inbound             : Hosts Access Settings Wire Telemetry AkkaInternals
            Server.Roles        : Server.Healing Server.Leadership Server.StateMachine Server.Reads Server.Membership
                                  Server.State Server.Messages Machine Snapshots Peers Log Dispatch Wire Telemetry
                                  Server.Startup
            Server.Healing      : Server.Leadership Server.StateMachine Server.Reads Server.Membership Server.State
                                  Digests Snapshots Peers Settings Log Telemetry Server.Startup
            Server.Startup      : Server.Membership Server.State Backups Log Settings Telemetry
            Server.Leadership   : Server.StateMachine Server.Reads Server.Membership Server.State Server.Messages
                                  Machine Snapshots Log Dispatch Wire Telemetry
            Server.StateMachine : Server.Reads Server.Membership Server.State Machine Digests Snapshots Log Settings
                                  Telemetry
            Server.Reads        : Server.Membership Server.State Machine Settings Dispatch
            Server.Membership   : Server.State Machine Snapshots Peers Log Settings Telemetry
            Server.State        : Server.Messages Machine Memory Snapshots Peers Log Settings Telemetry
                                  Backups
            Server.Messages     : Machine
            Machine             : Memory Digests Snapshots Log UserCode Dispatch Wire Telemetry
            Digests             : Snapshots UserCode
            Snapshots           : Peers Log UserCode Settings Dispatch Telemetry Wire
            Peers               : Hosts Settings Dispatch Telemetry Wire Platform AkkaInternals
            Hosts               : Tls Access Memory Settings Telemetry Wire AkkaInternals
            Tls                 : Access Settings Dispatch Telemetry Hocon Platform
            Access              : Hocon
            Settings            : Log Wire Hocon Targets Backups
            Backups             : Targets
            Targets             : Log Platform
            Log                 : Dispatch Telemetry Platform
            UserCode            :
            Hocon               :
            Dispatch            : Telemetry AkkaInternals
            Telemetry           : Platform AkkaInternals
            Platform            :
            Memory              :
            Wire                : AkkaInternals
            AkkaInternals       :
            """,
        ["RaftAkka.KeyValue"] = """
            Actors           : . Data
            Recipes          : . Data
            Etcd             : . Wire Storage Data
            .                : Wire Storage Data
            Wire             : Storage Data
            Storage          : Data
            Data             :
            """,
        ["RaftAkka.Cluster"] = """
            .           : Lifetime Formation Groups Reminders Erasing
                          Aggregates.Sharding Aggregates
            Aggregates.Sharding  : Aggregates.Calling Aggregates.Deciding Aggregates.Storing Aggregates.Diagnosis
                                   Aggregates.Requests Aggregates.Values Aggregates Reminders Rollout
            Aggregates.Calling   : Aggregates.Deciding Aggregates.Diagnosis Aggregates.Requests Aggregates.Values
                                   Aggregates
            Aggregates.Deciding  : Aggregates.Storing Aggregates.Diagnosis Aggregates.Requests Aggregates.Values
                                   Aggregates Reminders
            Aggregates.Storing   : Aggregates.Diagnosis Aggregates.Requests Aggregates
            Aggregates.Diagnosis : Aggregates.Requests Aggregates
            Aggregates.Requests  : Aggregates.Values Aggregates
            Aggregates.Values    : Aggregates Entities
            Aggregates  : Entities Reminders
            Lifetime    : Formation Rollout
            Formation   : HandOver AkkaInternals
            HandOver    :
            Groups      :
            Entities    : Reminders Capturing AkkaInternals
            Projections : Reminders Capturing Rollout
            Reminders   : Capturing Erasing Rollout AkkaInternals
            Erasing     :
            Capturing   :
            Rollout     : AkkaInternals
            AkkaInternals :
            """,
        ["RaftAkka.Coordination"] = """
            .     : Store
            Store :
            """,
        ["RaftAkka.Etcd"] = """
            .             : Http Services Calls Configuration
            Http          : Services Calls Auth
            Services      : Calls Auth
            Calls         : Auth Configuration
            Import        : Auth
            Auth          :
            Configuration :
            """,
        ["RaftAkka.Persistence"] = """
            .           : Connections Inspecting Entities Moving Queries Calls Wire Erasing Decisions Reminders Formats Mending
            Handling    : Calls Views Projections Formats
            Connections : Entities Calls Storage Wire Views Formats
            Inspecting  : Entities
            Entities    : Calls Erasing Formats AkkaInternals
            Moving      : Calls Copying Decisions Views Projections Reminders Events Formats
            Queries     : Calls Wire Projections Events Formats
            Calls       : Wire Copying Erasing Views Projections Reminders Snapshots Events Formats Json Mending
                          AkkaInternals
            Storage     : Wire Copying Decisions Erasing Views Projections Reminders Snapshots Events State Formats Rocks
            Wire        : Copying Decisions Erasing Views Projections Reminders Snapshots Events Formats
            Copying     : Views Decisions Projections Reminders Events State Formats
            Erasing     : Views Decisions Projections Reminders Snapshots Events State Formats
            Views       : Projections Events State Formats
            Projections : Reminders Events State Formats
            Decisions   : Reminders Events State Formats
            Reminders   : Events State Formats
            Snapshots   : Events State Formats
            Events      : State Formats
            State       : Formats
            Formats     :
            Json        :
            Mending     :
            Rocks       :
            AkkaInternals :
            """,
        ["RaftAkka.Persistence.Server"] = """
            .      : Groups
            Groups :
            """,
        ["RaftAkka.Views"] = """
            .         : Checking Following Reading Models Files
            Checking  : Following Files
            Models    : Files
            Following : Reading Files
            Reading   : Files
            Files     :
            """,
        ["RaftAkka.Hosting"] = """
            .             : Runtime Systems Plans Leadership Health AkkaInternals
            Runtime       : Systems Plans Health Leadership
            Systems       : Leadership Health
            Plans         :
            Health        :
            Leadership    :
            AkkaInternals :
            """,
        ["RaftAkka.TestKit"] = """
            .       : Local Users Runs Faults Worlds Engine
            Local   : Disks
            Users   : Runs Faults Worlds Checks Disks Chance
            Runs    : Faults Worlds Checks Chance
            Faults  : Worlds Checks Disks Network Engine Chance
            Worlds  : Checks Disks Network Engine Chance
            Checks  : Disks Engine
            Disks   : Engine Chance
            Network : Engine Chance
            Engine  : Chance AkkaInternals
            Chance  :
            AkkaInternals :
            """,
        ["RaftAkka.Tool"] = """
            .                : Verbs Up Node Bench Guarding Cluster Output Cli
            Verbs            : Up Shell Node Http Bench Certificates Guarding Cluster Output Cli
            Up               : Shell Http Certificates Cluster Output Cli
            Shell            : Cluster Output Cli
            Node             : Http Live Output Cli
            Http             : Live Cluster Cli
            Live             : Output
            Bench            : Cluster Output Cli
            Certificates     : Cli
            Guarding         : Cli
            Cluster          : Output Cli
            Output           :
            Cli              :
            """,
    };

    private static readonly Dictionary<string, string> PlansOfTests = new()
    {
        ["RaftAkka.Testing"] = """
            Disks   :
            Judging :
            Model   :
            Network :
            .       :
            """,
        ["RaftAkka.Tests"] = """
            .                   : Support Typed
            Access              : Wire
            Backups             : Server.Cast Support
            Client.Connections  : Client
            Client              : Server.Cast Snapshots Log Support
            Dispatch            : Server.Cast Snapshots Support
            Hocon               :
            Inbound             : Support
            Machine             : Snapshots Support
            Digests             :
            Operations          : Snapshots Log
            Peers               : Support
            Platform            :
            Server              : Server.Cast
            Server.Leadership   : Server.Cast
            Server.Membership   : Server.Cast Support
            Server.Reads        : Server.Cast
            Server.Roles        : Server.Cast Support
            Server.State        : Server.Cast
            Server.StateMachine : Server.Cast
            Server.Healing      : Server.Cast
            Server.Startup      : Server.Cast
            Server.Cast         : Support
            Sessions            : Snapshots Support
            Settings            :
            Snapshots           : Log Support
            Log                 :
            Targets             :
            Tcp                 : Tls Wire Support
            Telemetry           :
            Tls                 : Support
            Typed               :
            UserCode            :
            Wire                : Support
            Support             :
            """,
        ["RaftAkka.Protocol.Tests"] = """
            .          :
            Entries    :
            Rules      : Membership
            Membership :
            Sessions   :
            """,
        ["RaftAkka.Simulation"] = """
            .          : Cli
            Exhaustive :
            Judging    :
            Scenarios  : Breaks Workloads
            Tests      : Cli Breaks Workloads Operating Restoring
            Cli        : Breaks Workloads
            Breaks     : Workloads Operating
            Workloads  : Operating Restoring
            Restoring  : Operating
            Operating  :
            """,
        ["RaftAkka.Processes"] = """
            .       : Support
            S3      : Support
            Support :
            """,
        ["RaftAkka.Benchmarks"] = """
            .        : Counters Growth Heal Micro Scale Compare Peers State
            Counters : Compare Watch
            Growth   : Peers
            Heal     :
            Micro    :
            Scale    : Compare
            Compare  : Peers
            Peers    :
            State    :
            Watch    :
            """,
        ["RaftAkka.Campaigns"] = """
            .             : Year Links Counting Deploys Healing Sharding Shopping Stress Long Servers Fleet
                            Overload
            Year          : Year.Steps Year.Running Year.Checking
            Year.Steps    : Year.Running Year.Checking
            Year.Running  : Year.Checking Deploys Servers
            Year.Checking :
            Overload      : Links Counting Deploys
            Links         : Counting Deploys Shopping
            Counting      : Deploys Shopping
            Deploys       : Servers
            Healing       : Load Servers
            Sharding      : Load Servers
            Shopping      :
            Stress        : Long Fleet
            Long          : Fleet Watch
            Load          :
            Servers       :
            Fleet         :
            Watch         :
            """,
        ["RaftAkka.Fuzzing"] = """
            .       : Targets
            Tests   : Targets
            Targets :
            """,
    };

    public static TheoryData<string> Projects => [.. Plans.Keys, .. PlansOfTests.Keys];

    [Theory, MemberData(nameof(Projects))]
    public void The_allowed_dependencies_are_those_of_the_code(string project)
    {
        var drawn = Folders(project).Order(StringComparer.Ordinal)
            .Select(folder => $"{folder} : {string.Join(' ', UsedBy(project, folder).Order(StringComparer.Ordinal))}");
        var planned = Plan(project)
            .Select(line => $"{line.Folder} : {string.Join(' ', line.Used.Order(StringComparer.Ordinal))}")
            .Order(StringComparer.Ordinal);

        Assert.True(planned.SequenceEqual(drawn), $"The code has: {string.Join("; ", drawn.Except(planned))}");
    }

    [Theory, MemberData(nameof(Projects))]
    public void A_folder_uses_only_folders_below_it(string project)
    {
        var plan = Plan(project);

        Assert.All(plan, (line, at) => Assert.Empty(line.Used.Except(plan.Skip(at + 1).Select(below => below.Folder))));
    }

    [Theory, MemberData(nameof(Projects))]
    public void A_namespace_has_the_name_of_its_folder(string project) =>
        Assert.All(
            Sources(project).Where(source => source.Namespace.Length > 0),
            source => Assert.Equal(source.Folder, source.Namespace));

    internal static List<(string Folder, string[] Used)> Plan(string project) =>
        [.. PlanEntry().Matches(Plans.GetValueOrDefault(project) ?? PlansOfTests[project]).Select(entry => (
            entry.Groups["folder"].Value, entry.Groups["used"].Value.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries)))];

    /// <summary>A folder that only groups others adds nothing to the namespace. Values are a part of Typed.</summary>
    internal static string NamespaceOf(string path) =>
        GroupingFolder().Replace(path.Replace("RaftAkka/Foundation/Values/", "RaftAkka/Typed/", StringComparison.Ordinal), "")
            .Replace('/', '.');

    private static IEnumerable<string> Folders(string project) =>
        Sources(project).Select(source => NameOf(project, source.Folder)).Distinct();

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

    private static string NameOf(string project, string folder) => folder == project ? "." : folder[(project.Length + 1)..];

    private static Source[] Sources(string project) => SourcesByPath.GetOrAdd(
        PathOf(project), path => [.. Repository.Files(path, ".cs").Select(file => new Source(file, path))]);

    private static string PathOf(string project) => Repository.PathOf(Plans.ContainsKey(project) ? "src" : "tests", project);

    [GeneratedRegex("(?<=^RaftAkka/)(Applications|Foundation/(Storage|Remoting|Runtime))/|(?<=^RaftAkka.Hosting/)Node/")]
    private static partial Regex GroupingFolder();

    // A long list of names continues in the next line.
    [GeneratedRegex(@"^(?<folder>\S+) +:(?<used>[^:]*)(?=^\S|\z)", RegexOptions.Multiline)]
    private static partial Regex PlanEntry();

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

        public Source(string file, string path)
        {
            var text = File.ReadAllText(file);
            Folder = NamespaceOf(Path.GetRelativePath(Path.GetDirectoryName(path)!, Path.GetDirectoryName(file)!));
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
