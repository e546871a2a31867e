using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using RaftAkka.Etcd.Calls;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>A range that exceeds the endpoint's memory, and so is sent as fast as its client reads.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LongListTests : IAsyncLifetime
{
    private const string EndedRange = """grpc_code="(\w+)",grpc_method="Range".* 1\n""";

    private readonly EndpointCluster _cluster = new(1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };

    private EtcdCaller Etcd => field ??= _cluster.Connect();

    public async Task InitializeAsync()
    {
        await _cluster.InitializeAsync();
        for (var key = 0; key < 24; key++) await Etcd.PutAsync($"list/{key}", new string('v', 1_000_000));
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_deadline_ends_it_if_its_client_does_not_read()
    {
        using var request = OverGrpc();
        request.Headers.Add("grpc-timeout", "7S");

        using var unread = await BeginAsync(request);

        var beforeOtherLimit = SlowReaders.TimeoutFor(0) - TimeSpan.FromSeconds(2);
        Assert.Matches("^(DeadlineExceeded|Canceled)$", await CountedCodeAsync(beforeOtherLimit));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_compaction_resets_it_and_counts_as_a_failure(bool isGrpc)
    {
        using var request = isGrpc ? OverGrpc() : OverGateway();
        using var response = await BeginAsync(request);

        await Etcd.Keys.CompactAsync(new() { Revision = await Etcd.PutAsync("list/9") });

        await Assert.ThrowsAsync<HttpRequestException>(response.Content.LoadIntoBufferAsync);
        Assert.Equal("OutOfRange", await CountedCodeAsync(Patience.Limit));
    }

    private static HttpRequestMessage OverGrpc()
    {
        var range = Prefix("list/").ToByteArray();
        return Post("/etcdserverpb.KV/Range", "application/grpc", [0, 0, 0, 0, (byte)range.Length, .. range]);
    }

    private static HttpRequestMessage OverGateway() => Post(
        "/v3/kv/range", "application/json",
        Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(Prefix("list/"))));

    // With HTTP/2, the client's window limits what is sent before it reads.
    private static HttpRequestMessage Post(string path, string type, byte[] body) =>
        new(HttpMethod.Post, path)
        {
            Content = new ByteArrayContent(body) { Headers = { ContentType = new(type) } },
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

    private async Task<HttpResponseMessage> BeginAsync(HttpRequestMessage request)
    {
        var response = await Etcd.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.False(response.Headers.Contains("grpc-status"));
        return response;
    }

    private Task<string> CountedCodeAsync(TimeSpan deadline) => Within.Eventually(
        "the call ends",
        async () => Regex.Match(await Etcd.GetAsync("/metrics"), EndedRange).Groups[1].Value,
        code => code != "", deadline);
}
