using System.Net;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using RaftAkka.KeyValue;
using static Etcdserverpb.Compare.Types.CompareTarget;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

[CollectionDefinition(nameof(SharedEndpoint))]
public sealed class SharedEndpoint : ICollectionFixture<EndpointCluster>;

[Collection(nameof(SharedEndpoint))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdKeyTests(EndpointCluster cluster)
{
    private readonly EtcdCaller _etcd = cluster.Connect();

    [Fact]
    public async Task Dotnet_etcd_and_a_native_client_see_the_same_values_and_revisions()
    {
        using var client = new EtcdClient(
            $"http://{cluster.AddressOf(0)}",
            configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);

        var put = await client.PutAsync("same/a", "from etcd");
        var native = await cluster.Native.PutAsync("same/b", "native");

        Assert.Equal(put.Header.Revision, (await cluster.Native.GetAsync("same/a"))!.ModRevision);
        Assert.Equal(native.ModRevision, (await client.GetAsync("same/b")).Kvs[0].ModRevision);
        Assert.Equal(["from etcd", "native"], (await client.GetRangeValAsync("same/")).Values);
        Assert.Equal(2, (await client.DeleteRangeAsync("same/")).Deleted);
    }

    [Fact]
    public async Task A_range_beyond_a_page_of_the_store_is_whole()
    {
        var value = new string('v', 300_000);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(number => _etcd.PutAsync($"whole/{number}", value)));

        var all = await _etcd.Keys.RangeAsync(Prefix("whole/"));
        var some = await _etcd.Keys.RangeAsync(new RangeRequest(Prefix("whole/")) { Limit = 5 });

        Assert.Equal((8, 8, false), (all.Kvs.Count(one => one.Value.Length == 300_000), all.Count, all.More));
        Assert.Equal((5, 8, true), (some.Kvs.Count, some.Count, some.More));
    }

    [Fact]
    public async Task A_transaction_compares_and_returns_previous_values()
    {
        var revision = await _etcd.PutAsync("txn/a", "old");
        var update = new TxnRequest
        {
            Compare = { new Compare { Key = Bytes("txn/a"), Target = Mod, ModRevision = revision } },
            Success = { new RequestOp { RequestPut = new(Put("txn/a", "new")) { PrevKv = true } } },
            Failure = { new RequestOp { RequestRange = Prefix("txn/") } },
        };

        var (first, second) = (await _etcd.Keys.TxnAsync(update), await _etcd.Keys.TxnAsync(update));

        Assert.Equal((true, Bytes("old")), (first.Succeeded, first.Responses[0].ResponsePut.PrevKv.Value));
        Assert.Equal(
            (false, Bytes("new")), (second.Succeeded, second.Responses[0].ResponseRange.Kvs[0].Value));
    }

    [Fact]
    public async Task Errors_have_the_codes_and_texts_of_etcd()
    {
        var (keys, put) = (_etcd.Keys, new RequestOp { RequestPut = Put("errors") });

        Assert.Equal(
            "InvalidArgument: etcdserver: key is not provided", await ErrorOf(keys.PutAsync(Put(""))));
        Assert.Equal(
            "NotFound: etcdserver: requested lease not found",
            await ErrorOf(keys.PutAsync(Put("errors", "", 7))));
        Assert.Equal(
            "InvalidArgument: etcdserver: key not found",
            await ErrorOf(keys.PutAsync(new(Put("errors")) { IgnoreValue = true })));
        Assert.Equal(
            "InvalidArgument: etcdserver: request is too large",
            await ErrorOf(keys.PutAsync(Put("errors", new string('v', 1_600_000)))));
        Assert.Equal(
            "InvalidArgument: etcdserver: duplicate key given in txn request",
            await ErrorOf(keys.TxnAsync(new() { Success = { put, put } })));
        Assert.Equal(
            "InvalidArgument: etcdserver: too many operations in txn request",
            await ErrorOf(keys.TxnAsync(new() { Success = { Enumerable.Repeat(put, 129) } })));
        Assert.Equal(
            "OutOfRange: etcdserver: mvcc: required revision is a future revision",
            await ErrorOf(keys.RangeAsync(new(Prefix("errors")) { Revision = 1L << 40 })));
        Assert.Equal(0, await _etcd.CountAsync("errors"));
    }

    [Fact]
    public async Task Requests_beyond_the_limits_are_refused()
    {
        var put = new RequestOp { RequestPut = Put("deep") };

        await _etcd.Keys.TxnAsync(Nested(put, depth: 32));

        Assert.Contains("nested more than 32 deep", await ErrorOf(_etcd.Keys.TxnAsync(Nested(put, 33))));
        Assert.StartsWith(
            "InvalidArgument: raftakka: ", await ErrorOf(_etcd.Keys.TxnAsync(Nested(put, 200))));
        Assert.StartsWith(
            "ResourceExhausted",
            await ErrorOf(_etcd.Keys.PutAsync(Put("large", new string('v', 3_000_000)))));
    }

    // The clients of Go and Python take an error in the headers only if no frame follows them.
    [Fact]
    public async Task The_error_for_a_large_request_ends_its_stream()
    {
        var message = Put("", new string('v', 100_000)).ToByteArray();
        byte[] prefix = [0, .. BitConverter.GetBytes(IPAddress.HostToNetworkOrder(message.Length))];
        using var request = new HttpRequestMessage(HttpMethod.Post, "/etcdserverpb.KV/Put")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([.. prefix, .. message]),
        };
        request.Content.Headers.ContentType = new("application/grpc");

        using var response = await _etcd.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        // Kestrel only knows the length if nothing was flushed.
        Assert.Equal(["3"], response.Headers.GetValues("grpc-status"));
        Assert.Equal(0, response.Content.Headers.ContentLength);
    }

    // etcdctl 3.4 sends the first, and clients with several endpoints the second.
    [Theory]
    [InlineData("http://127.0.0.1:2379"), InlineData("#initially=[a:2379;b:2379]")]
    public async Task A_request_may_name_anything_as_its_host(string authority)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/version")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.TryAddWithoutValidation("Host", authority);

        using var response = await _etcd.Http.SendAsync(request);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task More_calls_than_the_native_client_accepts_wait_for_their_turn()
    {
        var callers = Enumerable.Range(0, 10).Select(_ => cluster.Connect()).ToList();

        await Task.WhenAll(
            Enumerable.Range(0, 5000).Select(number => callers[number % 10].PutAsync($"many/{number}")));

        Assert.Equal(5000, await _etcd.CountAsync("many/"));
    }

    [Fact]
    public async Task A_method_that_is_not_served_names_what_to_use_instead() =>
        Assert.Matches(
            "^Unimplemented: .*raftakka member", await ErrorOf(_etcd.Cluster.MemberAddAsync(new())));
}
