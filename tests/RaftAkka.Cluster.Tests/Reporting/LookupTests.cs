using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Events;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>What an application's page shows of one aggregate.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LookupTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ShopInstances _shop;

    public LookupTests() => _shop = new(_folder["shop"], servers: 0);

    public Task InitializeAsync() => _shop.StartAsync(0);

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_has_the_state_the_events_and_what_is_pending_each_with_its_headers()
    {
        _shop.Faults.OfMail["1"] = "The mailbox is full.";
        await _shop.PlaceAsync("1", "ann", "Grüße\u202e");
        await _shop.PlaceAsync("10", "bob");   // Its id begins with the other.

        var state = await SingleAsync("state", "order", "1");
        Assert.Equal("version 1", (string?)state["facts"]);
        Assert.Equal(30, (int)JsonNode.Parse((string)state["content"]!)!["Amount"]!);
        var placed = await SingleAsync("events", "order", "1");
        Assert.Equal(("OrderPlaced", "event 1"), ((string?)placed["name"], (string?)placed["facts"]));
        Assert.Contains(@"Grüße\u202E", (string?)placed["content"]);
        var reminder = await SingleAsync("incoming", "order", "1");
        Assert.Equal("reminder \"deadline\"", (string?)reminder["facts"]);
        Assert.Equal(("String", "expire"), ((string?)reminder["name"], (string?)reminder["content"]));
        var sent = await SingleAsync("outgoing", "order", "1");
        Assert.Equal("""{"name":"customer","id":"ann"}""", sent["aggregate"]!.ToJsonString());
        var awaited = await SingleAsync("incoming", "customer", "ann");
        Assert.StartsWith("message from the order \"1\"", (string?)awaited["facts"]);
        Assert.Equal("""{"name":"order","id":"1"}""", awaited["aggregate"]!.ToJsonString());
        Assert.All([sent, awaited], one => Assert.Contains("\"Amount\": 30", (string?)one["content"]));
        Assert.All(
            [placed, reminder, sent, awaited],
            one => Assert.Equal("""["user: ann"]""", one["headers"]!.ToJsonString()));
    }

    [Fact]
    public async Task Each_list_comes_in_pages_that_have_every_entry_once()
    {
        _shop.Faults.OfMail["1"] = "The mailbox is full.";

        // Twenty of these events exceed a page of the journal.
        for (var count = 0; count < 45; count++) await _shop.PlaceAsync("1", "ann", new('x', 5_000));

        var events = await ReadAllAsync("events", "order", "1");
        Assert.Equal([20, 20, 5], events.Select(page => page.Count));
        Assert.Equal(
            Enumerable.Range(1, 45).Reverse().Select(number => $"event {number}"),
            events.SelectMany(page => page).Select(entry => (string?)entry!["facts"]));
        Assert.Equal([20, 20, 5], (await ReadAllAsync("outgoing", "order", "1")).Select(one => one.Count));
        Assert.Equal(
            [20, 20, 5], (await ReadAllAsync("incoming", "customer", "ann")).Select(one => one.Count));
        Assert.EndsWith("more characters", (string?)(await SingleAsync("state", "order", "1"))["content"]);
    }

    [Fact]
    public async Task A_history_can_be_entered_at_any_version()
    {
        for (var count = 0; count < 3; count++) await _shop.PlaceAsync("1", "ann");

        var state = await SingleAsync("state", "order", "1&version=2");
        Assert.Equal("version 2 of 3", (string?)state["facts"]);
        Assert.Equal("event 1", (string?)(await SingleAsync("events", "order", "1&version=1"))["facts"]);
        Assert.Equal(3, Assert.Single(await ReadAllAsync("events", "order", "1&version=99")).Count);
    }

    [Fact]
    public async Task A_failing_message_has_its_error_and_its_commands()
    {
        _shop.Faults.OfMail["1"] = "The mailbox is full.";
        await _shop.PlaceAsync("1", "ann");

        var message = await Within.Eventually(
            "it has failed", () => SingleAsync("incoming", "customer", "ann"), seen => seen["error"] != null);

        Assert.Contains("The mailbox is full.", (string?)message["error"]);
        Assert.Contains("messages retry customer/ann", (string?)message["commands"]![0]!["line"]);
    }

    [Fact]
    public async Task Emoji_are_shown_and_invisible_characters_stay_escaped()
    {
        await _shop.PlaceAsync("1", "ann", "🎁 \U000E0041 \\uD83C\\uDF81");

        var content = (string?)(await SingleAsync("events", "order", "1"))["content"];

        Assert.Contains(@"🎁 \uDB40\uDC41 \\uD83C\\uDF81", content);
    }

    [Fact]
    public async Task It_needs_no_answer_from_an_aggregate_whose_handler_hangs()
    {
        await _shop.PlaceAsync("1", "ann");
        await Within.Eventually(
            "the receipt is handled", () => ReadAllAsync("events", "customer", "ann"),
            pages => pages[0].Count == 1);

        _shop.Stall("ann");
        await _shop.Faults.Stalled.Task.WaitAsync(Patience.Limit);

        var state = await SingleAsync("state", "customer", "ann");
        Assert.Contains("\"Receipts\": 1", (string?)state["content"]);
    }

    [Fact]
    public async Task An_Apply_that_hangs_runs_once_however_often_its_aggregate_is_looked_up()
    {
        const string Address = "aggregate/state?name=customer&id=ann";
        await _shop.PlaceAsync("1", "ann");
        await Within.Eventually(
            "the receipt is handled", () => ReadAllAsync("events", "customer", "ann"),
            pages => pages[0].Count == 1);
        _shop.Faults.OnApply = () =>
        {
            _shop.Faults.Stalled.SetResult();   // A second call would throw.
            _shop.Faults.Release.Task.Wait();
        };
        var first = _shop.GetAsync(Address);
        await _shop.Faults.Stalled.Task.WaitAsync(Patience.Limit);

        Assert.Contains("An earlier lookup", (string?)(await _shop.GetAsync(Address))["failure"]);

        _shop.Faults.OnApply = null;
        _shop.Faults.Release.SetResult();
        Assert.Single((await first)["entries"]!.AsArray());
        Assert.Single((await _shop.GetAsync(Address))["entries"]!.AsArray());
    }

    [Fact]
    public async Task The_next_page_of_events_is_never_one_of_a_later_history()
    {
        const string Address = "aggregate/events?name=order&id=1";
        for (var count = 0; count < 21; count++) await _shop.PlaceAsync("1", "ann");
        var next = (string?)(await _shop.GetAsync(Address))["next"];

        await _shop[0].GetRequiredService<IAggregateClient<ShopOrder>>().EraseAsync("1");
        await _shop.PlaceAsync("1", "bob");

        Assert.Contains("erased", (string?)(await _shop.GetAsync($"{Address}&page={next}"))["failure"]);
    }

    [Fact]
    public async Task The_events_after_an_erase_end_without_an_empty_page_or_a_note_of_deleted_ones()
    {
        for (var count = 0; count < 21; count++) await _shop.PlaceAsync("1", "ann");
        await _shop[0].GetRequiredService<IAggregateClient<ShopOrder>>().EraseAsync("1");
        await _shop.PlaceAsync("1", "bob");

        Assert.Equal("event 22", (string?)(await SingleAsync("events", "order", "1"))["facts"]);
        Assert.Equal("version 22", (string?)(await SingleAsync("state", "order", "1"))["facts"]);
        Assert.Null((await _shop.GetAsync("aggregate/events?name=order&id=1"))["note"]);
        Assert.Empty(Assert.Single(await ReadAllAsync("events", "order", "1&version=5")));
    }

    [Fact]
    public async Task An_unknown_or_erased_id_has_no_state()
    {
        await _shop.PlaceAsync("1", "ann");
        await _shop[0].GetRequiredService<IAggregateClient<ShopOrder>>().EraseAsync("1");

        foreach (var id in (string[])["1", "2"])
        {
            var state = await _shop.GetAsync($"aggregate/state?name=order&id={id}");
            Assert.Equal($"The order \"{id}\" has no events.", (string?)state["note"]);
            Assert.Empty(Assert.Single(await ReadAllAsync("events", "order", id)));
        }

        var prefixed = await _shop.GetAsync("aggregate/state?name=order&id=order-3");
        Assert.Contains("puts \"order-\" before each id", (string?)prefixed["note"]);
    }

    [Fact]
    public async Task Deleted_events_are_named_and_the_others_are_shown_without_a_state()
    {
        for (var count = 0; count < 3; count++) await _shop.PlaceAsync("1", "ann");
        await JournalConnection.Of(_shop.SystemOf(0), RaftPersistence.JournalPluginId).Client
            .ExecuteAsync(new DeleteEvents("order-1"u8.ToArray(), To: 2), default);

        var events = await _shop.GetAsync("aggregate/events?name=order&id=1");

        Assert.Equal("event 3", (string?)Assert.Single(events["entries"]!.AsArray())!["facts"]);
        Assert.Equal("The events up to number 2 are deleted.", (string?)events["note"]);
        Assert.Contains(
            "deleted", (string?)(await _shop.GetAsync("aggregate/state?name=order&id=1"))["failure"]);
    }

    [Fact]
    public async Task A_wrong_address_is_explained()
    {
        (string Address, string Reason)[] wrong =
        [
            ("state?name=invoice&id=1", "no class of aggregates with the name 'invoice'"),
            ("state?name=order", "The id is empty"), ($"events?name=order&id={new string('x', 257)}", "256"),
            ("events?name=order&id=1&page=-1", "no page"), ("incoming?name=order&id=1&page=*", "no page"),
            ("snapshots?name=order&id=1", "Expected the list"),
            ("events?name=order&id=1&version=0", "Expected a version"),
        ];

        foreach (var (address, reason) in wrong)
        {
            using var answer = await _shop.OpenAsync($"aggregate/{address}");
            Assert.Equal(400, (int)answer.StatusCode);
            Assert.Contains(
                reason, (string?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["failure"]);
        }

        // A page beyond the aggregate's names has nothing of other aggregates.
        await _shop.PlaceAsync("2", "ann");
        foreach (var list in (string[])["incoming", "outgoing"])
            Assert.Empty((await _shop.GetAsync($"aggregate/{list}?name=order&id=1&page=____"))["entries"]!
                .AsArray());
    }

    private async Task<JsonNode> SingleAsync(string list, string name, string id) =>
        Assert.Single(Assert.Single(await ReadAllAsync(list, name, id)))!;

    private async Task<List<JsonArray>> ReadAllAsync(string list, string name, string id)
    {
        var pages = new List<JsonArray>();
        for (var next = ""; next is not null;)
        {
            var page = await _shop.GetAsync($"aggregate/{list}?name={name}&id={id}{next}");
            Assert.Null((string?)page["failure"]);
            pages.Add(page["entries"]!.AsArray());
            next = (string?)page["next"] is { } named ? $"&page={named}" : null;
        }

        return pages;
    }
}
