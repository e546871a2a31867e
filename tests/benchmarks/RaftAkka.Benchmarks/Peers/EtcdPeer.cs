using System.Diagnostics;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Up;

namespace RaftAkka.Benchmarks.Peers;

/// <summary>
/// Three members with etcd's API, and ten connections to their leader: etcd as Debian packages it, or RaftAkka's endpoints.
/// </summary>
internal sealed class EtcdPeer : IPeer, IBenchTarget
{
    public static readonly PeerKind Kind = new(
        "etcd", StartAsync,
        "three members of Debian's etcd-server, default settings; dotnet-etcd with ten connections to the leader");

    public static readonly PeerKind KindOfEndpoint = new(
        "RaftAkka-etcd", StartEndpointsAsync, "three 'raftakka node --etcd' processes, default settings; the same client as for etcd");

    private const int Members = 3;
    private const int Connections = 10;
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-bench-etcd-").FullName;
    private readonly NodeGroup _members = new();
    private EtcdClient[] _clients = [];
    private int[] _ports = [];
    private NodeFleet? _fleet;

    public string Name => (_fleet is null ? Kind : KindOfEndpoint).Name;

    public IEnumerable<(string Name, int Process)> Processes =>
        _fleet?.Processes ?? _members.Processes.Select((member, at) => ($"m{at + 1}", member.Id));

    public IBenchTarget Target => this;

    /// <summary>Whether etcd is installed.</summary>
    public static bool IsInstalled => SearchPath.Has("etcd");

    public static Task<IPeer> StartAsync() => StartAsync(peer =>
    {
        for (var member = 0; member < Members; member++) peer.StartMember(member, peer._ports);
        return Task.CompletedTask;
    });

    private static Task<IPeer> StartEndpointsAsync() => StartAsync(async peer =>
        peer._fleet = await NodeFleet.StartAsync(Members, options: node => ["--etcd", $"127.0.0.1:{peer._ports[node]}"]));

    private static async Task<IPeer> StartAsync(Func<EtcdPeer, Task> startMembers)
    {
        var peer = new EtcdPeer();
        try
        {
            var ports = peer._ports = FreePorts.Find(2 * Members).ToArray();
            await startMembers(peer);
            var leader = await LeaderAsync(ports[..Members]);
            peer._clients = [.. Enumerable.Range(0, Connections).Select(_ => Connect(leader))];
            return peer;
        }
        catch
        {
            await peer.DisposeAsync();
            throw;
        }
    }

    public Task Put(int caller, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        _clients[caller % Connections].PutAsync(new PutRequest
        {
            Key = ByteString.CopyFrom(key.Span),
            Value = ByteString.CopyFrom(value.Span),
        });

    /// <summary>Writes one value to several keys in one transaction.</summary>
    public Task PutAllAsync(byte[][] keys, byte[] value) => _clients[0].TransactionAsync(new TxnRequest
    {
        Success =
        {
            keys.Select(key => new RequestOp
            {
                RequestPut = new PutRequest { Key = ByteString.CopyFrom(key), Value = ByteString.CopyFrom(value) },
            }),
        },
    });

    /// <summary>Kills a follower, and measures the time from its start until it answers a linearizable read.</summary>
    public async Task<TimeSpan> RestartFollowerAsync()
    {
        var member = (Array.IndexOf(_ports, await LeaderAsync(_ports[..Members])) + 1) % Members;
        _members.Kill(member);

        var watch = Stopwatch.StartNew();
        StartMember(member, _ports);

        // Over HTTP, because the backoff of a gRPC client would count as etcd's time.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (; ; await Task.Delay(50))
        {
            try
            {
                using var range = new StringContent("""{"key":"AA=="}""");
                using var answer = await http.PostAsync(new Uri($"http://127.0.0.1:{_ports[member]}/v3/kv/range"), range);
                answer.EnsureSuccessStatusCode();
                return watch.Elapsed;
            }
            catch (HttpRequestException) when (watch.Elapsed < WaitMax)
            {
                // It does not serve yet.
            }
        }
    }

    public Task Get(int caller, ReadOnlyMemory<byte> key) =>
        _clients[caller % Connections].GetAsync(new RangeRequest { Key = ByteString.CopyFrom(key.Span) });

    public long RevisionOf(Task put) => ((Task<PutResponse>)put).Result.Header.Revision;

    public Reading ReadingOf(Task get) => ((Task<RangeResponse>)get).Result.Kvs is [var entry, ..]
        ? new Reading(entry.ModRevision, entry.Value.Memory)
        : default;

    public BenchFailure? Classify(Exception failure) => failure is RpcException ? BenchFailure.Unknown : null;

    public ValueTask DisposeAsync()
    {
        foreach (var client in _clients) client.Dispose();
        _fleet?.Dispose();
        _members.Dispose();
        Directory.Delete(_directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static EtcdClient Connect(int port) =>
        new($"http://127.0.0.1:{port}", configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);

    private void StartMember(int member, int[] ports)
    {
        string Client(int at) => $"http://127.0.0.1:{ports[at]}";
        string Peer(int at) => $"http://127.0.0.1:{ports[Members + at]}";
        string Id(int at) => $"m{at + 1}";
        var start = new Launch(
            "etcd", "--name", Id(member), "--data-dir", Path.Combine(_directory, Id(member)),
            "--listen-client-urls", Client(member), "--advertise-client-urls", Client(member),
            "--listen-peer-urls", Peer(member), "--initial-advertise-peer-urls", Peer(member),
            "--initial-cluster", string.Join(',', Enumerable.Range(0, Members).Select(at => $"{Id(at)}={Peer(at)}")),
            "--initial-cluster-token", Path.GetFileName(_directory), "--logger", "zap", "--log-level", "error",
            "--quota-backend-bytes", "8589934592");
        _members.Start(member, start with { ShowsErrors = true });
    }

    private static async Task<int> LeaderAsync(int[] ports)
    {
        using var deadline = new CancellationTokenSource(WaitMax);
        while (true)
        {
            foreach (var port in ports)
            {
                if (await IsLeaderAsync(port, deadline.Token)) return port;
            }
            await Task.Delay(TimeSpan.FromMilliseconds(200), deadline.Token);
        }
    }

    private static async Task<bool> IsLeaderAsync(int port, CancellationToken stop)
    {
        using var client = Connect(port);
        try
        {
            var status = await client.StatusAsync(new StatusRequest(), cancellationToken: stop);
            return status.Leader != 0 && status.Leader == status.Header.MemberId;
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            return false;   // It does not listen yet.
        }
    }
}
