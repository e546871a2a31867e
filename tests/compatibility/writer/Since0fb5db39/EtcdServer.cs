using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Hosting;
using RaftAkka.Etcd;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;

namespace RaftAkka.Compatibility;

/// <summary>Runs the only server of a cluster with an etcd endpoint, and calls its JSON gateway.</summary>
internal sealed partial class EtcdServer(HttpClient http)
{
    private const string AllKeys = "key:<\0>, range_end:<\0>";

    /// <summary>The token of a login, which the calls from now on carry.</summary>
    public string? Token { get; set; }

    /// <summary>Each kind of request is in the snapshot, and again in the log after it.</summary>
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0, PrefersMembersAddresses = true };
        cluster.Start("n1");
        await new KeyValueClient(cluster.Client).PutAsync("native", "before etcd");
        await UseAsync(cluster, etcd => etcd.WriteAsync("a", lease: 10));
        await Scenario.SnapshotAsync(cluster);
        await UseAsync(cluster, etcd => etcd.WriteAsync("b", lease: 20));
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var view = await Release.ReadStoreAsync(cluster.Client);
        await UseAsync(cluster, async etcd =>
        {
            view["etcd keys"] = Lines((await etcd.CallAsync("kv/range", AllKeys))["kvs"]);
            view["etcd leases"] = Lines((await etcd.CallAsync("lease/leases", ""))["leases"]);
        });
        return view;
    }

    // The server changes from the cluster's actor system to an application with an endpoint, and back.
    public static async Task UseAsync(
        LoopbackCluster cluster, Func<EtcdServer, Task> use, Action<EtcdOptions>? configure = null)
    {
        var (server, addresses) = (cluster.Servers.Single(), FreeAddresses());
        await cluster.SettleAsync();
        await cluster.StopAsync(server);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services
            .AddRaft(raft =>
            {
                (raft.Cluster, raft.Server, raft.Members[server]) = (cluster.Name, server, addresses.Raft);
                raft.DataDirectory = cluster.DirectoryOf(server);
                raft.StateMachine = () => new KeyValueMachine();
                raft.Tune = settings => cluster.Tune(settings) with { SegmentBytes = 64 * 1024 };
            })
            .AddEtcdEndpoint(etcd =>
            {
                etcd.Listen = addresses.Etcd;
                etcd.Timeout = TimeSpan.FromMinutes(1);
                configure?.Invoke(etcd);
            });
        using (var host = builder.Build())
        using (var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }))
        {
            http.BaseAddress = new Uri($"http://{addresses.Etcd}/v3/");
            await host.StartAsync();
            await use(new EtcdServer(http));
            await host.StopAsync();
        }

        cluster.Start(server);
    }

    private static (string Raft, string Etcd) FreeAddresses()
    {
        using TcpListener raft = new(IPAddress.Loopback, 0), etcd = new(IPAddress.Loopback, 0);
        raft.Start();
        etcd.Start();
        return ($"{raft.LocalEndpoint}", $"{etcd.LocalEndpoint}");
    }

    public static List<string> Lines(JsonNode? items) =>
        [.. items!.AsArray().Select(item => item!.ToJsonString().Replace('"', '\''))];

    private async Task WriteAsync(string round, int lease)
    {
        var compacted = (await CallAsync("kv/put", $"key:<{round}/1>, value:<first>"))["header"]!["revision"];
        await CallAsync("kv/compaction", $"revision:{compacted}");
        await CallAsync("lease/grant", $"ID:{lease}, TTL:31536000");
        await CallAsync("lease/grant", $"ID:{lease + 1}, TTL:3600");
        await CallAsync("kv/put", $"key:<{round}/1>, value:<second>, lease:{lease}, prev_kv:true");
        await CallAsync("kv/put", $"key:<{round}/1>, value:<third>, ignore_lease:true");
        await CallAsync("kv/put", $"key:<{round}/1>, lease:{lease}, ignore_value:true");
        await CallAsync("kv/put", $"key:<{$"{round}/long".PadRight(1100, 'k')}>, value:<€ 5>");
        await CallAsync("kv/put", $"key:<{round}/revoked>, lease:{lease + 1}");
        await CallAsync("kv/put", $"key:<{round}/2>");
        await CallAsync("lease/revoke", $"ID:{lease + 1}");

        // Each branch once.
        var transaction = $$$"""
            compare:[{key:<{{{round}}}/2>, target:"VERSION", result:"EQUAL", version:1}],
            success:[{request_delete_range:{key:<{{{round}}}/2>, range_end:<{{{round}}}/3>}},
                     {request_txn:{success:[{request_put:{key:<nested>, value:<{{{round}}}>}}]}}],
            failure:[{request_put:{key:<else>, value:<{{{round}}}>}}, {request_range:{key:<nested>}}]
            """;
        await CallAsync("kv/txn", transaction);
        await CallAsync("kv/txn", transaction);
    }

    // The fields are JSON, but names have no quotes, and <text> stands for its bytes in base64.
    public async Task<JsonNode> CallAsync(string path, string fields)
    {
        var json = Bytes().Replace(
            Name().Replace(fields, "\"$1\":"),
            text => $"\"{Convert.ToBase64String(Encoding.UTF8.GetBytes(text.Groups[1].Value))}\"");
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        request.Content = new StringContent($"{{{json}}}");
        if (Token is not null) request.Headers.TryAddWithoutValidation("Authorization", Token);
        using var response = await http.SendAsync(request);
        var answer = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode
            ? JsonNode.Parse(answer)!
            : throw new InvalidOperationException($"The endpoint refused {path} {json}: {answer}");
    }

    [GeneratedRegex(@"(\w+):")]
    private static partial Regex Name();

    [GeneratedRegex("<([^>]*)>")]
    private static partial Regex Bytes();
}
