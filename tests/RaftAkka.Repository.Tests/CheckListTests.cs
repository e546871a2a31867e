using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// Every check belongs to <c>dotnet test</c>, <c>.ci/run</c> or <c>tests/release.sh</c>. A check that no
/// command runs rots unseen. What is no check is listed here, with the reason.
/// </summary>
public sealed partial class CheckListTests
{
    private const string Table = "tests/release/release-steps.txt";

    private static readonly string[] Commands = [".ci/run", "tests/release.sh"];

    private static readonly Dictionary<string, string> OtherScripts = new()
    {
        [".ci/settings-reference"] = "It generates a page, which SettingsReferenceTests checks.",
        ["tests/compatibility/add-data.sh"] = "It generates the fixtures of a release.",
        ["tests/compatibility/add-release.sh"] = "It records a release, after the checks.",
        ["tests/compatibility/sources.sh"] = "It is a part of the scripts that build a release.",
        ["tests/compatibility/programs/use-template.sh"] = "It is a part of run.sh beside it.",
        ["tests/campaigns/operations/costs.sh"] = "It measures, and has no verdict.",
        ["tests/campaigns/year/build.sh"] = "It is a part of tests/campaigns/year/run.sh.",
        ["up.sh"] = "It is for users. reader.sh runs it, as the README's first command.",
    };

    private static readonly Dictionary<string, string> OtherEtcdParts = new()
    {
        ["quick"] = "It is a selection of the other parts, for tests/release/native.sh.",
        ["snapshots"] = "It generates snapshots.zip.",
        ["speed"] = "It measures, and has no verdict.",
    };

    private static readonly Dictionary<string, string> OtherPrograms = new()
    {
        ["tests/campaigns/RaftAkka.Etcd.Differential"] = "It is a part of tests/campaigns/etcd/run.sh.",
        ["tests/RaftAkka.Fuzzing"] = "It is a part of fuzz.sh.",
        ["tests/campaigns/mutation"] = "It is a part of mutate.sh.",
        ["tests/RaftAkka.Cluster.Tests"] = "Its tests start it as a second process.",
        ["tests/RaftAkka.Persistence.Tests"] = "Its tests start it as a second process.",
        ["tests/RaftAkka.Processes"] = "Its tests start it as a second process.",
        ["tests/RaftAkka.Tests"] = "Its tests start it as a second process.",
    };

    private static readonly string[] Steps = LinesOf([Table]);

    [Fact]
    public void Every_script_belongs_to_a_command()
    {
        string[] folders = [".ci", "docs", "hocon", "src", "tests"];
        var scripts = folders.SelectMany(folder => Checkout.Files(Checkout.PathOf(folder), ""))
            .Concat(Directory.EnumerateFiles(Checkout.Root))
            .Where(IsScript)
            .Select(file => Checkout.Shown(file).Replace('\\', '/'));
        var lines = LinesOf([.. Commands, Table, "tests/release/release-functions.sh"]);

        AssertAllRun(
            scripts.Except(Commands), script => lines.Any(line => HasWords(line, script)), OtherScripts);
    }

    [Fact]
    public void Every_project_of_the_tests_is_in_the_solution()
    {
        var solution = Read("RaftAkka.sln").Replace('\\', '/');

        Assert.All(
            Checkout.Files(Checkout.PathOf("tests"), ".csproj"),
            project => Assert.Contains(
                Checkout.Shown(project).Replace('\\', '/'), solution, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_python_file_for_etcd_is_called_or_imported()
    {
        var files = Checkout.Files(Checkout.PathOf("tests/campaigns/etcd"), ".py").ToList();
        var lines = LinesOf(["tests/campaigns/etcd/run.sh", .. files]);

        AssertAllRun(
            files.Select(file => Path.GetFileNameWithoutExtension(file)),
            name => lines.Any(line => HasWords(line, $"python {name}.py")
                || HasWords(line, $"from {name} import") || HasWords(line, $"import {name}")),
            others: []);
    }

    // A project of tests can have a campaign behind its entry point.
    [Fact]
    public void Every_program_belongs_to_a_command()
    {
        var programs = Checkout.Files(Checkout.PathOf("tests"), ".csproj")
            .Where(project => File.ReadAllText(project).Contains("<OutputType>Exe", StringComparison.Ordinal))
            .Select(project => Checkout.Shown(Path.GetDirectoryName(project)!).Replace('\\', '/'));
        var lines = LinesOf([Table, "tests/release/release-functions.sh"]);

        AssertAllRun(
            programs, program => lines.Any(line => HasWords(line, $"--project {program}")), OtherPrograms);
    }

    [Fact]
    public void Every_part_of_etcds_script_belongs_to_a_command() => AssertAllRun(
        NamesIn(Read("tests/campaigns/etcd/run.sh"), CaseLabel()),
        part => IsStep($"tests/campaigns/etcd/run.sh {part}"),
        OtherEtcdParts);

    // The simulator's own tests show that a campaign without a chosen workload has all of them.
    [Fact]
    public void Every_workload_of_the_simulator_gets_fresh_seeds()
    {
        var campaigns = Steps.Where(line => HasWords(line, "--campaign") && !HasWords(line, "--break"));

        AssertAllRun(
            NamesIn(Read("tests/RaftAkka.Simulation/Workloads/AllWorkloads.cs"), WorkloadName()),
            name => campaigns.Any(line =>
                !HasWords(line, "--workload") || HasWords(line, $"--workload {name}")),
            others: []);
    }

    [Fact]
    public void Every_campaign_belongs_to_a_command()
    {
        // C# takes the indentation of the closing quotes from each line of the text.
        var source = Read("tests/campaigns/RaftAkka.Campaigns/Usage.cs");
        var usage = source.Replace($"\n{ClosingQuotes().Match(source).Groups[1]}", "\n");

        AssertAllRun(
            NamesIn(usage, Verb()),
            verb => IsStep(verb == "year" ? "tests/campaigns/year/run.sh" : $"campaign {verb}"),
            others: []);
    }

    private static void AssertAllRun(
        IEnumerable<string> found, Func<string, bool> isRun, Dictionary<string, string> others)
    {
        var names = found.ToList();
        Assert.True(names.Count > 0, "This test finds nothing to check. Has a file changed its layout?");

        var notRun = names.Where(name => !isRun(name)).ToList();
        var forgotten = notRun.Except(others.Keys).Select(name =>
            $"No command runs '{name}'. Add it to {Table}, or say in {nameof(CheckListTests)} why not.");
        var stale = others.Keys.Except(notRun).Select(name =>
            $"'{name}' is gone, or a command runs it. Remove it from {nameof(CheckListTests)}.");

        var problems = forgotten.Concat(stale).ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    private static string[] LinesOf(string[] files) =>
    [
        .. files.SelectMany(file => File.ReadLines(Checkout.PathOf(file)))
            .Where(line => !line.TrimStart().StartsWith('#')),
    ];

    private static bool IsStep(string words) => Steps.Any(line => HasWords(line, words));

    private static bool HasWords(string line, string words) =>
        Regex.IsMatch(line, $@"(?<![\w./-]){Regex.Escape(words)}(?![\w./-])");

    // Windows has no bit for executables.
    private static bool IsScript(string file)
    {
        using var bytes = File.OpenRead(file);
        return bytes.ReadByte() == '#' && bytes.ReadByte() == '!';
    }

    private static string Read(string file) => File.ReadAllText(Checkout.PathOf(file));

    private static IEnumerable<string> NamesIn(string text, Regex name) =>
        name.Matches(text).Select(match => match.Groups["name"].Value);

    [GeneratedRegex(@"^ +(?<name>[\w-]+)\) ", RegexOptions.Multiline)]
    private static partial Regex CaseLabel();

    [GeneratedRegex(@"\[""(?<name>[\w-]+)""\] =|Default = ""(?<name>[\w-]+)""")]
    private static partial Regex WorkloadName();

    [GeneratedRegex("^( *)\"\"\";", RegexOptions.Multiline)]
    private static partial Regex ClosingQuotes();

    [GeneratedRegex(@"^  (?<name>[a-z][\w-]*)", RegexOptions.Multiline)]
    private static partial Regex Verb();
}
