using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Reporting;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Coordination;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Telemetry;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>What the first screen of an application's page gets from its instances.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ApplicationPageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task One_instance_with_embedded_servers_shows_its_groups_and_then_each_fault()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 0);
        await shop.StartAsync(0);
        await shop.PlaceAsync("1", "ann");
        var well = await Within.Eventually(
            "all is well", () => shop.GetAsync("overview"), seen => seen["findings"]!.AsArray().Count == 0);
        Assert.Equal("ready", (string?)Assert.Single(well["instances"]!.AsArray())!["state"]);
        Assert.False(NodeRuntime.Of(shop.SystemOf(0)).Health.WasReady);   // The page is no load balancer.

        using var events = await shop.OpenAsync("events");
        await SseParser.Create(await events.Content.ReadAsStreamAsync()).EnumerateAsync()
            .Where(sent => sent.EventType == "picture").Select(sent => JsonNode.Parse(sent.Data)!)
            .FirstAsync(picture => picture["groups"]!.AsArray().All(one => (bool?)one!["hasQuorum"] == true))
            .AsTask().WaitAsync(Patience.Limit);

        shop.Faults.OfMail["2"] = "The mailbox is full.";
        shop.Faults.OfSales["order-2"] = "No such product.";
        await shop.PlaceAsync("2", "bob");

        var message = await shop.AwaitFindingAsync("The customer \"bob\" cannot handle the message");
        Assert.Contains("IOException: The mailbox is full.", (string?)message["text"]);
        Assert.Contains($"at {typeof(ShopCustomer).FullName}", (string?)message["details"]);
        Assert.Equal("""{"name":"customer","id":"bob"}""", message["aggregate"]!.ToJsonString());
        var projection = await shop.AwaitFindingAsync("The projection 'sales' is failing");
        Assert.Contains("No such product.", (string?)projection["text"]);
        Assert.Contains("'raftakka-journal projections skip sales OFFSET'", (string?)projection["text"]);

        // The open stream of events must not hold up the stop.
        await shop.StopAsync(0).WaitAsync(Patience.Limit / 2);
    }

    [Fact]
    public async Task Health_and_the_page_show_an_overdue_purge_until_the_stopped_view_is_back()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 1)
        {
            Settings = "akka.raft-cluster.purge-within = 2 s",
        };
        await shop.StartAsync(0);
        await shop.StartAsync(1);
        await shop.PlaceAsync("1", "ann");
        await RaftViews.Get(shop.SystemOf(1)).WaitForEndAsync("orders", Patience.Limit);
        await shop.StopAsync(1);

        await RaftPersistence.Get(shop.SystemOf(0)).EraseAsync("order-1");

        const string Overdue = "A purge is overdue";
        using var events = await shop.OpenAsync("events");
        await SseParser.Create(await events.Content.ReadAsStreamAsync()).EnumerateAsync()
            .FirstAsync(sent => sent.EventType == "picture" && sent.Data.Contains(Overdue))
            .AsTask().WaitAsync(Patience.Limit);
        var health = await ReportAsync();
        Assert.True(health.IsDegraded);
        Assert.Contains(Overdue, string.Join(' ', health.Texts));

        await shop.StartAsync(1);

        await Within.Eventually(
            "the purge is complete", ReportAsync, seen => !seen.Texts.Any(text => text.Contains(Overdue)));

        Task<ProblemReport> ReportAsync() => NodeRuntime.Of(shop.SystemOf(0)).Health.ReportAsync(default);
    }

    [Fact]
    public async Task The_page_has_the_problems_of_another_instance_and_says_when_that_tells_nothing()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 1);
        shop.BlockViewOf(1);
        await shop.StartAsync(0);
        await shop.StartAsync(1);
        var other = (ExtendedActorSystem)shop.SystemOf(1);
        var name = $"{Environment.MachineName}:{other.Provider.DefaultAddress.Port}";
        NodeRuntime.Of(other).Health.Add(() => [new ProblemCode("test").NotReady("It warms its cache.")]);

        var view = await shop.AwaitFindingAsync("The view 'orders'", saying: "It cannot run");
        Assert.Contains(name, view["instances"]!.AsArray().Select(one => (string?)one));
        var unready = await shop.AwaitFindingAsync($"The instance {name} is not ready");
        Assert.Contains("It warms its cache.", (string?)unready["text"]);

        // Without that actor, it is like an instance of 0.7.0, which must get no message that it would log.
        var reporter = await other.ActorSelection($"/system/{ReportActor.Name}").ResolveOne(Patience.Limit);
        await reporter.GracefulStop(Patience.Limit);
        await shop.AwaitFindingAsync($"The instance {name} gives no report");
        var letters = new Recorder(other);
        other.EventStream.Subscribe(letters, typeof(AllDeadLetters));
        var answers = await new InstanceSurvey(shop.SystemOf(0), Patience.Limit).AskAllAsync();
        Assert.IsType<InstanceAnswer.WithoutReports>(answers.Single(answer => !answer.IsSelf));
        Assert.DoesNotContain(
            letters.Messages.Cast<AllDeadLetters>(), letter =>
                letter.Recipient.Path.Name == ReportActor.Name);

        // An instance that hangs.
        ReportActor.Start(other, () => new TaskCompletionSource<InstanceReport>().Task);
        await shop.AwaitFindingAsync($"The instance {name} gives no answer");
    }

    [Fact]
    public async Task An_instance_whose_report_fails_is_one_problem_and_no_failure_of_the_page()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 0);
        await shop.StartAsync(0);
        var system = (ExtendedActorSystem)shop.SystemOf(0);
        var reporter = await system.ActorSelection($"/system/{ReportActor.Name}").ResolveOne(Patience.Limit);
        await reporter.GracefulStop(Patience.Limit);
        await shop.AwaitFindingAsync("gives no report");

        ReportActor.Start(system, () => throw new ObjectDisposedException("services"));

        Assert.Contains("services", (string?)(await shop.AwaitFindingAsync("gives no answer"))["text"]);
    }

    [Fact]
    public async Task An_instance_that_has_registered_but_cannot_join_is_a_problem()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 0);
        await shop.StartAsync(0);
        await shop.PlaceAsync("1", "ann");

        // That is all that the others see of an instance whose Akka port is blocked.
        var store = RaftLeases.Get(shop.SystemOf(0)).Store;
        await store.Client.PutAsync($"{store.Prefix}#cluster/shop/nodes/akka.tcp://shop@127.0.0.1:2#7", "2");

        await shop.AwaitFindingAsync("The instance 127.0.0.1:2 is not in the Akka cluster");
        Assert.Contains(
            "not joined", (await shop.GetAsync("overview"))["instances"]!.AsArray().Select(
                one => (string?)one!["state"]));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_hanging_handler_is_named_with_its_aggregate()
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 0);
        await shop.StartAsync(0);

        shop.Stall("ann");

        var finding = await shop.AwaitFindingAsync("A handler of 'customer' hangs");
        Assert.Matches("Stall.*\"ann\".* has run for", (string?)finding["text"]);
        Assert.Equal("""{"name":"customer","id":"ann"}""", finding["aggregate"]!.ToJsonString());

        foreach (var customer in (string[])["bob", "cy", "dee", "eve"]) shop.Stall(customer);
        await shop.AwaitFindingAsync(
            "More handlers or loads of 'customer' are slow", saying: ": 2 at this instance.");
    }
}
