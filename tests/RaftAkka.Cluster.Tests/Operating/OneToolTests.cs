using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json.Nodes;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>An operator has only raftakka-journal and one address, and gives no cluster's name.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class OneToolTests : IAsyncLifetime, IDisposable
{
    private const string Server = "127.0.0.1";

    private readonly OperatedShop _shop = new() { Servers = 1 };

    public async Task InitializeAsync()
    {
        await _shop.StartAsync(0);
        await _shop.AwaitVotersAsync(1);
        await _shop.Copy(0).WriteAsync("account", "opened");
    }

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Verbs_that_read_find_the_name_and_verbs_that_change_data_do_not()
    {
        string[] reading =
        [
            "ids", "events", "snapshots account", "last-offset", "reminders", "projections list",
            "views list", "catalog", "messages list",
        ];
        string[] refused =
        [
            "erase account", "purge", "reminders cancel orders/1", "projections pause sales",
            "views forget sums 0123456789ab", $"repair {Server}", "ids --cluster other",
            "catalog accept 0123abaf", "messages pause", "messages retry --all",
        ];

        await Assert.AllAsync(reading, line => _shop.Tool.LinesAsync(line.Split(' ')));
        await _shop.Tool.LinesAsync("export", _shop["export.jsonl"]);
        await _shop.Tool.FailsAsync(1, "'sales'", "projections", "totals", "sales");
        await Assert.AllAsync(refused, line => _shop.Tool.FailsAsync(1, "'shop'", line.Split(' ')));
    }

    [Fact]
    public async Task Snapshot_verify_and_repair_cover_both_groups()
    {
        string[] lines = [$"snapshot {Server}", "verify", $"repair {Server} --cluster shop"];

        await Assert.AllAsync(lines, async line =>
        {
            var json = Assert.Single(await _shop.Tool.LinesAsync([.. line.Split(' '), "--json"]));
            Assert.Equal(["raft", "leases"], FieldOfGroups(JsonNode.Parse(json)!, "group"));
        });
        await _shop.Tool.FailsAsync(2, "--group leases", [.. lines[^1].Split(' '), "--force"]);
    }

    [Fact]
    public async Task Events_have_their_keys_in_JSON_and_on_a_terminal_and_a_pipe_keeps_its_columns()
    {
        // So many long keys need several pages.
        string?[] keys =
            [.. Enumerable.Range(0, 900).Select(n => n % 9 == 0 ? null : $"{n}".PadRight(99, 'k'))];
        await WriteAsync(keys);
        var terminal = new JournalTool("--seed", _shop.Addresses[0]) { IsPatient = true, IsTerminal = true };

        Assert.Equal(keys, await KeysAsync("--json", "--after", "1"));
        Assert.Equal(keys, await KeysAsync("--plain-json", "keyed"));
        Assert.Equal($"key: {keys[^1]}", (await terminal.LinesAsync("events"))[^1].Split('\t')[7]);
        Assert.Equal(7, (await _shop.Tool.LinesAsync("events"))[^1].Split('\t').Length);
    }

    [Fact]
    public async Task The_page_names_the_leaders_of_both_groups_and_has_the_servers_of_each()
    {
        await _shop.Tool.LinesAsync("snapshot", Server, "--group", "leases");
        using var stop = new CancellationTokenSource();
        var serving = new JournalTool("--seed", _shop.Addresses[0]) { Stop = stop.Token }
            .LinesAsync("page", "--http", _shop.Addresses[1]);

        var (journal, leases) = (await PictureAsync(""), await PictureAsync("?group=leases"));
        await stop.CancelAsync();

        Assert.Equal([$"http://{_shop.Addresses[1]}"], await serving);
        Assert.Equal(["journal", "leases"], FieldOfGroups(journal, "title"));
        Assert.Equal((false, true), (HasSnapshot(journal), HasSnapshot(leases)));

        static bool HasSnapshot(JsonNode picture) => (long?)picture["servers"]![0]!["snapshotIndex"] > 0;
    }

    private static IEnumerable<string?> FieldOfGroups(JsonNode json, string field) =>
        json["groups"]!.AsArray().Select(group => (string?)group![field]);

    private async Task<IEnumerable<string?>> KeysAsync(params string[] options) =>
        (await _shop.Tool.LinesAsync(["events", .. options]))
            .Select(line => (string?)JsonNode.Parse(line)!["commandId"]);

    private async Task WriteAsync(string?[] keys)
    {
        var journal = new JournalClient(RaftPersistence.Get(_shop.Copy(0).System).GetClient());
        foreach (var (known, key) in keys.Index())
        {
            using Packer content = new(), events = new();
            content.Number(EventEncoder.Format).Number(0).Text("").Text("").Number(1).Text("").Raw("{}"u8);
            EventFields.Write(events, known + 1, [], content.Written);
            var write = new WriteEvents("keyed"u8.ToArray(), known, events.ToArray());
            if (key is not null) write = write with { CommandId = Encoding.UTF8.GetBytes(key) };
            await journal.ExecuteAsync(write, default);
        }
    }

    private async Task<JsonNode> PictureAsync(string query) => (await Within.Eventually(
        "the page has both leaders", () => TryReadPictureAsync(query),
        picture => picture is not null && FieldOfGroups(picture, "leader").All(Server.Equals)))!;

    // Null until the page listens.
    private async Task<JsonNode?> TryReadPictureAsync(string query)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        try
        {
            var address = new Uri($"http://{_shop.Addresses[1]}/events{query}");
            await using var events = await http.GetStreamAsync(address);
            var picture = await SseParser.Create(events).EnumerateAsync()
                .FirstAsync(sent => sent.EventType == "picture");
            return JsonNode.Parse(picture.Data);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
