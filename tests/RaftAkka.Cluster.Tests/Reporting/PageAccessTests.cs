using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RaftAkka.AspNetCore;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>Who may read an application's live page. These applications have no cluster.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class PageAccessTests : IAsyncLifetime, IDisposable
{
    private const string Production = "Production";
    private const string Elsewhere = "192.0.2.7";

    private static readonly string[] Routes =
        ["", "page/page.js", "events", "overview", "aggregate/state", "health"];

    private readonly int[] _ports = [.. FreePorts.Find(2)];
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
    private WebApplication? _application;
    private HealthStatus _health = HealthStatus.Healthy;

    private int Public => _ports[0];

    private int Private => _ports[1];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _application?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("localhost"), InlineData("LOCALHOST:8080"), InlineData("shop.dev.localhost")]
    [InlineData("127.0.0.1:1"), InlineData("[::1]:8080")]
    public async Task In_Development_one_call_serves_loopback(string host)
    {
        await StartAsync(app => app.MapRaftPage());

        Assert.Contains("<title>RaftAkka", await ExpectAsync(200, Public, "", ("Host", host)));
    }

    [Theory]
    [InlineData("shop.example"), InlineData("localhost.example"), InlineData("127.0.0.1.example")]
    [InlineData("notlocalhost"), InlineData(Elsewhere), InlineData("0.0.0.0")]
    public async Task A_foreign_host_is_refused_in_Development_too(string host)
    {
        await StartAsync(app => app.MapRaftPage());

        foreach (var route in Routes)
            Assert.Contains("must name localhost", await ExpectAsync(403, Public, route, ("Host", host)));
    }

    [Theory]
    [InlineData("https://other.example"), InlineData("http://localhost:1"), InlineData("null")]
    public async Task Another_web_site_gets_no_data_although_the_applications_cors_policy_allows_it(
        string origin)
    {
        await StartAsync(app =>
        {
            app.UseCors(policy => policy.AllowAnyOrigin());
            app.MapRaftPage();
        });

        foreach (var route in Routes.Except(["page/page.js"]))
            Assert.Contains("another web site", await ExpectAsync(403, Public, route, ("Origin", origin)));
        await ExpectAsync(200, Public, "", ("Origin", $"http://127.0.0.1:{Public}"));

        // Behind a proxy that changes Host, the page's own scripts look like this.
        await ExpectAsync(200, Public, "page/page.js", ("Origin", origin));
    }

    [Fact]
    public async Task A_forwarded_host_does_not_hide_a_foreign_one()
    {
        await StartAsync(app =>
        {
            app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedHost });
            app.MapRaftPage();
        });

        await ExpectAsync(403, Public, "", ("Host", "shop.example"), ("X-Forwarded-Host", "localhost"));
        await ExpectAsync(403, Public, "", ("Host", "localhost"), ("X-Forwarded-Host", "shop.example"));
    }

    [Fact]
    public async Task Two_rounds_of_forwarded_headers_do_not_hide_it_either()
    {
        await StartAsync(app =>
        {
            for (var round = 0; round < 2; round++)
                app.UseMiddleware<ForwardedHeadersMiddleware>(Options.Create(
                    new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedHost }));
            app.MapRaftPage();
        });

        await ExpectAsync(
            403, Public, "", ("Host", "shop.example"), ("X-Forwarded-Host", "localhost, localhost"));
    }

    [Theory]
    [InlineData("Forwarded", "for=unknown"), InlineData("Via", "1.1 proxy")]
    [InlineData("x-forwarded-for", Elsewhere), InlineData("X-Real-IP", Elsewhere)]
    public async Task A_request_that_a_proxy_has_passed_on_is_refused(string header, string value)
    {
        await StartAsync(app => app.MapRaftPage(port: Private), Production);

        foreach (var route in Routes)
            Assert.Contains("through a proxy", await ExpectAsync(403, Private, route, (header, value)));
    }

    [Fact]
    public async Task The_only_port_of_an_application_is_not_the_pages_own()
    {
        await StartAsync(
            app =>
            {
                app.Urls.Add($"http://127.0.0.1:{Public}");
                app.MapRaftPage(port: Public);
            },
            Production);

        foreach (var route in Routes)
            Assert.Contains("no port of its own", await ExpectAsync(403, Public, route));
    }

    [Fact]
    public async Task A_login_that_each_customer_has_is_no_policy()
    {
        await StartAsync(app => app.MapGroup("").RequireAuthorization().MapRaftPage(), Production);

        foreach (var route in Routes)
            Assert.Contains(
                "no authorization policy", await ExpectAsync(403, Public, route, ("Test-Role", "customer")));
    }

    [Fact]
    public async Task A_policy_that_nothing_has_to_enforce_is_none()
    {
        var policy = new AuthorizationPolicyBuilder().RequireRole("operator").Build();
        await StartAsync(app => app.MapRaftPage().WithMetadata(policy), Production);

        Assert.Contains(
            "no authorization policy", await ExpectAsync(403, Public, "", ("Test-Role", "operator")));
    }

    [Fact]
    public async Task The_start_warns_of_a_port_on_which_nobody_listens()
    {
        var log = new PageLog();

        await StartAsync(app =>
        {
            app.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
            app.MapRaftPage("/fine", Private);
            app.MapRaftPage(port: 1);
        });

        Assert.StartsWith("Nobody can open the live page: it has the port 1,", Assert.Single(log.Lines));
    }

    [Fact]
    public async Task A_policy_may_be_given_by_its_name()
    {
        await StartAsync(app => app.MapRaftPage().RequireAuthorization("operators"), Production);

        await ExpectAsync(200, Public, "", ("Test-Role", "operator"), ("X-Forwarded-For", Elsewhere));
        await ExpectAsync(302, Public, "", ("Test-Role", "customer"));
    }

    [Theory, InlineData("Test-Local"), InlineData("Test-Remote")]
    public async Task Both_ends_of_the_connection_must_be_on_loopback(string end)
    {
        await StartAsync(app => app.MapRaftPage(port: Private), Production);

        foreach (var route in Routes)
            Assert.Contains("arrive on loopback", await ExpectAsync(403, Private, route, (end, Elsewhere)));
        await ExpectAsync(200, Private, "", (end, "::ffff:127.0.0.1"));
    }

    [Theory, InlineData(Production), InlineData("Staging")]
    public async Task Outside_Development_the_page_needs_a_port_or_a_policy(string environment)
    {
        await StartAsync(app => app.MapRaftPage(), environment);

        foreach (var route in Routes)
            Assert.Contains("MapRaftPage(port:", await ExpectAsync(403, Public, route));
    }

    [Fact]
    public async Task Other_ports_have_no_page_whatever_port_the_host_names()
    {
        await StartAsync(app => app.MapRaftPage(port: Private), Production);

        await ExpectAsync(200, Private, "");
        foreach (var route in Routes)
            Assert.Empty(await ExpectAsync(404, Public, route, ("Host", $"localhost:{Private}")));
    }

    [Fact]
    public async Task A_policy_takes_the_place_of_loopback_and_of_the_port()
    {
        await StartAsync(
            app => app.MapRaftPage().RequireAuthorization(who => who.RequireRole("operator")), Production);

        await ExpectAsync(
            200, Public, "", ("Test-Role", "operator"), ("Test-Local", Elsewhere), ("Host", "shop.example"));
        foreach (var route in Routes)
        {
            await ExpectAsync(302, Public, route);   // To the login.
            await ExpectAsync(302, Public, route, ("Test-Role", "customer"));
        }
    }

    [Fact]
    public async Task A_policy_that_lets_everyone_pass_is_none()
    {
        await StartAsync(
            app => app.MapRaftPage().RequireAuthorization("operators").AllowAnonymous(), Production);

        Assert.Contains("no authorization policy", await ExpectAsync(403, Public, ""));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task An_output_cache_does_not_pass_the_page_to_the_public_port(bool precedesRouting)
    {
        await StartAsync(
            app =>
            {
                app.UseOutputCache();
                if (precedesRouting) app.UseRouting();
                app.MapRaftPage(port: Private);
            },
            Production);
        var host = ("Host", $"127.0.0.1:{Private}");

        await ExpectAsync(200, Private, "", host);

        await ExpectAsync(404, Public, "", host);
    }

    [Theory]
    [InlineData(HealthStatus.Healthy, 200), InlineData(HealthStatus.Degraded, 200)]
    [InlineData(HealthStatus.Unhealthy, 503)]
    public async Task Only_the_page_has_the_reasons_of_health_and_a_probe_gets_one_word(
        HealthStatus health, int status)
    {
        _health = health;
        await StartAsync(
            app =>
            {
                app.MapRaftPage(port: Private);
                app.MapHealthChecks("/raft/probe");
            },
            Production);

        Assert.Equal(
            $$$"""{"mail":{"status":"{{{health}}}","description":"Ann has no mailbox."}}""",
            await ExpectAsync(status, Private, "health"));
        Assert.Equal(
            $"{health}",
            await ExpectAsync(status, Public, "probe", ("Test-Remote", Elsewhere), ("Host", "shop.example")));
    }

    [Fact]
    public async Task The_page_only_reads_and_has_only_its_own_files()
    {
        await StartAsync(app => app.MapRaftPage());

        using var posted = await _http.PostAsync(new Uri($"http://127.0.0.1:{Public}/raft/overview"), null);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, posted.StatusCode);
        await ExpectAsync(404, Public, "page/appsettings.json");
        Assert.Contains("WithRaftCluster", await ExpectAsync(503, Public, "overview"));
    }

    [Fact]
    public async Task An_address_without_its_last_slash_leads_to_the_page()
    {
        await StartAsync(app => app.MapRaftPage("/admin/live"));
        var address = new Uri($"http://127.0.0.1:{Public}/admin/live?group=leases");

        using var answer = await _http.GetAsync(address);

        Assert.Equal("/admin/live/?group=leases", new Uri(address, answer.Headers.Location!).PathAndQuery);
    }

    private async Task StartAsync(Action<WebApplication> map, string environment = "Development")
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = environment });
        builder.WebHost.UseKestrelCore().UseUrls([.. _ports.Select(port => $"http://127.0.0.1:{port}")]);
        builder.Services.AddRouting().AddCors().AddAuthentication().AddCookie();
        builder.Services.AddAuthorizationBuilder().AddPolicy("operators", who => who.RequireRole("operator"));
        builder.Services.AddOutputCache(cache => cache.AddBasePolicy(it => it.Expire(TimeSpan.FromDays(1))));
        builder.Services.AddHealthChecks().AddCheck("mail", () => new(_health, "Ann has no mailbox."));
        _application = builder.Build();

        // Tests have only loopback, so headers stand for other addresses, and for a login.
        _application.Use((context, next) =>
        {
            var (headers, connection) = (context.Request.Headers, context.Connection);
            if (headers["Test-Local"] is [{ } local]) connection.LocalIpAddress = IPAddress.Parse(local);
            if (headers["Test-Remote"] is [{ } remote]) connection.RemoteIpAddress = IPAddress.Parse(remote);
            if (headers["Test-Role"] is [{ } role])
                context.User = new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test"));
            return next(context);
        });
        _application.UseAuthorization();
        map(_application);
        await _application.StartAsync();
    }

    private async Task<string> ExpectAsync(
        int status, int port, string route, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}/raft/{route}");
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        using var answer = await _http.SendAsync(request);
        Assert.Equal((route, status), (route, (int)answer.StatusCode));
        return await answer.Content.ReadAsStringAsync();
    }

    private sealed class PageLog : ILoggerProvider, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) =>
            categoryName == typeof(RaftPageEndpoints).FullName ? this : NullLogger.Instance;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Lines.Add(formatter(state, exception));

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public void Dispose()
        {
        }
    }
}
