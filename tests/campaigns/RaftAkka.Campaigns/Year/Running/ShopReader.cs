using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Campaigns.Year.Checking;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>Reads every state, reminder, total and row of a healthy site. It repeats no request.</summary>
internal sealed class ShopReader(ShopSite site) : IDisposable
{
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerOptions.Web) { Converters = { new JsonStringEnumConverter() } };

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public async Task<ShopState> ReadAsync()
    {
        // A payment reaches its customer as a reminder, and an outage leaves overdue deadlines behind.
        var began = DateTime.UtcNow;
        SeenReminder[] reminders = [];
        await UntilAsync("no reminder is overdue", async () =>
        {
            began = DateTime.UtcNow;
            reminders = await ReadRemindersAsync();
            return reminders.All(one => one.Recipient.StartsWith("orders/", StringComparison.Ordinal)
                && one.Due >= began - ShopChecker.LatenessMax);
        });

        var orders = await ReadEachAsync<ShownOrder>("orders", site.Book.Orders.Select(order => order.Id));
        var customers = await ReadEachAsync<SeenCustomer>("customers", site.Book.Customers);
        var sales = await GetAsync<SeenSales>(site.Servers[0], "audit/sales");
        Dictionary<string, SeenRow[]> views = [];
        foreach (var server in site.Servers)
            views[server.Name] = (await GetAsync<SeenRow[]>(server, "audit/orders"))!;

        return new ShopState
        {
            Began = began,
            Reminders = reminders,
            Orders = orders.ToDictionary(pair => pair.Key, pair => pair.Value.Seen),
            Customers = customers,
            Sales = sales!,
            Views = views,
            Ended = DateTime.UtcNow,
        };
    }

    public void Dispose() => _http.Dispose();

    private async Task<SeenReminder[]> ReadRemindersAsync()
    {
        var result = await RunAsync(site.Tool("reminders", "--json"));
        if (result.Status != 0) throw new StepFailedException($"No list of reminders: {result.Error}");

        var lines = result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(line => JsonSerializer.Deserialize<SeenReminder>(line, Json)!)];
    }

    private async Task<ConcurrentDictionary<string, T>> ReadEachAsync<T>(
        string route, IEnumerable<string> ids)
        where T : class
    {
        ConcurrentDictionary<string, T> found = new();
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16 };
        await Parallel.ForEachAsync(ids.Index(), options, async (id, _) =>
        {
            var server = site.Servers[id.Index % site.Servers.Count];
            if (await GetAsync<T>(server, $"{route}/{id.Item}") is { } aggregate) found[id.Item] = aggregate;
        });
        return found;
    }

    private async Task<T?> GetAsync<T>(ShopMachine server, string path)
        where T : class
    {
        using var response = await _http.GetAsync(new Uri($"http://{server.HttpAddress}/{path}"));
        var text = await response.Content.ReadAsStringAsync();
        return response.StatusCode switch
        {
            HttpStatusCode.OK => JsonSerializer.Deserialize<T>(text, Json),
            HttpStatusCode.NotFound => null,
            _ => throw new StepFailedException($"{server.Name}/{path} fails: {response.StatusCode} {text}"),
        };
    }

    private sealed record ShownDetails(string Customer);

    private sealed record ShownOrder(SeenStatus Status, int Amount, ShownDetails? Details)
    {
        public SeenOrder Seen => new(Status, Amount, Details?.Customer);
    }
}
