using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.AspNetCore;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Hosting;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>Web applications that form a cluster and serve the live page. They are numbered from 0.</summary>
/// <param name="folder">Gets their data.</param>
/// <param name="servers">How many of them host Raft servers; 0 for one with embedded servers.</param>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class ShopInstances(string folder, int servers) : IAsyncDisposable
{
    private static readonly AsyncLocal<string?> User = new();

    private readonly string[] _addresses = [.. FreePorts.Find(servers).Select(port => $"127.0.0.1:{port}")];
    private readonly ConcurrentDictionary<int, WebApplication> _running = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public ShopFaults Faults { get; } = new();

    public IReadOnlyList<string> Addresses => _addresses;

    /// <summary>Changes the options of each instance.</summary>
    public Action<RaftClusterOptions>? Configure { get; init; }

    /// <summary>Further HOCON of each instance.</summary>
    public string Settings { get; init; } = "{}";

    public IServiceProvider this[int number] => _running[number].Services;

    public ActorSystem SystemOf(int number) => this[number].GetRequiredService<ActorSystem>();

    public Uri PageOf(int number) => new($"{_running[number].Urls.Single()}/raft/");

    /// <summary>The name under which the page shows an instance that hosts servers.</summary>
    public string NameOf(int number) => _addresses[number].Replace(':', '-');

    /// <summary>Keeps an instance's view from running: a file takes the place of its folder.</summary>
    public void BlockViewOf(int number)
    {
        Directory.CreateDirectory(Path.Combine(folder, $"{number}"));
        if (Directory.Exists(ViewsOf(number))) Directory.Delete(ViewsOf(number), recursive: true);
        File.WriteAllText(ViewsOf(number), "");
    }

    public Task StartAsync(params int[] numbers) => Task.WhenAll(numbers.Select(number => Task.Run(async () =>
    {
        var application = Build(number);
        application.MapRaftPage();
        await application.StartAsync();
        _running[number] = application;
    })));

    public async Task StopAsync(int number)
    {
        if (!_running.TryRemove(number, out var application)) return;

        await application.StopAsync();
        await application.DisposeAsync();
    }

    /// <summary>Ends an instance without letting it leave the Akka cluster.</summary>
    public async Task CrashAsync(int number)
    {
        var system = (ExtendedActorSystem)SystemOf(number);
        system.Abort();
        await system.WhenTerminated;
        await StopAsync(number);
    }

    /// <summary>The header <c>user</c> names the customer.</summary>
    public async Task PlaceAsync(string order, string customer, string note = "")
    {
        User.Value = customer;
        await this[0].GetRequiredService<IAggregateClient<ShopOrder>>()
            .ExecuteAsync(order, new PlaceOrder(customer, 30, note));
    }

    /// <summary>Starts a command that runs until the instances stop.</summary>
    public void Stall(string customer) =>
        _ = this[0].GetRequiredService<IAggregateClient<ShopCustomer>>().ExecuteAsync(customer, new Stall());

    public async Task<JsonNode> GetAsync(string path, int number = 0) =>
        JsonNode.Parse(await _http.GetStringAsync(new Uri(PageOf(number), path)))!;

    public Task<HttpResponseMessage> OpenAsync(string path) =>
        _http.GetAsync(new Uri(PageOf(0), path), HttpCompletionOption.ResponseHeadersRead);

    /// <summary>Waits until the first instance's page has a problem whose title has some words.</summary>
    public async Task<JsonNode> AwaitFindingAsync(string words, string saying = "")
    {
        var findings = await Within.Eventually(
            $"the page says: {words}", async () => (await GetAsync("overview"))["findings"]!.AsArray(),
            all => all.Any(IsIt));
        return findings.First(IsIt)!;

        bool IsIt(JsonNode? finding) => $"{finding!["title"]}".Contains(words, StringComparison.Ordinal)
            && $"{finding["text"]} {finding["details"]}".Contains(saying, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        Faults.Release.TrySetResult();
        foreach (var client in _running.Keys.Where(number => number >= Math.Max(servers, 1)))
            await StopAsync(client);
        await Task.WhenAll(_running.Keys.Select(StopAsync));
        _http.Dispose();
    }

    private string ViewsOf(int number) => Path.Combine(folder, $"{number}", "views");

    private WebApplication Build(int number)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var typed = new TypedValueOptions(typeof(ShopOrder).Assembly)
        {
            Includes = type => type.Namespace == typeof(ShopOrder).Namespace,
        };

        // One server cannot lose an election, and would only wait longer for its first.
        var elections = servers == 1 ? "{}" : PatientApplication.Elections;
        builder.Services.AddRouting().AddSingleton(Faults).AddPatientAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .AddHocon(elections, HoconAddMode.Prepend)
            .AddHocon(Settings, HoconAddMode.Prepend)
            .WithTypedValues(typed)
            .WithRaftCluster(options =>
            {
                if (servers > 0) options.Servers.Add(string.Join(',', _addresses));
                if (number < servers) options.Address = _addresses[number];
                if (number < Math.Max(servers, 1))
                    options.DataDirectory = Path.Combine(folder, $"{number}", "data");
                Configure?.Invoke(options);
            })
            .WithProjection("sales", Faults.AddSaleAsync));
        builder.Services
            .AddEventHeaders(_ => new() { ["user"] = User.Value })
            .AddAggregate<ShopOrder>("order", options => options.CallTimeout = Patience.Limit)
            .AddAggregate<ShopCustomer>(
                "customer", options => options.HandlerTimeout = TimeSpan.FromMinutes(10))
            .AddView<OrderBook, OrderBookHandler>(
                "orders", ViewsOf(number), view => view.IdPrefixes = ["order-"]);
        return builder.Build();
    }
}
