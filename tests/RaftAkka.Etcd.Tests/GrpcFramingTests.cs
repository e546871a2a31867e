using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using Etcdserverpb;
using Google.Protobuf;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>gRPC's rules for HTTP/2, with requests that its libraries do not send.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class GrpcFramingTests(EndpointCluster cluster) : IClassFixture<EndpointCluster>
{
    private const string PutPath = "/etcdserverpb.KV/Put";
    private const string WatchPath = "/etcdserverpb.Watch/Watch";
    private const string RenewPath = "/etcdserverpb.Lease/LeaseKeepAlive";

    private readonly EtcdCaller _etcd = cluster.Connect();

    [Theory]
    [InlineData("application/grpc"), InlineData("application/grpc+proto")]
    public async Task A_request_may_arrive_byte_by_byte(string type)
    {
        var body = new Pipe();
        using var request = Request(PutPath, new DuplexContent(body.Reader), type);
        var sending = _etcd.Http.SendAsync(request);
        foreach (var one in Frame(Put($"bytes/{type}/", new string('v', 100))))
            await body.Writer.WriteAsync(new[] { one });
        await body.Writer.CompleteAsync();

        using var response = await sending;
        Assert.Equal("200 0", await StatusOf(response));
        Assert.Equal(["0"], response.TrailingHeaders.GetValues("grpc-status"));
        Assert.Equal(1, await _etcd.CountAsync($"bytes/{type}/"));
    }

    [Fact]
    public async Task Requests_of_a_stream_may_share_a_frame_and_may_be_empty()
    {
        var lease = await _etcd.GrantAsync();
        var renewal = Frame(new LeaseKeepAliveRequest { ID = lease });

        using var response = await SendAsync(RenewPath, [.. renewal, 0, 0, 0, 0, 0, .. renewal]);

        var answers = Messages(await response.Content.ReadAsByteArrayAsync());
        Assert.Equal(
            [lease, 0, lease], answers.Select(one => LeaseKeepAliveResponse.Parser.ParseFrom(one).ID));
        Assert.Equal("200 0", await StatusOf(response));
    }

    [Theory]
    [InlineData("no message", 13), InlineData("half a prefix", 13), InlineData("half a message", 13)]
    [InlineData("two messages", 13), InlineData("a further byte", 13), InlineData("an unknown flag", 13)]
    [InlineData("compressed", 12), InlineData("4 GiB", 8), InlineData("3 MiB", 8)]
    [InlineData("no protobuf", 3)]
    public async Task A_broken_request_is_refused_and_changes_nothing(string fault, int code)
    {
        var whole = Frame(Put($"broken/{fault}/"));
        byte[] body = fault switch
        {
            "no message" => [],
            "half a prefix" => whole[..3],
            "half a message" => whole[..^1],
            "two messages" => [.. whole, .. whole],
            "a further byte" => [.. whole, 0],
            "an unknown flag" => [2, .. whole[1..]],
            "compressed" => [1, .. whole[1..]],
            "4 GiB" => [0, 255, 255, 255, 255],
            "3 MiB" => [0, 0, 0x30, 0, 0],
            _ => [0, 0, 0, 0, 2, 10, 9],
        };

        using var response = await SendAsync(PutPath, body, ("grpc-encoding", "gzip"));

        Assert.StartsWith($"200 {code} ", await StatusOf(response));
        Assert.Equal(0, await _etcd.CountAsync($"broken/{fault}/"));
    }

    [Fact]
    public async Task A_stream_that_ends_within_a_request_fails_after_its_earlier_answers()
    {
        var renewal = Frame(new LeaseKeepAliveRequest { ID = await _etcd.GrantAsync() });

        using var response = await SendAsync(RenewPath, [.. renewal, .. renewal[..^1]]);

        Assert.Single(Messages(await response.Content.ReadAsByteArrayAsync()));
        Assert.StartsWith("200 13 ", await StatusOf(response));
    }

    [Fact]
    public async Task Calls_end_after_their_deadline_even_if_their_client_does_not_cancel_them()
    {
        var name = Bytes("deadline");
        await _etcd.Locks.LockAsync(new() { Name = name, Lease = await _etcd.GrantAsync() });
        using var line = _etcd.Watch();
        await line.CreateAsync("deadline/");
        var (unfinished, limit) = (new Pipe(), (Name: "grpc-timeout", Value: "3S"));
        await unfinished.Writer.WriteAsync(new byte[1]);
        using var put = Request(PutPath, new DuplexContent(unfinished.Reader));
        put.Headers.Add(limit.Name, limit.Value);
        var second = new V3Lockpb.LockRequest { Name = name, Lease = await _etcd.GrantAsync() };

        var responses = await Task.WhenAll(
            _etcd.Http.SendAsync(put),
            SendAsync("/v3lockpb.Lock/Lock", Frame(second), limit),
            SendAsync(WatchPath, Frame(new WatchRequest { CreateRequest = new() { Key = name } }), limit));

        Assert.All(await Task.WhenAll(responses.Select(StatusOf)), one => Assert.StartsWith("200 4 ", one));
        Assert.Equal(["4"], responses[2].TrailingHeaders.GetValues("grpc-status"));
        Assert.Equal(["Put", "Delete"], (await line.EventsAsync(2)).Select(one => $"{one.Type}"));
        await unfinished.Writer.CompleteAsync();
    }

    // By default, Kestrel closes the connection after 5 s, with all its calls.
    [Fact]
    public async Task A_request_that_stalls_for_seconds_does_not_end_its_connection()
    {
        var unfinished = new Pipe();
        await unfinished.Writer.WriteAsync(new byte[1]);
        using var put = Request(PutPath, new DuplexContent(unfinished.Reader));
        put.Headers.Add("grpc-timeout", "7S");

        using var response = await _etcd.Http.SendAsync(put);

        Assert.StartsWith("200 4 ", await StatusOf(response));
        await unfinished.Writer.CompleteAsync();
    }

    // The announced requests would together take the endpoint's whole memory.
    [Fact]
    public async Task Streams_that_stall_after_a_prefix_take_no_memory_from_others()
    {
        var small = new EndpointCluster(1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };
        await small.InitializeAsync();
        try
        {
            var etcd = small.Connect();
            var renewal = Frame(new LeaseKeepAliveRequest { ID = await etcd.GrantAsync() });
            var stalled = new List<(Pipe Body, HttpResponseMessage Response)>();
            for (var stream = 0; stream < 64; stream++)
            {
                var body = new Pipe();
                await body.Writer.WriteAsync((byte[])[.. renewal, 0, 0, 2, 0, 0]);
                using var request = Request(RenewPath, new DuplexContent(body.Reader, frameBytesMax: 100));
                var response = await etcd.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                stalled.Add((body, response));
            }

            foreach (var (body, response) in stalled)
            {
                await body.Writer.CompleteAsync();
                Assert.StartsWith("200 13 ", await StatusOf(response).WaitAsync(Patience.Limit));
            }
        }
        finally
        {
            await small.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_longest_deadline_is_accepted()
    {
        using var response = await SendAsync(PutPath, Frame(Put("long")), ("grpc-timeout", "99999999H"));

        Assert.Equal("200 0", await StatusOf(response));
    }

    [Theory]
    [InlineData("2.0", "POST", "application/grpc-web", 415)]
    [InlineData("1.1", "POST", "application/grpc", 426)]
    [InlineData("2.0", "PUT", "application/grpc", 405)]
    public async Task Only_a_post_over_http2_is_grpc(string version, string method, string type, int status)
    {
        using var request = Request(PutPath, new ByteArrayContent(Frame(Put($"other/{status}/"))), type);
        (request.Version, request.Method) = (Version.Parse(version), new(method));

        using var response = await _etcd.Http.SendAsync(request);

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(status == 405 ? ["POST"] : [], response.Content.Headers.Allow);
        Assert.Equal(0, await _etcd.CountAsync($"other/{status}/"));
    }

    [Fact]
    public void An_errors_text_may_have_any_characters() =>
        Assert.Equal("100%25 of 'k%C3%A4se'%0A~", Http.GrpcResponses.Escape("100% of 'käse'\n~"));

    private static byte[] Frame(IMessage message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - 5);
        return frame;
    }

    private static IEnumerable<byte[]> Messages(byte[] body)
    {
        for (var at = 0; at < body.Length;)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(at + 1));
            yield return body[(at + 5)..(at += 5 + length)];
        }
    }

    private static HttpRequestMessage Request(string path, HttpContent body, string type = "application/grpc")
    {
        body.Headers.ContentType = new(type);
        return new(HttpMethod.Post, path)
        {
            Content = body,
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
    }

    // HTTP's status, gRPC's status and its text.
    private static async Task<string> StatusOf(HttpResponseMessage response)
    {
        await response.Content.LoadIntoBufferAsync();
        var all = response.Headers.Concat(response.TrailingHeaders).ToDictionary();
        var text = all.GetValueOrDefault("grpc-message")?.Single();
        return $"{(int)response.StatusCode} {all["grpc-status"].Single()} {text}".TrimEnd();
    }

    private async Task<HttpResponseMessage> SendAsync(
        string path, byte[] body, params (string Name, string Value)[] headers)
    {
        using var request = Request(path, new ByteArrayContent(body));
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        return await _etcd.Http.SendAsync(request);
    }

    // The answer may come before the last frame.
    private sealed class DuplexContent(PipeReader body, int frameBytesMax = 1) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var (source, frame) = (body.AsStream(), new byte[frameBytesMax]);
            while (await source.ReadAsync(frame) is > 0 and var bytes)
            {
                await stream.WriteAsync(frame.AsMemory(0, bytes));
                await stream.FlushAsync();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
