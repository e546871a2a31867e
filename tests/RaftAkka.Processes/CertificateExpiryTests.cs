using RaftAkka.Processes.Support;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>What an operator sees of a CA near its end.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class CertificateExpiryTests : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly OneServer _server =
        new(more: """tls { enabled = on, certificate = "n1.pem", authorities = "ca.pem" }""");

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task The_log_the_health_page_and_a_metric_announce_the_end()
    {
        var end = DateTimeOffset.UtcNow + Day;
        CertifyUntil(end);
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        using var http = new HttpClient { Timeout = Patience.Limit };

        using var node = await _server.StartAsync("--http", address);

        await node.ComplainsAsync("ca.pem expires on ");
        using var health = await Within.Eventually(
            "ready", () => http.GetAsync(new Uri($"http://{address}/health/ready")),
            answer => answer.IsSuccessStatusCode);
        Assert.Matches("(?s)^ok\n.*CN=company in .*expires on ", await health.Content.ReadAsStringAsync());
        Assert.Matches(
            $"raft_certificate_expiry_seconds{{.*}} {end.ToUnixTimeSeconds()}",
            await http.GetStringAsync(new Uri($"http://{address}/metrics")));
    }

    [Fact]
    public async Task After_the_end_a_server_does_not_start()
    {
        CertifyUntil(DateTimeOffset.UtcNow - Day);

        var ended = await RunningTool.RunAsync("node", _server.NodeFile);

        Assert.Equal(2, ended.Status);
        Assert.Contains("n1.pem expired on ", ended.Error, StringComparison.Ordinal);
    }

    private void CertifyUntil(DateTimeOffset end)
    {
        var authority = CertificateMaker.Authority("company", end - 9 * Day, 9 * Day);
        var own = CertificateMaker.Issue(authority, "n1", ["127.0.0.1"], end - 9 * Day, 9 * Day);
        var folder = Path.GetDirectoryName(_server.NodeFile)!;
        File.WriteAllText(Path.Combine(folder, "ca.pem"), authority.Certificate);
        File.WriteAllLines(Path.Combine(folder, "n1.pem"), [own.Certificate, own.Key]);
    }
}
