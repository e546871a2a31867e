using System.Net.Security;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace RaftAkka.Etcd.Tests;

/// <summary>A program that calls one endpoint, with the stubs of dotnet-etcd and with plain HTTP.</summary>
internal sealed class EtcdCaller : IDisposable
{
    public EtcdCaller(string url, SslClientAuthenticationOptions tls)
    {
        Http = new HttpClient(Handler()) { BaseAddress = new Uri(url), Timeout = Patience.Limit };
        Channel = GrpcChannel.ForAddress(
            url, new() { HttpHandler = Handler(), DisposeHttpClient = true, MaxReceiveMessageSize = null });

        SocketsHttpHandler Handler() => new() { SslOptions = tls, UseProxy = false };
    }

    public HttpClient Http { get; }

    public GrpcChannel Channel { get; }

    /// <summary>The token that each call sends; null for none.</summary>
    public string? Token { get; set; }

    public Etcdserverpb.Auth.AuthClient Users => new(Calls);

    public KV.KVClient Keys => new(Calls);

    public Lease.LeaseClient Leases => new(Calls);

    public Maintenance.MaintenanceClient Maintenance => new(Calls);

    public Cluster.ClusterClient Cluster => new(Calls);

    public V3Lockpb.Lock.LockClient Locks => new(Calls);

    public V3Electionpb.Election.ElectionClient Elections => new(Calls);

    private CallInvoker Calls =>
        Channel.Intercept(metadata => Token is null ? metadata : [.. metadata, new("token", Token)]);

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    public static ByteString EndOf(string prefix) => Bytes(prefix[..^1] + (char)(prefix[^1] + 1));

    public static PutRequest Put(string key, string value = "", long lease = 0) =>
        new() { Key = Bytes(key), Value = Bytes(value), Lease = lease };

    public static RangeRequest Prefix(string prefix) =>
        new() { Key = Bytes(prefix), RangeEnd = EndOf(prefix) };

    public static TxnRequest Nested(RequestOp innermost, int depth) => new()
    {
        Success = { depth == 0 ? innermost : new RequestOp { RequestTxn = Nested(innermost, depth - 1) } },
    };

    /// <summary>The code and the text of a call's error.</summary>
    public static async Task<string> ErrorOf<T>(AsyncUnaryCall<T> call) => await ErrorOf(call.ResponseAsync);

    public static async Task<string> ErrorOf(Task call)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call.WaitAsync(Patience.Limit));
        return $"{error.StatusCode}: {error.Status.Detail}";
    }

    public static async Task<T> NextAsync<T>(IAsyncStreamReader<T> responses)
    {
        Assert.True(await responses.MoveNext(CancellationToken.None).WaitAsync(Patience.Limit));
        return responses.Current;
    }

    /// <returns>The revision.</returns>
    public async Task<long> PutAsync(string key, string value = "", long lease = 0) =>
        (await Keys.PutAsync(Put(key, value, lease))).Header.Revision;

    public async Task<long> CountAsync(string prefix) => (await Keys.RangeAsync(Prefix(prefix))).Count;

    public async Task<long> GrantAsync(long seconds = 600) =>
        (await Leases.LeaseGrantAsync(new() { TTL = seconds })).ID;

    public OpenWatch Watch(Metadata? metadata = null) => new(new Watch.WatchClient(Calls).Watch(metadata));

    /// <summary>Begins a call whose requests are any bytes.</summary>
    public AsyncClientStreamingCall<byte[], byte[]> Begin(string service, string name)
    {
        var bytes = Marshallers.Create(message => message, message => message);
        return Calls.AsyncClientStreamingCall(
            new Method<byte[], byte[]>(MethodType.ClientStreaming, service, name, bytes, bytes), null, new());
    }

    /// <summary>Posts text as curl does, and returns the status and the body.</summary>
    public async Task<string> PostAsync(string path, string body, string? origin = null)
    {
        using var request =
            new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(body) };
        request.Content.Headers.ContentType = new("application/x-www-form-urlencoded");
        if (Token is not null) request.Headers.TryAddWithoutValidation("Authorization", Token);
        if (origin is not null) request.Headers.Add("Origin", origin);
        return await TextOf(await Http.SendAsync(request));
    }

    public async Task<string> GetAsync(string path) => await TextOf(await Http.GetAsync(path));

    public void Dispose()
    {
        Channel.Dispose();
        Http.Dispose();
    }

    private static async Task<string> TextOf(HttpResponseMessage response) =>
        $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
}

/// <summary>A watch stream.</summary>
internal sealed class OpenWatch(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call) : IDisposable
{
    public Task<WatchResponse> NextAsync() => EtcdCaller.NextAsync(call.ResponseStream);

    public Task SendAsync(WatchRequest request) => call.RequestStream.WriteAsync(request);

    /// <summary>Watches a prefix, and returns the next response.</summary>
    public async Task<WatchResponse> CreateAsync(string prefix, WatchCreateRequest? options = null)
    {
        var request =
            new WatchCreateRequest { Key = EtcdCaller.Bytes(prefix), RangeEnd = EtcdCaller.EndOf(prefix) };
        request.MergeFrom(options);
        await SendAsync(new WatchRequest { CreateRequest = request });
        return await NextAsync();
    }

    public async Task<List<Mvccpb.Event>> EventsAsync(int count)
    {
        var events = new List<Mvccpb.Event>();
        while (events.Count < count) events.AddRange((await NextAsync()).Events);
        return events;
    }

    public void Dispose() => call.Dispose();
}
