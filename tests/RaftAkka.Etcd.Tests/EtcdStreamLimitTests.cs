using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RaftAkka.Etcd.Tests;

/// <summary>
/// The streams that Kestrel keeps after their calls, at an endpoint with 32 MiB. A stream that has had large
/// headers counts as 16 KiB, and a request that Kestrel refuses as 160 KiB.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdStreamLimitTests : IAsyncLifetime, IDisposable
{
    private const byte Data = 0, Headers = 1, Reset = 3, Settings = 4, Ping = 6, GoAway = 7, WindowUpdate = 8;
    private const byte EndStream = 1, EndHeaders = 4;
    private const int Requests = 3000;
    private const string Observe = "/v3/election/observe";

    private readonly EndpointCluster _cluster = new(1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };
    private readonly List<TcpClient> _clients = [];
    private int _stream;

    private NetworkStream Connection => _clients[^1].GetStream();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    public void Dispose() => _clients.ForEach(client => client.Dispose());

    [Fact]
    public async Task Requests_that_Kestrel_refuses_cost_their_connection()
    {
        await ConnectAsync(window: 1 << 20);

        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            for (var sent = 0; sent < Requests; sent++)
            {
                await SendAsync(Request("/version", largeHeaders: 14, EndStream));
                await ReceiveAsync(Headers);
            }
        });

        await _cluster.Connect().PutAsync("other");
    }

    // The value of the range takes a block of more than the usual 4 KiB.
    [Theory, InlineData("/version", ""), InlineData("/v3/kv/range", """{"key":"YQ=="}""")]
    public async Task Answers_that_are_not_read_cost_their_connection(string path, string body)
    {
        await _cluster.Connect().PutAsync("a", new string('v', 4000));
        await ConnectAsync(window: 0);

        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            for (var sent = 0; sent < Requests; sent++)
            {
                var request = Request(path, largeHeaders: 1, end: 0);
                await SendAsync([.. request, .. Frame(Data, EndStream, Encoding.ASCII.GetBytes(body))]);
                await ReceiveAsync(Headers);
            }
        });

        Assert.InRange(_stream / 2, 1000, 2000);
    }

    [Fact]
    public async Task Streams_that_are_not_read_leave_the_window_of_their_connection_open()
    {
        // Kestrel ends a connection that exceeds its window.
        await SendUnreadAsync(streams: 16);

        await RequirePutAsync();
    }

    // The three connections hold about 14, 10 and 12 MiB, so the limit is passed exactly once.
    [Fact]
    public async Task Unread_requests_beyond_the_memory_of_all_connections_cost_the_largest()
    {
        await SendUnreadAsync(streams: 110);
        var largestEnd = Task.WhenAny(Connection.CopyToAsync(Stream.Null));   // A close or a reset.
        await SendUnreadAsync(streams: 80);

        // With a full budget, the endpoint refuses each stream of the third. That does not make it a guest.
        using var watch = _cluster.Connect().Watch();
        while (!(await watch.CreateAsync(new string('k', 400))).Canceled) continue;
        await ConnectAsync(window: 0);
        for (var sent = 0; sent < 1200; sent++)
        {
            // The end of the largest frees the budget, and an observer that is admitted answers too.
            await SendAsync(Request(Observe, largeHeaders: 0, EndStream));
            await ReceiveAsync(Headers);
        }

        await largestEnd.WaitAsync(Patience.Limit);
        await RequirePutAsync();
    }

    // A request also counts as 160 KiB while it waits in the pool's queue, so 205 would be too many there.
    [Fact]
    public async Task A_burst_of_requests_keeps_its_connection()
    {
        await ConnectAsync(window: 1 << 20);

        var burst = Enumerable.Range(0, 900).Select(_ => Request("/v3/kv/range", largeHeaders: 0, end: 0));
        await SendAsync([.. burst.SelectMany(request => request)]);

        await RequirePutAsync();
    }

    [Fact]
    public async Task One_connection_may_send_unread_requests_for_half_of_the_memory()
    {
        const int FirstWindow = 65_535;
        await ConnectAsync(window: 0);

        // The server's settings come first.
        await ReceiveAsync(Settings, stream: 0);
        var update = await ReadAsync(13);

        Assert.Equal(Frame(WindowUpdate, 0, Number((16 << 20) - FirstWindow)), update);
    }

    [Fact]
    public async Task A_few_trailers_in_each_request_cost_nothing()
    {
        await ConnectAsync(window: 1 << 20);

        for (var sent = 0; sent < Requests / 6; sent++)
        {
            var request = Request("/v3/kv/range", largeHeaders: 0, end: 0);
            await SendAsync([.. request, .. Frame(Headers, EndHeaders | EndStream, Field("checksum", "0"))]);
            await ReceiveAsync(Headers);
        }

        await PingAsync();
    }

    [Theory, InlineData("/version", Data), InlineData("/version", Reset)]
    [InlineData("/v3/kv/range", Data), InlineData("/v3/kv/range", Reset)]
    [InlineData("/v3/watch", Reset)]
    public async Task Requests_that_the_client_ends_cost_nothing(string path, byte end)
    {
        await ConnectAsync(window: 1 << 20);

        for (var sent = 0; sent < Requests; sent++)
        {
            var request = Request(path, largeHeaders: 7, end: 0);
            var last = end == Reset ? Frame(Reset, 0, [0, 0, 0, 8]) : Frame(Data, EndStream, []);
            await SendAsync([.. request, .. last, .. Request("/version", largeHeaders: 0, EndStream)]);
            await ReceiveAsync(Headers);
        }

        await PingAsync();
    }

    // RFC 7541, 6.2.2.
    private static byte[] Field(string name, string value) =>
        Encoding.ASCII.GetBytes($"\0{(char)name.Length}{name}{(char)value.Length}{value}");

    // The first request puts a user-agent of 4,000 bytes into the table, which each byte 0xBE then repeats.
    private byte[] Request(string path, int largeHeaders, byte end)
    {
        _stream += 2;
        byte[] large = _stream == 1
            ? [0x40 + 58, 0x7F, 0xA1, 0x1E, .. Enumerable.Repeat((byte)'h', 4000)]
            : [.. Enumerable.Repeat((byte)0xBE, largeHeaders)];
        return Frame(Headers, (byte)(EndHeaders | end), [
            .. Field(":method", "POST"), .. Field(":scheme", "http"), .. Field(":authority", "tests"),
            .. Field(":path", path), .. large,
        ]);
    }

    private byte[] Frame(byte type, byte flags, byte[] payload) =>
        [.. Number(payload.Length)[1..], type, flags, .. Number(Math.Max(0, _stream)), .. payload];

    private static byte[] Number(int value) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));

    private async Task ConnectAsync(int window)
    {
        _clients.Add(new() { NoDelay = true });
        _stream = -1;
        await _clients[^1].ConnectAsync(IPEndPoint.Parse(_cluster.AddressOf(0)));
        await SendAsync(
            [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(Settings, 0, [0, 4, .. Number(window)])]);
        await SendAsync(Frame(WindowUpdate, 0, Number(1 << 30)));
    }

    // Each stream nearly fills its own window. An observer reads only its first request. A watch would only
    // stop reading while its client does, and the endpoint resets it after 30 s of that.
    private async Task SendUnreadAsync(int streams)
    {
        await _cluster.Connect().PutAsync("/leader");   // Of the election whose name is empty.
        var requests = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("{}", 8000)));
        await ConnectAsync(window: 1 << 20);
        for (var stream = 0; stream < streams; stream++)
        {
            await SendAsync(Request(Observe, largeHeaders: 0, end: 0));
            for (var frame = 0; frame < 8; frame++) await SendAsync(Frame(Data, 0, requests));
            await ReceiveAsync(Headers);
        }
    }

    private async Task RequirePutAsync()
    {
        var put = Request("/v3/kv/put", largeHeaders: 0, end: 0);
        await SendAsync([.. put, .. Frame(Data, EndStream, [.. """{"key":"Yg=="}"""u8])]);
        await ReceiveAsync(Headers);

        Assert.Equal(1, await _cluster.Connect().CountAsync("b"));
    }

    private async Task PingAsync()
    {
        await SendAsync([0, 0, 8, Ping, 0, 0, 0, 0, 0, .. new byte[8]]);
        await ReceiveAsync(Ping, stream: 0);
    }

    private Task SendAsync(byte[] bytes) => Connection.WriteAsync(bytes).AsTask().WaitAsync(Patience.Limit);

    private async Task ReceiveAsync(byte type, int? stream = null)
    {
        while (await ReceiveAsync() != (type, stream ?? _stream))
        {
        }
    }

    private async Task<(byte Type, int Stream)> ReceiveAsync()
    {
        var head = await ReadAsync(9);
        await ReadAsync(BinaryPrimitives.ReadInt32BigEndian(head) >>> 8);
        Assert.False(head[3] == GoAway, "Kestrel itself has ended the connection.");
        return (head[3], BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(5)));
    }

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        await Connection.ReadExactlyAsync(bytes).AsTask().WaitAsync(Patience.Limit);
        return bytes;
    }
}
