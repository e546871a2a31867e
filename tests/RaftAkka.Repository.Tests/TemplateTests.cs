using System.Net;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;

namespace RaftAkka.Repository.Tests;

/// <summary>What <c>dotnet new raftakka</c> makes from the packed template, outside the checkout.</summary>
[Collection(nameof(PackedFeed))]
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class TemplateTests(PackedFeed feed)
{
    private const string Paid = """{"status":"Paid","amount":30}""";

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_new_application_passes_its_tests_and_keeps_its_orders_through_a_crash()
    {
        var folder = NewApplication("Corner.Store", inPlaceOfNuGetOrg: feed.Downloaded);

        // The downloaded packages may have a later version of a dependency than the least one (NU1603).
        var tested = feed.RunDotNet(
            "test", folder, "-m:1", "-p:TreatWarningsAsErrors=true", "-p:NoWarn=NU1603");
        Assert.Matches("Failed: +0, Passed: +8,", tested);
        Assert.False(Directory.Exists(Path.Combine(folder, "apphost")));
        Assert.Contains(
            "ExecStart=/opt/corner-store/Corner.Store",
            File.ReadLines(Path.Combine(folder, "deploy/application.service")));

        var privatePort = FreePorts.Find(1)[0];
        using (var first = Run(folder, payWithin: "01:00:00", $"--PrivatePort={privatePort}"))
        {
            using var http = await ClientOfReadyAsync(first);
            Assert.Contains("<h1>Corner.Store</h1>", await http.GetStringAsync(""), StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.BadRequest, (await PlaceAsync(http, "apples", 0)).StatusCode);
            Assert.Equal(HttpStatusCode.NotFound, (await PayAsync(http, "apples")).StatusCode);
            Assert.Equal(HttpStatusCode.OK, (await PlaceAsync(http, "apples", 30)).StatusCode);
            Assert.Equal(HttpStatusCode.Conflict, (await PlaceAsync(http, "apples", 31)).StatusCode);
            await AssertReasonsArePrivateAsync(http, privatePort);
            await AssertLivePageIsPrivateAsync(http, privatePort);
            Assert.Equal(Paid, await (await PayAsync(http, "apples")).Content.ReadAsStringAsync());
            await AssertHistoryHasDeadlineAndPaymentAsync(http);
            await AssertErrorsHaveReasonsAsync(http);
            await AssertKeysHaveOneOutcomeAsync(http);
            await AssertBodyIsLimitedAsync(http);
            await AssertTenOrdersFillOnePageAsync(http);
        }

        await using var collector = await OtlpCollector.StartAsync();
        using var second = Run(folder, payWithin: "00:00:00", collector.Settings);
        using var again = await ClientOfReadyAsync(second);
        await PlaceAsync(again, "books", 50);
        await UntilAsync(async () => await again.GetStringAsync("orders?status=Expired") != "[]");
        Assert.Equal(HttpStatusCode.Conflict, (await PayAsync(again, "books")).StatusCode);
        Assert.Equal(Paid, await again.GetStringAsync("orders/apples"));
        await AssertCustomerIsKeptAndErasedAsync(again);
        Assert.Equal(
            """[{"id":"books","amount":50,"status":"Expired"},{"id":"apples","amount":30,"status":"Paid"}]""",
            await again.GetStringAsync("orders"));
        await UntilAsync(() => Task.FromResult(
            Checkout.Files(Path.Combine(folder, "backups"), ".backup").Any()));
        await UntilAsync(() => Task.FromResult(collector.Has("traces", "PUT /orders/{id}")));
        await UntilAsync(() => Task.FromResult(collector.Has("traces", "order Place")));
        await UntilAsync(() => Task.FromResult(collector.Has("metrics", "raft.aggregate")));
        Assert.True(collector.Has("metrics", "service.instance.id"));
        await UntilAsync(() => Task.FromResult(collector.Has("metrics", "dotnet.gc.pause.time")));
        await UntilAsync(() => Task.FromResult(collector.Has("logs", "Now listening on")));
    }

    [Fact]
    public async Task A_new_application_names_a_missing_secret_and_asks_for_a_retry_without_a_quorum()
    {
        var folder = NewApplication("Lonely", inPlaceOfNuGetOrg: feed.Downloaded);
        feed.RunDotNet("build", Path.Combine(folder, "app"), "-m:1");
        var servers = FreePorts.Find(3).Select(port => $"127.0.0.1:{port}").ToList();
        string[] settings =
            [$"--RaftCluster:Servers={string.Join(',', servers)}", $"--RaftCluster:Address={servers[0]}"];
        using (var refused = Run(folder, payWithin: "01:00:00", [.. settings, "--RaftCluster:SecretFile=x"]))
        {
            var ended = await refused.EndedAsync(WaitMax);
            Assert.Equal(2, ended.Status);
            Assert.Contains("secret-file cannot be read", ended.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", ended.Out + ended.Error, StringComparison.Ordinal);
        }

        using var alone = Run(folder, payWithin: "01:00:00", settings);
        using var http = await ClientOfAsync(alone);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("ready")).StatusCode);

        var answers = await Task.WhenAll(PlaceAsync(http, "apples", 30), http.GetAsync("orders"));

        Assert.All(answers, answer => Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, TimeSpan.FromSeconds(1)),
            (answer.StatusCode, answer.Headers.RetryAfter?.Delta)));
        Assert.DoesNotContain("HealthCheckService", alone.Out, StringComparison.Ordinal);   // The probe.
    }

    [Fact]
    public void A_new_application_never_takes_our_packages_from_the_public_feed()
    {
        var folder = NewApplication("Mapped", inPlaceOfNuGetOrg: feed.Packages);
        File.Delete(Directory.GetFiles(Path.Combine(folder, "packages"), "RaftAkka.Cluster.*").Single());

        var failure = feed.FailDotNet(
            "restore", Path.Combine(folder, "app"), "--packages", Path.Combine(folder, "restored"));

        Assert.Contains("Unable to find package RaftAkka.Cluster.", failure, StringComparison.Ordinal);
    }

    // The first block makes the application and runs its tests, as the first test does.
    [SkippableFact]
    public async Task The_tutorial_deploys_upgrades_and_restores_a_new_application()
    {
        TutorialReader.RequireCurl();
        var folder = NewApplication("Shop", inPlaceOfNuGetOrg: feed.Downloaded);
        var page = MarkdownPage.Read(TutorialScript.TemplatePage).Text;
        page = TutorialScript.WithPortsOfCopies(page, FreePorts.Find(9));
        page = TutorialScript.WithBuiltTool(page, typeof(FreePorts).Assembly.Location);

        // tests/campaigns/operations/lost-volumes.sh names a bucket.
        var bucket = Environment.GetEnvironmentVariable("TUTORIAL_TARGET");
        page = bucket is null
            ? TutorialScript.WithWaitForBackups(page)
            : page.Replace("$PWD/backups", bucket, StringComparison.Ordinal);

        // The feed may lack the compiler's package. The campaigns in tests/campaigns/operations precompile.
        using var reader = await TutorialReader.FollowAsync(
            feed, folder, ["export PublishReadyToRun=false", .. TutorialScript.Steps(page)[1..]]);

        Assert.Equal(bucket is null, Directory.Exists(Path.Combine(folder, "../shop-site/backups")));
    }

    private static async Task AssertReasonsArePrivateAsync(HttpClient http, int privatePort)
    {
        var reasons = await http.GetStringAsync($"http://127.0.0.1:{privatePort}/raft/health");
        Assert.Contains("raft-reminders", reasons, StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("raft/health")).StatusCode);
        foreach (var path in (string[])["health", $"http://127.0.0.1:{privatePort}/health"])
            Assert.Matches("^(Healthy|Degraded)$", await http.GetStringAsync(path));
    }

    private static async Task AssertLivePageIsPrivateAsync(HttpClient http, int privatePort)
    {
        (string Route, string Text)[] routes =
        [
            ("raft/", "<title>RaftAkka"), ("raft/overview", "\"state\":\"ready\""),
            ("raft/aggregate/events?name=order&id=apples", "\"event 1\""),
        ];
        foreach (var (route, text) in routes)
        {
            var shown = await http.GetStringAsync($"http://127.0.0.1:{privatePort}/{route}");
            Assert.Contains(text, shown, StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(route)).StatusCode);
        }
    }

    private static async Task AssertErrorsHaveReasonsAsync(HttpClient http)
    {
        (string Path, string Reason)[] mistakes =
        [
            ("orders?status=late", "Open, Paid or Expired"), ("orders?status=Open,Paid", "Open, Paid or"),
            ("orders?page=-1", "page"), ($"orders/{new string('a', 41)}", "1 to 40 characters"),
        ];
        foreach (var (path, reason) in mistakes)
        {
            using var answer = await http.GetAsync(path);
            Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
            Assert.Contains(reason, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    private static async Task AssertKeysHaveOneOutcomeAsync(HttpClient http)
    {
        await ExpectAsync(HttpStatusCode.NotFound, HttpMethod.Post, "/pay", "early");
        var placed = await ExpectAsync(HttpStatusCode.OK, HttpMethod.Put, "?amount=5", "a");
        await ExpectAsync(HttpStatusCode.OK, HttpMethod.Post, "/pay", "b");

        // The order has changed since, but each retry gets its first outcome.
        await ExpectAsync(HttpStatusCode.NotFound, HttpMethod.Post, "/pay", "early");
        Assert.Equal(placed, await ExpectAsync(HttpStatusCode.OK, HttpMethod.Put, "?amount=5", "a"));

        await ExpectAsync(HttpStatusCode.UnprocessableEntity, HttpMethod.Put, "?amount=6", "a");
        await ExpectAsync(HttpStatusCode.Conflict, HttpMethod.Put, "?amount=6", "c");
        await ExpectAsync(HttpStatusCode.UnprocessableEntity, HttpMethod.Post, "/pay", "a");
        await ExpectAsync(HttpStatusCode.BadRequest, HttpMethod.Post, "/pay", new('a', 129));
        await ExpectAsync(HttpStatusCode.BadRequest, HttpMethod.Post, "/pay", "");
        (await http.DeleteAsync("orders/keyed")).EnsureSuccessStatusCode();

        async Task<string> ExpectAsync(HttpStatusCode status, HttpMethod method, string suffix, string key)
        {
            using var request = new HttpRequestMessage(method, $"orders/keyed{suffix}");
            request.Headers.Add("Idempotency-Key", key);
            using var answer = await http.SendAsync(request);
            Assert.Equal(status, answer.StatusCode);
            return await answer.Content.ReadAsStringAsync();
        }
    }

    private static async Task AssertHistoryHasDeadlineAndPaymentAsync(HttpClient http)
    {
        var history = (await http.GetFromJsonAsync<JsonObject>("orders/apples/history"))!;

        var events = history["events"]!.AsArray();
        Assert.Equal(["1 Placed", "2 Paid"], events.Select(one => $"{one!["version"]} {one["name"]}"));
        var left = (DateTimeOffset)events[0]!["event"]!["payBy"]! - (DateTimeOffset)events[0]!["timestamp"]!;
        Assert.InRange(left, TimeSpan.FromHours(1) - WaitMax, TimeSpan.FromHours(1) + WaitMax);
        Assert.Equal(Environment.MachineName, $"{history["instance"]}");
    }

    private static async Task AssertBodyIsLimitedAsync(HttpClient http)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, "orders/large?amount=1");
        request.Content = new StringContent("{}".PadRight((64 * 1024) + 1), null, "application/json");
        request.Headers.ExpectContinue = true;   // The server would close the connection during the upload.

        using var answer = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
        Assert.Equal("\"Unknown\"", await http.GetStringAsync("orders/large/status"));
    }

    private static async Task AssertTenOrdersFillOnePageAsync(HttpClient http)
    {
        for (var number = 0; number < 10; number++)
        {
            using var details = JsonContent.Create(new { customer = "Änne", items = (string[])["Äpfel"] });
            (await http.PutAsync($"orders/{number}?amount=2", details)).EnsureSuccessStatusCode();
        }

        Assert.False((await http.GetAsync("orders?status=open")).Headers.Contains("Link"));
        Assert.True((await http.GetAsync("orders")).Headers.Contains("Link"));
        (await PayAsync(http, "0")).EnsureSuccessStatusCode();
    }

    private static async Task AssertCustomerIsKeptAndErasedAsync(HttpClient http)
    {
        Assert.Contains("Äpfel", await http.GetStringAsync("orders/0"), StringComparison.Ordinal);
        await UntilAsync(
            async () => await http.GetStringAsync("customers/Änne") == """{"paidOrders":1,"spent":2}""");

        Assert.Equal(HttpStatusCode.NoContent, (await http.DeleteAsync("customers/Änne")).StatusCode);

        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("orders/0")).StatusCode);
        Assert.Equal("""{"paidOrders":0,"spent":0}""", await http.GetStringAsync("customers/Änne"));
    }

    private static Task<HttpResponseMessage> PlaceAsync(HttpClient http, string id, int amount) =>
        http.PutAsync($"orders/{id}?amount={amount}", null);

    private static Task<HttpResponseMessage> PayAsync(HttpClient http, string id) =>
        http.PostAsync($"orders/{id}/pay", null);

    private static async Task<HttpClient> ClientOfAsync(ChildProcess application) =>
        new(new SocketsHttpHandler { UseProxy = false, Expect100ContinueTimeout = WaitMax })
        {
            BaseAddress = new(await application.RestOfLineAsync("Now listening on: ", SdkFolder.LineTimeout)),
        };

    private static async Task<HttpClient> ClientOfReadyAsync(ChildProcess application)
    {
        var http = await ClientOfAsync(application);
        await UntilAsync(async () => (await http.GetAsync("ready")).IsSuccessStatusCode);
        return http;
    }

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(WaitMax);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (!await holds()) await poll.WaitForNextTickAsync(limit.Token);
    }

    private ChildProcess Run(string folder, string payWithin, params string[] settings) =>
        feed.LaunchDotNet(folder,
        [
            "run", "--no-build", "--project", "app", "--", "--urls=http://127.0.0.1:0",
            $"--PayWithin={payWithin}", "--RaftCluster:BackupTarget=../backups",
            $"--PrivatePort={FreePorts.Find(1)[0]}", .. settings,
        ]);

    private string NewApplication(string name, string inPlaceOfNuGetOrg)
    {
        // The templates of the user stay as they are.
        var hive = feed.NewFolder("templates");
        var package = Directory.GetFiles(feed.Packages, "RaftAkka.Templates.*").Single();
        if (Directory.GetFileSystemEntries(hive).Length == 0)
            feed.RunDotNet("new", "install", package, "--debug:custom-hive", hive);

        var folder = feed.NewFolder(name);
        feed.RunDotNet("new", "raftakka", "-o", folder, "--no-update-check", "--debug:custom-hive", hive);

        var file = Path.Combine(folder, "nuget.config");
        var settings = XDocument.Load(file);
        settings.Descendants("add").Single(source => source.Attribute("key")!.Value == "nuget.org")
            .SetAttributeValue("value", inPlaceOfNuGetOrg);
        settings.Save(file);
        return folder;
    }
}
