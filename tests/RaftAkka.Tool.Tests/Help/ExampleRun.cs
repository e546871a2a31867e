using System.CommandLine;
using System.Text.RegularExpressions;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Shell;
using RaftAkka.Tool.Up;
using static RaftAkka.Testing.Checkout;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>
/// Runs one command line of a help text, with the files, servers and data that it takes for granted. Its
/// paths and buckets lead into a temporary folder, and its ports to those of the test.
/// </summary>
internal sealed partial class ExampleRun : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<string, int> _ports = [];
    private readonly ExampleServers _servers;
    private readonly List<string> _words;
    private readonly ParseResult _parsed;

    public ExampleRun(string line, ExampleServers servers)
    {
        // A pipe or a file may feed standard input, which is empty here.
        _words = [.. ShellLine.Split(line.Split(" | ")[^1]).Words.TakeWhile(word => word != "<")];
        _parsed = BothTools.Tree(Program).Parse(_words[1..]);
        _servers = servers;
    }

    private string Program => _words[0];

    private string Verb => _words[1];

    // These would change the members of a cluster, or name servers on other machines.
    private bool NeedsFakeCluster =>
        Verb is "member" or "transfer" || (Verb == "repair" && Program == BothTools.Store);

    private bool IsEndless => Verb is "node" or "page" or "watch" || Has("keep") || Has("--follow");

    public void Dispose()
    {
        _stop.Dispose();
        _folder.Dispose();
    }

    public async Task<Called> RunAsync()
    {
        Assert.Empty(_parsed.Errors.Select(error => error.Message));
        if (!_parsed.CommandResult.Command.Options.Any(option => option.Name == "--seed") || NeedsFakeCluster)
            return await RunWithFilesAsync();

        var server = ServerOfLine();
        var port = await _servers.PortOfAsync(server);
        Assert.StartsWith("127.0.0.1:", ValueOf("--seed") ?? "127.0.0.1:", StringComparison.Ordinal);
        _ports[ValueOf("--seed")?.Split(':')[1] ?? "4051"] = port;
        var target = new ClientTarget(
            [$"127.0.0.1:{port}"], ConfigFile: null, new ClusterId(server.Cluster), Patience.Limit);
        await using var cluster = RaftCommands.Connect(target, _ => { });
        if (Program == BothTools.Store) await ExampleData.FillStoreAsync(cluster.Client);
        else if (server.Purpose is null) await ExampleData.FillJournalAsync(cluster.Client);

        var running = RunWithFilesAsync();
        if (Verb == "watch") await ExampleData.ChangeKeysAsync(cluster.Client, running);
        return await running;
    }

    private static FakeCluster FakeOfAllMembers()
    {
        var cluster = new FakeCluster();
        cluster.Members.Enqueue(new ClusterMembers(
            new ServerId("n2"), new LogIndex(41), IsSettled: true,
            [
                .. Enumerable.Range(1, 6).Select(
                    n => new ClusterMember(new ServerId($"n{n}"), $"127.0.0.1:{n}", MemberRole.Voter, 0)),
            ]));
        return cluster;
    }

    private bool Has(string word) => _words.Contains(word);

    private string? ValueOf(string option) => Has(option) ? _words[_words.IndexOf(option) + 1] : null;

    private ExampleServer ServerOfLine() => new(
        Program,
        ValueOf("--cluster") ?? (Program == BothTools.Store || Has("--config") ? "demo" : "journal"),
        ValueOf("--server") ?? "n1",
        Verb is "import" or "erase" or "purge" or "backups" ? Verb : null);

    private async Task<Called> RunWithFilesAsync()
    {
        CopySamples();
        var words = await LocalWordsAsync();

        // Tests listen on loopback only, so this server stops when it has checked its settings.
        if (ValueOf("--listen") is { } listen && !listen.StartsWith("127.", StringComparison.Ordinal))
            await _stop.CancelAsync();

        return await BothTools.RunAsync(
            words, IsEndless ? () => _ = _stop.CancelAsync() : null,
            NeedsFakeCluster ? FakeOfAllMembers() : null, _stop.Token);
    }

    private void CopySamples()
    {
        Directory.CreateDirectory(_folder["hocon"]);
        foreach (var sample in Directory.EnumerateFiles(PathOf("hocon"), "*.conf"))
        {
            var text = File.ReadAllText(sample).Replace(
                "\"127.0.0.1:{4051..4053}\"", """["127.0.0.1:4051", "127.0.0.1:4052", "127.0.0.1:4053"]""",
                StringComparison.Ordinal);
            File.WriteAllText(_folder[$"hocon/{Path.GetFileName(sample)}"], WithOwnPorts(text));
        }
    }

    private async Task<List<string>> LocalWordsAsync()
    {
        var words = _words.ConvertAll(WithOwnPorts);
        if (ValueOf("--port") is { } port) words[words.IndexOf("--port") + 1] = WithOwnPorts($":{port}")[1..];

        var paths = ArgumentRules.Paths(_parsed).Select(given => given.Path).ToList();
        if (Verb == "backups" && !Has("take")) paths.Add(_parsed.GetRequiredValue<string>("TARGET"));
        if (Has("--")) paths.Add(ValueOf("--")!);
        foreach (var path in paths) words[_words.LastIndexOf(path)] = await PrepareAsync(path);

        if (Verb is "up" or "cert" && !Has("--dir")) words.AddRange(["--dir", _folder["default"]]);
        if (Verb == "cert" && !Has("ca"))
            await BothTools.PrepareAsync(
                BothTools.Store, "cert", "ca", "--dir", words[words.IndexOf("--dir") + 1]);
        if (Verb == "recover" && !Has("--yes")) words.Add("--yes");

        // By default it waits only 2 s, which a new client can miss on a busy machine.
        if (Verb == "status" && !Has("--timeout")) words.AddRange(["--timeout", BothTools.Timeout]);

        // The sample backups begin some seconds after noon.
        return words.ConvertAll(word => word.Replace("T12:00:00", "T12:00:30", StringComparison.Ordinal));
    }

    /// <returns>The path's place in the temporary folder.</returns>
    private async Task<string> PrepareAsync(string path)
    {
        var isBucket = BackupTargets.IsAddress(path);
        if (isBucket) Assert.NotNull(S3Address.Parse(path));

        var local = _folder[path.Replace("://", "/", StringComparison.Ordinal).TrimStart('/')];
        if (isBucket || (Verb == "backups" && !Has("take")))
        {
            using var target = new FolderTarget(Directory.CreateDirectory(local).FullName);
            new SampleBackups(target).WriteAll();
        }
        else if (Verb == "restore" && path == _words[2])
        {
            var port = await _servers.PortOfAsync(new(Program, "demo", "n1", Purpose: null));
            await BothTools.PrepareAsync(BothTools.Store, "backup", "--seed", $"127.0.0.1:{port}", local);
        }
        else if (Verb is "inspect" or "recover") ExampleData.WriteDataDirectory(local, Has("--end-doubt"));
        else if (Verb == "import") ExampleData.WriteExport(local);
        else if (path == ValueOf("--") && !OperatingSystem.IsWindows())
        {
            await File.WriteAllTextAsync(local, "#!/bin/sh\n");
            File.SetUnixFileMode(local, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return local;
    }

    private string WithOwnPorts(string text) => SamplePort().Replace(text, found =>
    {
        if (!_ports.ContainsKey(found.Value)) _ports[found.Value] = FreePorts.Find(1)[0];
        return $"{_ports[found.Value]}";
    });

    [GeneratedRegex(@"(?<=:)\d{4}\b")]
    private static partial Regex SamplePort();
}
