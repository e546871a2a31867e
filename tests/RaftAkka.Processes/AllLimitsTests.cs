using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>One server with a heap of 256 MiB, all of whose parts want their memory at once.</summary>
public sealed class AllLimitsTests : IAsyncLifetime, IDisposable
{
    private const int Rounds = 3;
    private const int KeysPerStep = 50;

    // Together the 64 MiB that waiting queries have in a large heap.
    private const int WatchingClients = 6;
    private const int WatchesOfClient = 4_000;

    // Soon after the store is full. Each put is an entry of the log.
    private const int SnapshotAt = 800;

    // "k" and "l" in Base64: the range of all keys that the test writes.
    private const string AllKeys = """ "key": "aw==", "range_end": "bA==" """;

    private static readonly string Value = new('x', 60_000);

    private readonly int _etcdPort = FreePorts.Find(1)[0];
    private readonly List<Socket> _stalled = [];
    private readonly List<TestClient> _watching = [];
    private readonly HttpClient _http = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_watching.Select(client => client.DisposeAsync().AsTask()));

    public void Dispose()
    {
        _stalled.ForEach(socket => socket.Dispose());
        _http.Dispose();
    }

    [SkippableFact]
    public async Task With_all_parts_at_their_limits_a_server_refuses_and_lives()
    {
        Skip.If(Environment.GetEnvironmentVariable("ALL_LIMITS") is null, "it takes minutes; set ALL_LIMITS");
        Skip.IfNot(await DiskFailureTests.CanTraceAsync(), "strace is missing; it holds the snapshot up");
        using var server = new OneServer(
            more: $"snapshots.every-entries = {SnapshotAt}, etcd.listen = \"127.0.0.1:{_etcdPort}\"");
        var snapshots = Path.Combine(server.Data, SnapshotFileNames.Directory);
        using var node = StartWithStuckSnapshot(server.NodeFile, snapshots);
        await node.SaysAsync("is ready");
        await using var client = new TestClient(server.ClientFile);
        for (var n = 0; n < WatchingClients; n++) _watching.Add(new TestClient(server.ClientFile));
        using var end = new CancellationTokenSource();

        var load = LoadAsync(client.Keys, end.Token);
        await ((Task)load).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await end.CancelAsync();

        Assert.DoesNotMatch("has run out of memory.*", node.Error);
        Assert.Contains(HttpStatusCode.TooManyRequests, await load);
        var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(
            () => client.Keys.PutAsync("one more", Value));
        Assert.Equal(KeyValueRefusal.StoreFull, refused.Reason);
        Assert.Equal(Value, (await client.Keys.GetAsync("k0"))?.ValueText);
        Assert.Single(Directory.GetFiles(snapshots, "*.new"));
    }

    // The first sync of the first snapshot takes an hour, so that snapshot keeps the whole old state.
    private static RunningTool StartWithStuckSnapshot(string nodeFile, string snapshots)
    {
        var files = Enumerable.Range(SnapshotAt, 20).Select(index => Path.Combine(
            snapshots, SnapshotFileNames.UnfinishedOf(new EntryId(new Term(1), new LogIndex(index)))));
        return RunningTool.StartProgram("strace", [
            "-f", "-qq", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=fdatasync", "-e",
            "inject=fdatasync:delay_enter=3600s", .. files.SelectMany(file => (string[])["-P", file]),
            "-E", "DOTNET_GCHeapHardLimit=0x10000000", Built.Executable, "node", nodeFile]);
    }

    // Each round replaces all values, which the snapshot, lists and watchers then keep.
    private async Task<HttpStatusCode[]> LoadAsync(KeyValueClient store, CancellationToken end)
    {
        var keys = await FillAsync(store);
        for (var key = keys; key < SnapshotAt; key++) await ReplaceAsync(key);
        await StallAsync("watch", string.Concat(Enumerable.Repeat(Watch(""" "key": "aWRsZQ==" """), 3_000)));
        var idle = new WatchQuery(KeyRange.Prefix(new string('i', KeyValueLimits.KeyBytesMax)));
        foreach (var client in _watching.SelectMany(client => Enumerable.Repeat(client, WatchesOfClient)))
            _ = client.Keys.WatchAsync(idle, end).AnyAsync(end).AsTask();

        var ranges = new List<Task<HttpStatusCode>>();
        for (var first = 0; first < Rounds * keys; first += KeysPerStep)
        {
            await BeginListAsync(store);
            await StallAsync("watch", Watch($"{AllKeys}, \"prev_kv\": true"));
            await StallAsync("kv/range", $"{{ {AllKeys}, \"limit\": 60 }}");
            ranges.AddRange(ReadRangeAsync(limit: 20), ReadRangeAsync(limit: 200));
            await Task.WhenAll(Enumerable.Range(first, KeysPerStep).Select(ReplaceAsync));
        }

        return await Task.WhenAll(ranges);

        Task ReplaceAsync(int key) => store.PutAsync($"k{key % keys}", Value, cancellationToken: end);
    }

    private static async Task<int> FillAsync(KeyValueClient store)
    {
        for (var keys = 0; ; keys++)
        {
            try
            {
                await store.PutAsync($"k{keys}", Value);
            }
            catch (KeyValueRefusedException full) when (full.Reason == KeyValueRefusal.StoreFull)
            {
                return keys;
            }
        }
    }

    // The server keeps the revision for the further pages, which nobody reads.
    private static async Task BeginListAsync(KeyValueClient store)
    {
        await using var list = store.ListAsync("k").GetAsyncEnumerator();
        for (var entry = 0; entry < 12; entry++) Assert.True(await list.MoveNextAsync());
    }

    private static string Watch(string fields) => $$"""{ "create_request": { {{fields}} } }""";

    // A client of etcd that never reads its answer.
    private async Task StallAsync(string method, string body)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        _stalled.Add(socket);
        await socket.ConnectAsync(IPAddress.Loopback, _etcdPort);
        await socket.SendAsync(Encoding.UTF8.GetBytes(
            $"POST /v3/{method} HTTP/1.1\r\nHost: tests\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
    }

    private async Task<HttpStatusCode> ReadRangeAsync(int limit)
    {
        using var body = new StringContent($"{{ {AllKeys}, \"limit\": {limit} }}");
        using var answer = await _http.PostAsync(new Uri($"http://127.0.0.1:{_etcdPort}/v3/kv/range"), body);
        return answer.StatusCode;
    }
}
