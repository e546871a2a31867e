using System.Text.Json;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Moving;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Up;
using RaftAkka.Tool.Verbs;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class LookingInsideTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    private string Members => $"members = [{{ id = n1, address = \"{_address}\" }}]";

    [Fact]
    public async Task The_verbs_show_ids_events_and_snapshots_on_lines_that_are_safe_for_a_terminal()
    {
        await using var application = Server();
        var tool = JournalTool.Patient("--seed", _address);
        await application.WriteAsync(
            "a", new Tagged("one", ["t"]), new Diary.Save("s1"), "two", new Diary.Save("s2"));
        await application.WriteAsync(
            "b\n\e[2J\u202e", new Tagged(new byte[] { 0xff, 27, 9, 65 }, ["t", "u\t"]));

        Assert.Equal(["a", @"b\n\u001b[2J\u202e"], await tool.LinesAsync("ids"));
        Assert.Equal(["""{"persistenceId":"a"}"""], await tool.LinesAsync("ids", "--limit", "1", "--json"));
        Assert.Equal(["3"], await tool.LinesAsync("last-offset"));
        Assert.Collection(
            await tool.LinesAsync("events", "a"),
            line => Assert.Matches("^1\ta\t1\t20[^\t]+Z\tt\t[^\t]*\t\"one\"$", line),
            line => Assert.Matches("^2\ta\t2\t[^\t]+\t\t[^\t]*\t\"two\"$", line));
        var binary = Assert.Single(await tool.LinesAsync("events", "--tag", "t", "--after", "1")).Split('\t');
        Assert.Equal((7, @"t,u\t", @"\xff\u001b\tA"), (binary.Length, binary[4], binary[6]));
        var json = Assert.Single(await tool.LinesAsync("events", "--after", "2", "--json"));
        Assert.Equal([0xff, 27, 9, 65], ((RawEvent)RawRecord.FromJson(JsonElement.Parse(json))!).Payload);
        Assert.Equal(["\"s2\"", "\"s1\""],
            (await tool.LinesAsync("snapshots", "a")).Select(line => line.Split('\t')[4]));
        Assert.Empty(await tool.LinesAsync("events", "--tag", "none"));
        await tool.FailsAsync(1, "but the journal ends at 3", "events", "--after", "4");

        await tool.FailsAsync(1, @"no events and no snapshot of the id 'c\n'", "events", "c\n");
        await tool.FailsAsync(1, "no events and no snapshot", "snapshots", "c");
        await tool.FailsAsync(1, "has no id 'c'", "erase", "c");
        await tool.FailsAsync(2, "exclude each other", "events", "a", "--tag", "t");
        await tool.FailsAsync(2, "invalid --after", "events", "--after=-1");
        await tool.FailsAsync(2, "invalid id", "events", new string('x', 5000));
        await tool.FailsAsync(1, "journal", "ids", "--cluster", "other");
        var raftakka = new JournalTool("--seed", _address, "--cluster", "journal")
        {
            Program = Raftakka,
            IsPatient = true,
        };
        await raftakka.FailsAsync(1, "Use 'raftakka-journal ids'", "list");
        await raftakka.FailsAsync(1, "Use 'raftakka-journal ids'", "get", "key");
        await raftakka.FailsAsync(1, "Use 'raftakka-journal ids'", "put", "key", "value");
    }

    [Fact]
    public async Task Ids_and_events_are_filtered_by_prefix_and_type_before_the_limit()
    {
        await using var application = Server();
        var tool = JournalTool.Patient("--seed", _address);
        await application.WriteAsync("user-ann", new Bonus(1));
        await application.WriteAsync("wallet-ann", "opened");
        await application.WriteAsync("wallet-bob", "opened", new Bonus(2), new Bonus(3), new WelcomeBonus());

        Assert.Equal(["wallet-ann", "wallet-bob"], await tool.LinesAsync("ids", "--prefix", "wallet-"));
        Assert.Equal(["user-ann", "wallet-bob"], await tool.LinesAsync("ids", "--type", "Bonus"));
        Assert.Equal(["wallet-bob"], await tool.LinesAsync("ids", "--prefix", "w", "--type", "Bonus"));
        Assert.Equal("1 4 5", await OffsetsAsync("--type", typeof(Bonus).FullName!));
        Assert.Equal("4 5 6", await OffsetsAsync("wallet-bob", "--type", "Bonus", "--type", "WelcomeBonus"));
        Assert.Equal("2 3", await OffsetsAsync("--prefix", "wallet-", "--limit", "2"));
        Assert.Equal("", await OffsetsAsync("--prefix", "ann"));

        async Task<string> OffsetsAsync(params string[] filter) => string.Join(
            ' ', (await tool.LinesAsync(["events", .. filter])).Select(line => line.Split('\t')[0]));
    }

    [Theory]
    [InlineData(true, 141)]
    [InlineData(false, 0)]
    public async Task Following_ends_quietly_with_a_closed_pipe_or_a_signal(bool closesPipe, int status)
    {
        await using var application = Server();
        using var signal = new CancellationTokenSource();
        var (output, isClosed) = ("", false);
        var following = new JournalTool("--seed", _address)
        {
            IsPatient = true,
            Stop = signal.Token,
            IsPipeBroken = soFar => (output = soFar).Length > 0 && Volatile.Read(ref isClosed),
        }.RunAsync("events", "a", "--follow");

        foreach (var word in new[] { "first", "second" })
        {
            await application.WriteAsync("a", word);
            await Within.Eventually(
                word, () => Task.FromResult(output), text => text.Contains(word, StringComparison.Ordinal));
        }

        if (closesPipe) Volatile.Write(ref isClosed, true);
        else await signal.CancelAsync();
        var ended = await following;
        Assert.Equal((status, ""), (ended.Status, ended.Error));
    }

    [Fact]
    public async Task A_key_value_store_and_a_silent_address_are_told_apart()
    {
        var tool = JournalTool.Patient("--seed", _address);
        await tool.FailsAsync(3, _address, "ids", "--timeout", "1ms");

        await File.WriteAllTextAsync(
            _folder["n1.conf"], $"raft {{ cluster-id = journal, id = n1, {At(_folder["store"])}{Members} }}");
        using var stop = new CancellationTokenSource();
        var store = new JournalTool { Program = Raftakka, Stop = stop.Token }
            .RunAsync("node", _folder["n1.conf"]);
        await tool.FailsAsync(1, "The cluster is no journal", "erase", "a");
        await stop.CancelAsync();
        await store;

        await JournalTool.Patient("--data", _folder["store"])
            .FailsAsync(2, "not been used by an embedded", "ids");
    }

    [Fact]
    public async Task An_embedded_journal_opens_once_its_application_has_stopped()
    {
        var data = _folder["dätä & co"];
        var tool = JournalTool.Patient("--data", data);
        await tool.FailsAsync(2, "has no data", "ids");
        Assert.False(Directory.Exists(data));
        await using (var application = Start($"{At(data)}cluster-id = shop"))
        {
            await application.WriteAsync("a", "one");
            await application.WriteAsync("b", "two");
            await tool.FailsAsync(2, "is in use", "ids");
        }

        await tool.FailsAsync(2, "--data excludes", "ids", "--seed", _address);
        await tool.LinesAsync("erase", "a");
        Assert.Equal(["b"], await tool.LinesAsync("ids"));

        await using var again = Start($"{At(data)}cluster-id = shop");
        Assert.Equal(["two"], await again.RecoverAsync("b"));
    }

    [Fact]
    public async Task Roles_apply_to_the_verbs()
    {
        var certificates = new CertificateDirectory(_folder["tls"], TimeProvider.System);
        certificates.CreateAuthority("journal", TimeSpan.FromDays(90));
        await using var application = Server($$"""
            {{Tls("server")}}
            tls.access = [
              { names = ["CN=server"], roles = [peer, read, write] }
              { names = ["CN=orders"], roles = [read, write], keys = ["order-"] }
              { names = ["CN=reader"], roles = [read] }
              { names = ["CN=writer"], roles = [read, write] }
              { names = ["CN=operator"], roles = [read, write, admin] }
            ]
            """);
        await application.WriteAsync("order-1", "one");
        var (orders, reader) = (As("orders"), As("reader"));

        Assert.Single(await orders.LinesAsync("events", "order-1"));
        await orders.FailsAsync(4, "", "ids");
        await orders.FailsAsync(4, "", "erase", "user-1");
        await reader.FailsAsync(4, "", "erase", "order-1");
        await orders.LinesAsync("erase", "order-1");
        await As("writer").FailsAsync(4, "admin", "purge");
        Assert.Equal(["Purged n1."], await As("operator").LinesAsync("purge"));

        JournalTool As(string name)
        {
            File.WriteAllText(
                _folder[$"{name}.conf"], $"raft {{ client.seeds = [\"{_address}\"], {Tls(name)} }}");
            return JournalTool.Patient("--config", _folder[$"{name}.conf"]);
        }

        string Tls(string name)
        {
            certificates.Issue(name, name == "server" ? ["127.0.0.1"] : [], TimeSpan.FromDays(90));
            return $"tls {{ enabled = on, directory = {HoconPath.Quoted(certificates.Path)}, authorities = "
                + $"[ca.pem], certificate = {name}.pem, key = {name}.key }}";
        }
    }

    public void Dispose() => _folder.Dispose();

    private static CommandLine Raftakka(ToolConsole console, CancellationToken stop) =>
        new(console, new Services(
            RaftCommands.ConnectAsync, new NodeRunner(console, stop).RunAsync, null!, null!));

    private DiaryApplication Server(string settings = "")
    {
        var application = Start($"{At(_folder["n1"])}id = n1\n{Members}\n{settings}");
        RaftPersistence.Get(application.System);
        return application;
    }

    public sealed record Bonus(int Amount);

    public sealed record WelcomeBonus;
}
