using System.Net;
using System.Net.Sockets;
using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>What monitoring sees of a node process.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class HttpTests : IDisposable
{
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly HttpClient _http = new() { Timeout = Patience.Limit };
    private readonly OneServer _server = new();

    public void Dispose()
    {
        _http.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task A_server_that_serves_is_live_and_ready_and_shows_its_metrics()
    {
        using var node = await _server.StartAsync("--http", _address);

        Assert.Equal((HttpStatusCode.OK, "ok\n"), await GetAsync("/health/live"));
        // The first leader may be elected a moment after the start.
        await Within.Eventually("ready", () => GetAsync("/health/ready"), answer => answer == (HttpStatusCode.OK, "ok\n"));
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/health/other")).Status);

        var (status, metrics) = await GetAsync("/metrics");
        Assert.Equal(HttpStatusCode.OK, status);
        var samples = metrics.Split('\n').Where(line => line.StartsWith("raft_", StringComparison.Ordinal)).ToList();
        Assert.Contains(samples, line => IsOf(line, "raft_role", "raft_role=\"leader\"", " 1 "));
        Assert.Contains(samples, line => IsOf(line, "raft_elections_total", "raft_election_trigger=\"timeout\""));
        Assert.Contains(samples, line => IsOf(line, "raft_log_sync_duration_seconds_bucket", "le=\"0.0001\"", "raft_cluster=\"demo\""));
        Assert.Contains(samples, line => IsOf(line, "raft_queue_limit_bytes", "raft_queue=\"unsynced\"", "raft_server=\"n1\""));
        Assert.Contains("\ndotnet_process_memory_working_set_bytes", metrics, StringComparison.Ordinal);
        Assert.Contains("\ndotnet_gc_pause_time_seconds_total", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_metrics_show_a_snapshot_and_the_lag_of_a_peer()
    {
        using var node = await _server.StartAsync("--http", _address);
        await EmbeddedTool.RunAsync("member", "add", "n2", "127.0.0.1:1", "--no-wait", "--seed", _server.Address);
        await EmbeddedTool.RunAsync("snapshot", "n1", "--seed", _server.Address);

        var (_, metrics) = await GetAsync("/metrics");

        Assert.Matches("raft_peer_lag{.*raft_peer=\"n2\".*} [1-9]", metrics);   // Nobody listens at its address.
        Assert.Matches("raft_snapshots_total{.*raft_snapshot_event=\"written\".*} 1", metrics);
    }

    [FactOn(Systems.Unix)]
    public async Task The_live_page_shows_the_cluster_and_does_not_delay_the_end_of_the_server()
    {
        using var node = await _server.StartAsync("--http", _address);
        Assert.Contains("page/page.js", (await GetAsync("/")).Text, StringComparison.Ordinal);

        using var events = new StreamReader(await _http.GetStreamAsync(new Uri($"http://{_address}/events")));
        while (await events.ReadLineAsync() is { } line)
            if (line.Contains("\"leader\":\"n1\"", StringComparison.Ordinal)) break;

        node.Signal(Signals.Terminate);
        Assert.Equal(0, (await node.EndedAsync(within: TimeSpan.FromSeconds(5))).Status);
    }

    [Fact]
    public async Task The_live_page_counts_the_keys_and_the_clients_of_its_server()
    {
        using var node = await _server.StartAsync("--http", _address);
        await using var client = new TestClient(_server.ClientFile);
        await client.Keys.PutAsync("key", "value");

        using var events = new StreamReader(await _http.GetStreamAsync(new Uri($"http://{_address}/events")));

        const string Counts = """{"revision":1,"keys":1,"bytes":8,"leases":0,"watches":0,"hosts":[{"host":"127.0.0.1","clients":1}]}""";
        await Within.Eventually(
            "a picture with the counts", () => events.ReadLineAsync().WaitAsync(Patience.Limit),
            line => line!.Contains(Counts, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_server_without_a_leader_is_live_but_not_ready()
    {
        File.AppendAllText(_server.NodeFile, $$"""

            raft.members = [ { id = n1, address = "{{_server.Address}}" }, { id = n2, address = "127.0.0.1:1" } ]
            """);
        using var node = await _server.StartAsync("--http", _address);

        Assert.Equal((HttpStatusCode.OK, "ok\n"), await GetAsync("/health/live"));
        var (status, text) = await GetAsync("/health/ready");
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "it knows no leader"), (status, text.Split('\n')[0]));
    }

    [Fact]
    public async Task An_address_in_use_ends_the_start_with_a_message()
    {
        using var other = new TcpListener(IPEndPoint.Parse(_address)) { ExclusiveAddressUse = true };
        other.Start();

        var ended = await RunningTool.RunAsync("node", _server.NodeFile, "--http", _address);

        Assert.Equal(2, ended.Status);
        Assert.Contains($"Cannot listen for HTTP on {_address}", ended.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_server.Data), "the server has started before");
    }

    // Each connection costs memory. If probes find no place, Kubernetes stops the server.
    [FactOn(Systems.WithLoopbackRange)]
    public async Task Idle_connections_of_one_host_are_limited_and_keep_no_health_check_out()
    {
        using var node = await _server.StartAsync("--http", _address);
        var idle = await Task.WhenAll(Enumerable.Range(0, 300).Select(async _ =>
        {
            var client = new TcpClient();
            await client.ConnectAsync(IPEndPoint.Parse(_address));
            return client;
        }));

        var ended = idle.Select(client => client.GetStream().ReadAsync(new byte[1]).AsTask()).ToArray();
        await Task.WhenAny(ended);
        using var probe = new HttpClient(new SocketsHttpHandler { ConnectCallback = ConnectFromElsewhereAsync });
        probe.Timeout = Patience.Limit;
        Assert.Equal("ok\n", await probe.GetStringAsync(new Uri($"http://{_address}/health/live")));

        Array.ForEach(idle, client => client.Dispose());
        Assert.True(node.IsRunning);
    }

    private async ValueTask<Stream> ConnectFromElsewhereAsync(SocketsHttpConnectionContext _, CancellationToken stop)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(IPEndPoint.Parse("127.0.0.2:0"));
        await socket.ConnectAsync(IPEndPoint.Parse(_address), stop);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static bool IsOf(string line, string name, params string[] parts) =>
        line.StartsWith($"{name}{{", StringComparison.Ordinal)
        && parts.All(part => $"{line} ".Contains(part, StringComparison.Ordinal));

    private async Task<(HttpStatusCode Status, string Text)> GetAsync(string path)
    {
        using var answer = await _http.GetAsync(new Uri($"http://{_address}{path}"));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
