using System.Text.RegularExpressions;
using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>The ways in which the executable starts etcd's API.</summary>
[Needs(Need.Sockets | Need.Processes)]
public sealed class EtcdEndpointTests : IDisposable
{
    private const string KeyAndValue = """{"key":"aw==","value":"dg=="}""";   // k and v
    private const string Key = """{"key":"aw=="}""";

    private readonly TempFolder _folder = new();
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience.Limit };

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Up_serves_at_the_addresses_that_it_prints_also_after_a_restart()
    {
        using var up = RunningTool.Start("up", "--etcd", "--nodes", "2", "--dir", _folder.Path);
        await up.ComplainsAsync("in other terminals");
        var urls = Regex.Match(up.Error, @"etcdctl --endpoints (\S+)").Groups[1].Value.Split(',');

        await PostAsync($"{urls[0]}/v3/kv/put", KeyAndValue);
        up.Type("kill n2", "start n2", "get k");
        await up.SaysAsync("\nv\n");

        Assert.Contains("\"value\":\"dg==\"", await PostAsync($"{urls[1]}/v3/kv/range", Key));
        up.EndInput();
        Assert.Equal(0, (await up.EndedAsync()).Status);
    }

    [Fact]
    public async Task A_node_serves_at_the_address_in_its_file_and_advertises_another_one()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        using var server = new OneServer(
            more: $$"""etcd { listen = "{{address}}", advertise = "localhost:2379" }""");
        using var node = await server.StartAsync();

        await PostAsync($"http://{address}/v3/kv/put", KeyAndValue);

        Assert.Contains("\"value\":\"dg==\"", await PostAsync($"http://{address}/v3/kv/range", Key));
        Assert.Contains(
            "\"clientURLs\":[\"http://localhost:2379\"]",
            await PostAsync($"http://{address}/v3/cluster/member/list", "{}"));
    }

    private async Task<string> PostAsync(string url, string body)
    {
        using var content = new StringContent(body);
        using var response = await _http.PostAsync(new Uri(url), content);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
