using RaftAkka.Settings;
using RaftAkka.Tool.Up;
using Shop;

namespace RaftAkka.Repository.Tests;

/// <summary>Where the template's application listens for HTTP.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class TemplatePortTests
{
    [Theory]
    [InlineData("", "http://localhost:5000 http://127.0.0.1:5100/")]
    [InlineData("http_ports=80;81", "http://*:80 http://*:81 http://127.0.0.1:5100/")]
    [InlineData("https_ports=443", "https://*:443 http://127.0.0.1:5100/")]
    [InlineData("http_ports=80 urls=http://shop:81", "http://shop:81 http://127.0.0.1:5100/")]
    public async Task The_private_port_is_on_loopback(string settings, string urls)
    {
        await using var app = ApplicationWith($"PrivatePort=5100 {settings}");

        Assert.Equal(5100, app.ListenOnPrivatePort());

        Assert.Equal(urls, string.Join(' ', app.Urls));
    }

    // The reasons would be public at that port. A connection to a Unix socket has the local port 0.
    [Theory]
    [InlineData("PrivatePort=8080 http_ports=8080")]
    [InlineData("PrivatePort=8080 urls=http://10.0.0.1:8080")]
    [InlineData("PrivatePort=8080 Kestrel:Endpoints:Web:Url=http://10.0.0.1:8080")]
    [InlineData("PrivatePort=0"), InlineData("")]
    public async Task A_private_port_that_is_also_public_is_refused(string settings)
    {
        await using var app = ApplicationWith(settings);

        var refusal = Assert.Throws<RaftConfigurationException>(() => app.ListenOnPrivatePort());

        Assert.Contains("Give it a port of its own", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("urls"), InlineData("Kestrel:Endpoints:Web:Url")]
    public async Task The_application_listens_on_both_ports(string key)
    {
        var ports = FreePorts.Find(2);
        await using var app = ApplicationWith($"{key}=http://127.0.0.1:{ports[0]} PrivatePort={ports[1]}");
        app.ListenOnPrivatePort();

        await app.StartAsync();

        Assert.Equal(ports.Select(port => $"http://127.0.0.1:{port}").Order(), app.Urls.Order());
    }

    private static WebApplication ApplicationWith(string settings)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.Sources.Clear();   // The machine's variables may name ports.
        builder.Configuration.AddCommandLine(settings.Split(' '));
        return builder.Build();
    }
}
