using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>The commands of the documentation, run as a reader would run them.</summary>
[Needs(Need.Sockets | Need.Processes)]
public sealed partial class DocumentedCommandsTests : IDisposable
{
    private const string Prompt = "raftakka> ";
    private const string StartSampleServers = "for n in 1 2 3 4 5; do raftakka node hocon/node$n.conf & done";

    // The first read succeeds as soon as the servers have elected a leader.
    private static readonly string UntilTheyServe = $"raftakka list --config hocon/client.conf {string.Join(' ', Patient.Timeout)}";

    // A reader measures for longer. A run fails if the machine stalls for all of its time.
    private const string Bench = "raftakka bench --warm-up 1ms --seconds 2s ";

    // Six servers start, and two dozen commands run.
    private static readonly TimeSpan TimeMax = 5 * Patience.Limit;

    private readonly TempFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(9);

    public void Dispose() => _folder.Dispose();

    // Each page works on the sample servers, so one shell with one cluster runs them all. The page that ends it is the last.
    [FactOn(Systems.Linux)]
    public async Task The_commands_of_all_pages_succeed_in_one_shell()
    {
        var pages = MarkdownPage.All.Where(page => Script(page).Contains("raftakka ", StringComparison.Ordinal))
            .Where(page => page.File != "docs/operating/etcd-moving.md")   // It needs etcd; tests/campaigns/etcd/moving.py runs it.
            .Where(page => !Path.GetFileName(page.File).StartsWith("tutorial", StringComparison.Ordinal))   // They have own servers.
            .OrderBy(page => Script(page).Contains("kill ", StringComparison.Ordinal)).ToList();
        Assert.All(
            pages.Where(page => Script(page).Contains("hocon/", StringComparison.Ordinal)),
            page => Assert.Contains(StartSampleServers, Script(page), StringComparison.Ordinal));
        Directory.CreateDirectory(_folder["hocon"]);
        foreach (var sample in Directory.EnumerateFiles(Built.Hocon, "*.conf"))
            Write(Path.Combine("hocon", Path.GetFileName(sample)), File.ReadAllText(sample));
        File.AppendAllText(_folder["hocon/cluster.conf"], Patient.Node);
        File.AppendAllText(_folder["hocon/client.conf"], Patient.Client);
        foreach (var shown in pages.SelectMany(page => page.Blocks("hocon")).Where(shown => FileName().IsMatch(shown)))
            Write(FileName().Match(shown).Groups[1].Value, shown);
        var commands = pages.Select(page =>
            $": {page.File}\n{Script(page).Replace(StartSampleServers, "", StringComparison.Ordinal)}"
                .Replace("raftakka bench ", Bench, StringComparison.Ordinal));
        Write("pages.sh", $"""
            set -e
            trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
            cd {_folder.Path}
            export PATH={Path.GetDirectoryName(Built.Executable)}:$PATH
            set -x
            {StartSampleServers}
            {UntilTheyServe}
            {string.Join('\n', commands)}
            """);

        using var script = RunningTool.StartProgram("bash", _folder["pages.sh"]);
        script.EndInput();
        var ended = await script.EndedAsync(TimeMax);

        Assert.True(ended.Status == 0, $"A command failed, the last one of these:\n{ended.Error}\n{ended.Out}");
    }

    [FactOn(Systems.Linux)]
    public async Task The_quick_start_of_the_readme_prints_what_it_shows()
    {
        var readme = MarkdownPage.Read("README.md");
        var shown = readme.Blocks("console").Single().TrimEnd().Split('\n');

        // The build of these tests stands in for the reader's, which would take a minute.
        var built = typeof(FreePorts).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        var script = Checkout.PathOf(readme.Commands().First());
        var commands = File.ReadAllText(script)
            .Replace("dotnet build ", "true ", StringComparison.Ordinal)
            .Replace("Release", built, StringComparison.Ordinal);

        // Both streams are one, as in a terminal.
        using var up = RunningTool.StartProgram(
            "bash", "-c", $"test -x \"$0\" && cd '{_folder.Path}' || exit; exec 2>&1\n{commands}", script);
        up.Type(shown.Where(line => line.StartsWith(Prompt, StringComparison.Ordinal)).Select(line => line[Prompt.Length..]));
        up.EndInput();
        var ended = await up.EndedAsync();

        var printed = ended.Out.TrimEnd().Split('\n')
            .SkipWhile(line => !line.StartsWith("in other terminals", StringComparison.Ordinal)).Skip(1);
        Assert.True(ended.Status == 0, ended.Out);
        Assert.True(Directory.Exists(_folder["raftakka-data"]));
        Assert.Equal(
            Shape(shown.Where(line => !line.StartsWith(Prompt, StringComparison.Ordinal))), Shape(printed));
    }

    // Which server leads, ports, counts and the founding id differ from run to run.
    private static IEnumerable<string> Shape(IEnumerable<string> lines) => lines
        .Select(line => line.Split(", founding id ")[0])
        .Select(line => Spaces().Replace(Number().Replace(line, "1"), " ").TrimEnd()).Order(StringComparer.Ordinal);

    // RaftAkka.Repository.Tests checks the commands of dotnet, which would take minutes here.
    private static string Script(MarkdownPage page) => string.Join('\n', page.Commands()
        .Where(command => !command.StartsWith("dotnet ", StringComparison.Ordinal)));

    private void Write(string name, string text) => File.WriteAllText(_folder[name], SamplePort().Replace(
        text, port => _ports[port.ValueSpan[^1] - '1'].ToString(CultureInfo.InvariantCulture)));

    [GeneratedRegex(@"\b405[1-9]\b")]
    private static partial Regex SamplePort();

    [GeneratedRegex(@"\A# (hocon/\S+)\n")]
    private static partial Regex FileName();

    [GeneratedRegex(@"\d+")]
    private static partial Regex Number();

    [GeneratedRegex(" +")]
    private static partial Regex Spaces();
}
