using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>One process with a heap of 256 MiB, all of whose parts want their memory at once.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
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
    private readonly List<TestClient> _clients = [];
    private readonly HttpClient _http = new() { Timeout = 2 * Patience.Limit };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));

    public void Dispose()
    {
        _stalled.ForEach(socket => socket.Dispose());
        _http.Dispose();
    }

    [SkippableFact]
    public async Task With_all_parts_at_their_limits_a_server_refuses_and_lives()
    {
        using var server = await ServerAsync();
        using var node = StartWithStuckSnapshots([server.Data], Built.Executable, "node", server.NodeFile);
        await node.SaysAsync("is ready");
        var store = Connect(server, "raft", WatchingClients);

        await AssertRefusesAndLivesAsync(node, (store, server.Data, await FillAsync(store[0].Keys)));
    }

    [SkippableFact]
    public async Task With_a_further_group_at_its_limits_too_the_process_refuses_and_lives()
    {
        using var server = await ServerAsync();
        var (file, data) = ($"{server.NodeFile}.further", $"{server.Data}-further");
        await File.WriteAllTextAsync(
            file, $"include \"{Path.GetFileName(server.NodeFile)}\"\nraft.data-directory = data-further");
        using var application =
            StartWithStuckSnapshots([server.Data, data], TwoStores.Executable, server.NodeFile, file);
        await application.SaysAsync("is ready");
        var store = Connect(server, "raft", WatchingClients / 2);
        var further = Connect(server, "further", WatchingClients / 2);

        // Both fill at the same time, so each has to notice what the other takes.
        var keys = await Task.WhenAll(FillAsync(store[0].Keys), FillAsync(further[0].Keys));

        await AssertRefusesAndLivesAsync(
            application, (store, server.Data, keys[0]), (further, data, keys[1]));
    }

    private async Task<OneServer> ServerAsync()
    {
        Skip.IfNot(await DiskFailureTests.CanTraceAsync(), "strace is missing; it holds the snapshot up");
        return new OneServer(
            more: $"snapshots.every-entries = {SnapshotAt}, etcd.listen = \"127.0.0.1:{_etcdPort}\"");
    }

    // The first client writes, and the others watch.
    private TestClient[] Connect(OneServer server, string group, int watching)
    {
        TestClient[] clients =
        [
            .. Enumerable.Range(0, 1 + watching)
                .Select(_ => new TestClient(server.ClientFile, client => client with { Group = new(group) })),
        ];
        _clients.AddRange(clients);
        return clients;
    }

    // Only the first store has an etcd endpoint.
    private async Task AssertRefusesAndLivesAsync(
        ChildProcess process, params (TestClient[] Clients, string Data, int Keys)[] stores)
    {
        using var end = new CancellationTokenSource();
        var load = Task.WhenAll(
            stores.Select((store, at) => LoadAsync(store.Clients, store.Keys, hasEtcd: at == 0, end.Token)));
        await ((Task)load).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await end.CancelAsync();

        Assert.DoesNotMatch("has run out of memory.*", process.Error);
        Assert.Contains(HttpStatusCode.TooManyRequests, (await load)[0]);
        foreach (var (clients, data, _) in stores)
        {
            var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(
                () => clients[0].Keys.PutAsync("one more", Value));
            Assert.Equal(KeyValueRefusal.StoreFull, refused.Reason);
            Assert.Equal(Value, (await clients[0].Keys.GetAsync("k0"))?.ValueText);
            Assert.Single(Directory.GetFiles(Path.Combine(data, SnapshotFileNames.Directory), "*.new"));
        }
    }

    // The first sync of the first snapshot takes an hour, so that snapshot keeps the whole old state.
    private static ChildProcess StartWithStuckSnapshots(string[] directories, params string[] command)
    {
        var files =
            from data in directories
            from index in Enumerable.Range(SnapshotAt, 20)
            let name = SnapshotFileNames.UnfinishedOf(new EntryId(new Term(1), new LogIndex(index)))
            select Path.Combine(data, SnapshotFileNames.Directory, name);

        // strace stops a thread at every system call until the thread makes a traced one. Each new thread
        // calls set_robust_list, so we trace that too. Without it, the load is so slow that stalled answers
        // expire before they fill the memory.
        return RunningTool.StartProgram("strace", [
            "-f", "-qq", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=fdatasync,set_robust_list", "-e",
            "inject=fdatasync:delay_enter=3600s", .. files.SelectMany(file => (string[])["-P", file]),
            "-E", "DOTNET_GCHeapHardLimit=0x10000000", .. command]);
    }

    // Each round replaces all values, which the snapshot, lists and watchers then keep.
    private async Task<HttpStatusCode[]> LoadAsync(
        TestClient[] clients, int keys, bool hasEtcd, CancellationToken end)
    {
        var store = clients[0].Keys;
        for (var key = keys; key < SnapshotAt; key++) await ReplaceAsync(key);
        var idleWatches = string.Concat(Enumerable.Repeat(Watch(""" "key": "aWRsZQ==" """), 3_000));
        if (hasEtcd) await StallAsync("watch", idleWatches);
        var idle = new WatchQuery(KeyRange.Prefix(new string('i', KeyValueLimits.KeyBytesMax)));
        foreach (var client in clients[1..].SelectMany(client => Enumerable.Repeat(client, WatchesOfClient)))
            _ = client.Keys.WatchAsync(idle, end).AnyAsync(end).AsTask();

        var ranges = new List<Task<HttpStatusCode>>();
        for (var first = 0; first < Rounds * keys; first += KeysPerStep)
        {
            await BeginListAsync(store);
            if (hasEtcd)
            {
                await StallAsync("watch", Watch($"{AllKeys}, \"prev_kv\": true"));
                await StallAsync("kv/range", $"{{ {AllKeys}, \"limit\": 60 }}");
                ranges.AddRange(ReadRangeAsync(limit: 20), ReadRangeAsync(limit: 200));
            }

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
        using var request = new HttpRequestMessage(
            HttpMethod.Post, $"http://127.0.0.1:{_etcdPort}/v3/kv/range")
        {
            Content = body,
        };
        using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        // An answer that has begun is reset if the history moves on, or if the connections' buffers are full.
        var failure = await Record.ExceptionAsync(
            () => answer.Content.LoadIntoBufferAsync().WaitAsync(_http.Timeout));
        Assert.True(failure is null or HttpRequestException { InnerException: IOException }, $"{failure}");
        return answer.StatusCode;
    }
}
