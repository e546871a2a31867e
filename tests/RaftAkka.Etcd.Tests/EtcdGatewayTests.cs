using System.Text.RegularExpressions;
using Grpc.Core;

namespace RaftAkka.Etcd.Tests;

// In base64, "Z3c=" is the key "gw", "Z3d3" is "gww", and "dg==" is the value "v".
[Collection(nameof(SharedEndpoint))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed partial class EtcdGatewayTests(EndpointCluster cluster)
{
    private readonly EtcdCaller _etcd = cluster.Connect();

    [Fact]
    public async Task Answers_have_the_form_of_etcds_gateway()
    {
        var revision = await _etcd.PutAsync("gw", "v");

        Assert.Equal(
            $$"""200 {H,"kvs":[{"key":"Z3c=","create_revision":"{{revision}}","mod_"""
            + $$"""revision":"{{revision}}","version":"1","value":"dg=="}],"count":"1"}""",
            Header().Replace(await _etcd.PostAsync("/v3/kv/range", """{"key":"Z3c=","unknown":1}"""), "H"));
        Assert.Equal(
            """200 {"etcdserver":"3.5.33","etcdcluster":"3.5.0"}""", await _etcd.GetAsync("/version"));
        Assert.Equal("""200 {"health":"true"}""", await _etcd.GetAsync("/health"));
    }

    // A route of the gateway refuses GET with 405, and an unknown path gets 404 or 501.
    [Fact]
    public async Task Every_released_route_still_answers()
    {
        const string Route = "route etcd ";
        var routes = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "names.txt"))
            .Where(line => line.StartsWith(Route, StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(routes);
        await Assert.AllAsync(routes, async route =>
            Assert.Matches("^(200|405|503) ", await _etcd.GetAsync(route[Route.Length..])));
    }

    [Theory]
    [InlineData("/v3/kv/put", "", """400 {"error":"etcdserver: key is not provided","message":"etcd""")]
    [InlineData("/v3/lease/revoke", """{"ID":404}""", """404 {"error":"etcdserver: requested lease""")]
    [InlineData("/v3/kv/put", "key=value", """400 {"error":"raftakka: the body is not a valid request""")]
    [InlineData("/v3/kv/put", """{"key":"no base64!"}""", """400 {"error":"raftakka: the body is not""")]
    [InlineData("/v3/kv/put", """{"key":""", """400 {"error":"raftakka: the body ends before""")]
    [InlineData("/v3/kv/put", "[]", """400 {"error":"raftakka: the body is not a valid request""")]
    [InlineData("/v3/kv/txn", """{"compare":[{"key":"Z3c=","target":"MODE"}]}""", "400 ")]
    [InlineData("/v3/auth/authenticate", "{}", """412 {"error":"etcdserver: authentication is not en""")]
    [InlineData("/v2/keys/a", "", """501 {"error":"raftakka: the v2 API is not served""")]
    [InlineData("/v3/kv/nothing", "{}", "404 ")]
    public async Task A_bad_request_gets_its_reason(string path, string body, string answer) =>
        Assert.StartsWith(answer, await _etcd.PostAsync(path, body));

    [Fact]
    public async Task A_large_body_is_refused() => Assert.Contains(
        "etcdserver: request is too large",
        await _etcd.PostAsync("/v3/kv/put", $$"""{"key":"Z3c=","value":"{{new string('A', 4_000_000)}}"}"""));

    [Fact]
    public async Task A_web_page_cannot_write()
    {
        // "cGFnZQ==" is "page".
        Assert.StartsWith(
            "403 ", await _etcd.PostAsync("/v3/kv/put", """{"key":"cGFnZQ=="}""", origin: "null"));
        Assert.StartsWith("405 ", await _etcd.GetAsync("/v3/kv/put?key=cGFnZQ=="));

        Assert.Equal(0, await _etcd.CountAsync("page"));
    }

    [Fact]
    public async Task A_watch_is_a_line_for_each_response()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/watch")
        {
            Content = new StringContent("""{"create_request":{"key":"Z3d3","filters":[]}}"""),
        };
        using var response = await _etcd.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        Assert.Equal("""{"result":{H,"created":true}}""", await NextAsync());

        await _etcd.PutAsync("gww");
        await _etcd.Keys.DeleteRangeAsync(new() { Key = EtcdCaller.Bytes("gww") });

        var events = await NextAsync();
        if (!events.Contains("DELETE", StringComparison.Ordinal)) events += await NextAsync();
        Assert.StartsWith("""{"result":{H,"events":[{"kv":{"key":"Z3d3",""", events);
        Assert.Contains("""{"type":"DELETE","kv":{"key":"Z3d3","mod_revision":""", events);

        async Task<string> NextAsync() =>
            Header().Replace((await lines.ReadLineAsync().WaitAsync(Patience.Limit))!, "H");
    }

    [Fact]
    public async Task Each_object_in_a_body_renews_a_lease()
    {
        await _etcd.PostAsync("/v3/lease/grant", """{"ID":"71","TTL":60}""");

        var answer = await _etcd.PostAsync("/v3/lease/keepalive", """{"ID":71} {"ID":"72"}""" + "\n");

        Assert.Equal(
            """200 {"result":{H,"ID":"71","TTL":"60"}} {"result":{H,"ID":"72"}} """,
            Header().Replace(answer, "H").Replace('\n', ' '));
    }

    [Fact]
    public async Task The_health_service_of_gRPC_answers()
    {
        var bytes = Marshallers.Create(message => message, message => message);
        var check =
            new Method<byte[], byte[]>(MethodType.Unary, "grpc.health.v1.Health", "Check", bytes, bytes);
        await _etcd.CountAsync("wait for a leader");

        // Field 1 is 1: SERVING.
        Assert.Equal(
            [8, 1], await _etcd.Channel.CreateCallInvoker().AsyncUnaryCall(check, null, default, []));
    }

    [GeneratedRegex("""
        "header":{"cluster_id":"\d+","member_id":"\d+","revision":"\d+","raft_term":"\d+"}
        """)]
    private static partial Regex Header();
}
