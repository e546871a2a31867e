using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Tests.Reporting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>An operator ends a bad day of a running shop with its page, its checks and the tool.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class MessageVerbTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ShopInstances _shop;
    private readonly JournalTool _tool;

    public MessageVerbTests()
    {
        _shop = new ShopInstances(_folder["shop"], servers: 1);
        _tool = JournalTool.Patient("--seed", _shop.Addresses[0], "--cluster", "shop");
    }

    public Task InitializeAsync() => _shop.StartAsync(0);

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_failing_message_is_listed_parked_shown_everywhere_and_retried()
    {
        var key = await FailAsync(order: "1", customer: "bob");
        var fields = Assert.Single(await RunAsync("list", "--class", "customer")).Split('\t');
        Assert.Equal(["customer/bob", key], fields[..2]);
        Assert.EndsWith(nameof(Receipt), fields[2]);
        Assert.Equal("failing", fields[3]);
        Assert.Contains("The mailbox is full.", fields[6]);
        Assert.Empty(await RunAsync("list", "--recipient", "customer/bo"));
        var failing = await _shop.AwaitFindingAsync("cannot handle the message");
        Assert.Contains($"raftakka-journal messages park customer/bob '{key}'", CommandsOf(failing));

        var retry = $"raftakka-journal messages retry customer/bob '{key}'";
        Assert.EndsWith(retry, Assert.Single(await RunAsync("park", "customer/bob", key)));

        var parked = await _shop.AwaitFindingAsync("to \"customer/bob\" is parked", "The mailbox is full.");
        Assert.Contains(retry, CommandsOf(parked));
        Assert.Equal(1, (int?)(await _shop.GetAsync("overview"))["journal"]!["parked"]);
        await RequireWarningsAsync("1 message for 'customer' is parked");
        Assert.DoesNotContain("comes again", (await CheckAsync("raft-aggregates")).Description);
        await AwaitGaugeAsync("raft.message.parked", 1);
        await _tool.FailsAsync(0, "add --state parked", "messages", "retry", "--all");
        Assert.Single(await RunAsync("list", "--state", "parked"));

        _shop.Faults.OfMail.Clear();
        Assert.Equal(["Retried 1 message."], await RunAsync("retry", "customer/bob", key));

        await AwaitNoMessagesAsync();
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync("raft-aggregates")).Status);
    }

    [Fact]
    public async Task A_drop_prints_its_message_and_a_retry_of_all_takes_the_others()
    {
        var (first, second) = (await FailAsync("1", "ann"), await FailAsync("2", "bob"));
        var third = await FailAsync("3", "cy");
        Assert.Equal(2, (await RunAsync("list", "--limit", "2")).Length);

        var line = Assert.Single(await RunAsync("drop", "customer/ann", first));
        var json = JsonNode.Parse(Assert.Single(await RunAsync("drop", "customer/bob", second, "--json")))!;

        Assert.StartsWith($"customer/ann\t{first}\t", line);
        Assert.Contains("30", line.Split('\t')[7]);
        Assert.Equal((second, "order-2"), ((string?)json["key"], (string?)json["persistenceId"]));
        await _tool.FailsAsync(1, "has no pending message", "messages", "drop", "customer/ann", first);

        await RunAsync("park", "customer/cy", third);
        _shop.Faults.OfMail.Clear();
        Assert.Equal(
            ["""{"retried":1}"""],
            await RunAsync("retry", "--all", "--class", "customer", "--state", "parked", "--json"));
        await AwaitNoMessagesAsync();
    }

    [Fact]
    public async Task Pauses_are_shown_everywhere_and_a_resume_names_those_that_remain()
    {
        await _shop.PlaceAsync("0", "ann");
        await AwaitNoMessagesAsync();
        await RunAsync("pause", "customer");
        Assert.Equal(["""{"class":null,"done":"paused"}"""], await RunAsync("pause", "--json"));
        await _shop.PlaceAsync("1", "ann");

        await _shop.AwaitFindingAsync("All messages, reminders and projections are paused");
        await _tool.FailsAsync(0, "Everything is paused", "messages", "list");
        await _tool.FailsAsync(0, "raftakka-journal messages resume customer", "messages", "resume");

        var paused = await _shop.AwaitFindingAsync("for 'customer' are paused");
        Assert.Equal(["raftakka-journal messages resume customer"], CommandsOf(paused));
        await RequireWarningsAsync("for 'customer' are paused");
        await AwaitGaugeAsync("raft.message.paused", 1);
        Assert.Single(await RunAsync("list", "--state", "pending"));

        await RunAsync("resume", "customer");
        await AwaitNoMessagesAsync();
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync("raft-reminders")).Status);
    }

    [Fact]
    public async Task A_mistake_changes_nothing_and_says_what_to_do()
    {
        var key = await FailAsync("1", "bob");
        (int Status, string Error, string[] Words)[] mistakes =
        [
            (1, "single quotes", ["drop", "customer/bob", key["$from".Length..]]),
            (1, "has no pending message", ["park", "customer/bo", key]),
            (1, "has no pending message", ["drop", "customer/bob", key[..^1]]),
            (1, "has no pending message", ["drop", "customer/bob", ""]),
            (1, @"with the key 'a\n'", ["retry", "customer/bob", "a\n"]),
            (1, "class 'customers'", ["pause", "customers"]),
            (1, "class 'customers'", ["resume", "customers"]),
            (2, "invalid class", ["pause", ""]),
            (2, "invalid class", ["pause", "customer/bob"]),
            (2, "invalid class", ["list", "--class", "customer/bob"]),
            (2, "invalid key", ["park", "customer/bob", new string('k', 100_000)]),
            (2, "or --all", ["retry"]),
            (2, "or --all", ["retry", "customer/bob"]),
            (2, "or --all", ["retry", "--all", "customer/bob", key]),
            (2, "only for a retry with --all", ["retry", "customer/bob", key, "--class", "customer"]),
            (2, "parked", ["retry", "--all", "--state", "pending"]),
            (2, "paced", ["list", "--state", "broken"]),
            (2, "drop", ["drop", "customer/bob"]),
        ];

        await Assert.AllAsync(
            mistakes, one => _tool.FailsAsync(one.Status, one.Error, ["messages", .. one.Words]));

        var (_, output, error) = await _tool.RunAsync("messages", "list");
        Assert.Contains("\tfailing\t", output);
        Assert.Empty(error);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.Processes)]
    public async Task A_command_of_the_page_works_in_a_shell_whatever_the_id_is()
    {
        const string Customer = "o'neil  $HOME \"x\" *";
        var key = await FailAsync("it's 1", Customer);
        var park = CommandsOf(await _shop.AwaitFindingAsync("cannot handle the message")).ElementAt(1);
        string[] odd = ["", "a\nb\t'\\!`$x", "\u202eé", "~", "=a"];

        var words = await SplitInShellAsync(park);

        Assert.Equal(["raftakka-journal", "messages", "park", $"customer/{Customer}", key], words);
        await _tool.LinesAsync(words[1..]);
        Assert.Single(await RunAsync("list", "--state", "parked"));
        Assert.Equal(odd, (await SplitInShellAsync(MessageAdvice.Command("x", odd)))[2..]);
    }

    private static IEnumerable<string> CommandsOf(JsonNode finding) =>
        finding["commands"]!.AsArray().Select(command => $"{command!["line"]}");

    private static async Task<string[]> SplitInShellAsync(string line)
    {
        string[] arguments = ["-c", $@"printf '%s\0' {line}"];
        using var shell =
            Process.Start(new ProcessStartInfo("bash", arguments) { RedirectStandardOutput = true })!;
        return (await shell.StandardOutput.ReadToEndAsync()).Split('\0')[..^1];
    }

    private static async Task AwaitGaugeAsync(string name, long expected)
    {
        using var listener = new MeterListener();
        var isSeen = false;
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == name) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) =>
            isSeen |= value == expected && tags is [{ Value: "shop" }, { Value: "customer" }]);
        listener.Start();
        await Within.Eventually($"{name} is {expected}", () =>
        {
            listener.RecordObservableInstruments();
            return isSeen;
        });
    }

    private Task<string[]> RunAsync(params string[] words) => _tool.LinesAsync(["messages", .. words]);

    /// <returns>The key of the failing message.</returns>
    private async Task<string> FailAsync(string order, string customer)
    {
        _shop.Faults.OfMail[order] = "The mailbox is full.";
        await _shop.PlaceAsync(order, customer);
        var lines = await Within.Eventually(
            "the message fails",
            () => RunAsync("list", "--json", "--state", "failing", "--recipient", $"customer/{customer}"),
            found => found is [_]);
        return (string)JsonNode.Parse(lines[0])!["key"]!;
    }

    private Task<string[]> AwaitNoMessagesAsync() =>
        Within.Eventually("all messages are handled", () => RunAsync("list"), lines => lines is []);

    private async Task<HealthReportEntry> CheckAsync(string name) =>
        (await _shop[0].GetRequiredService<HealthCheckService>().CheckHealthAsync(one => one.Name == name))
        .Entries[name];

    private async Task RequireWarningsAsync(string words)
    {
        foreach (var name in (string[])["raft-aggregates", "raft-reminders"])
        {
            var check = await Within.Eventually(
                $"{name} says: {words}", () => CheckAsync(name),
                one => $"{one.Description}".Contains(words, StringComparison.Ordinal));
            Assert.Equal(HealthStatus.Degraded, check.Status);
        }
    }
}
